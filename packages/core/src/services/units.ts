/** The systemd unit behind a port rule: where it fails, and how to repair it. */
import { type Fix, fixWith } from "../fixes/fix.ts";
import {
  createRefusal,
  defineMessages,
  formatList,
  fullUnitName,
  type Refusal,
  render,
} from "../fleet/index.ts";
import { probesOf } from "../probes/index.ts";
import type { PortRule, WlbsPolicy } from "../wlbs/types.ts";
import { type HostEvidence, hostVerdict, viewOf } from "./host.ts";
import { hostDetail } from "./host-details.ts";
import { detailOf, is, servingNodesOf } from "./nodes.ts";
import { type NodeVerdict, serviceId } from "./service.ts";

export const unitOf = ({ unit }: Pick<PortRule, "unit">): string | null => (unit ? fullUnitName(unit) : null);

/** A restart repairs no lease, link or listening address. A failing probe has no `cause`. */
export function isServerFailure({ health, cause }: NodeVerdict): boolean {
  return health === "fails" && (cause === undefined || cause === "no-listener" || cause === "stalled");
}

/** An open port or a running program proves nothing about a server that another rule's probe finds broken. */
export function withUnitEvidence(
  verdict: NodeVerdict,
  {
    policy,
    rule,
    host,
  }: { policy: Pick<WlbsPolicy, "cluster" | "rules">; rule: PortRule; host: HostEvidence },
): NodeVerdict {
  const unit = unitOf(rule);
  if (unit === null || verdict.health !== "works") return verdict;
  const broken = policy.rules.find((other) => {
    const view = other !== rule && unitOf(other) === unit ? viewOf(other, host) : undefined;
    return view?.health === "failing" && !view.isProbeOnTrial;
  });
  if (
    !broken ||
    probesOf(rule).some(({ check }) => check.kind === "http" || check.kind === "script" || "expect" in check)
  )
    return verdict;
  const detail = hostDetail("unit-suspect", unit, serviceId(policy.cluster, broken.name));
  return { ...verdict, health: "unchecked", cause: "unit-suspect", detail, lagMs: 0 };
}

/** `hosts` are those on which the unit fails. */
export function unitFix(cluster: string, unit: string, hosts: readonly string[]): Fix {
  const [node = ""] = hosts;
  const restart = { kind: "restartUnit", cluster, unit, host: hosts.length === 1 ? node : null } as const;
  const log = { kind: "unitLog", node, unit } as const;
  const { fix } = fixWith`${restart}. To find the cause, ${log}.`;
  return { fix, repair: { advice: null, actions: [restart, log] } };
}

/** A failed probe does not show which of these units is at fault, so the fix has the log of each. */
export function applicationFix(
  cluster: string,
  units: readonly [string, ...string[]],
  hosts: readonly string[],
): Fix {
  const [node = ""] = hosts;
  const others = [...new Set(units)].slice(1);
  const { fix, repair } = unitFix(cluster, units[0], hosts);
  const advice = `Start or repair the application on ${formatList(hosts)}.`;
  const logs = others.map((unit) => ({ kind: "unitLog", node, unit }) as const);
  return {
    fix: `${advice} ${fix}${others.length > 0 ? ` Also check ${formatList(others)}.` : ""}`,
    repair: { advice, actions: [...(repair?.actions ?? []), ...logs] },
  };
}

export interface UnitVerdict {
  node: string;
  /** For example "web/http: connection refused". */
  failures: string[];
  /** The IDs of the services whose clients a restart would disconnect. */
  serving: string[];
  /** The host is not reporting, or a check has no result yet. */
  isUnknown: boolean;
  /** A check passes. A stopped host has none. */
  isChecked: boolean;
}

/** Judges all rules that name the unit, on one host. Any rule can depend on a unit of the application. */
export function judgeUnit(
  { cluster, rules, application }: Pick<WlbsPolicy, "cluster" | "rules" | "application">,
  unit: string,
  host: HostEvidence,
): UnitVerdict {
  const verdicts = rules
    .filter((rule) => unitOf(rule) === unit || application?.units.includes(unit))
    .map((rule) => ({ ...hostVerdict(rule, host), id: serviceId(cluster, rule.name) }));
  const hasClients = (verdict: NodeVerdict): boolean =>
    servingNodesOf([verdict]).length > 0 || is("draining", "rule-draining")(verdict);
  return {
    node: host.node,
    failures: verdicts.filter(isServerFailure).map((one) => `${one.id}: ${detailOf(one)}`),
    serving: verdicts.filter(hasClients).map(({ id }) => id),
    isChecked: verdicts.some(({ health }) => health === "works"),
    isUnknown: verdicts.some(({ health }) => health === "silent" || health === "pending"),
  };
}

const say = defineMessages({
  "not-failing": (unit: string, cluster: string) =>
    createRefusal("B-restart-unit", [["wlbs-cluster", cluster]], {
      message: `${unit} is not failing on any host of ${cluster}`,
      reason: "Without a host's name, only failing units are restarted.",
      fix: "If you want to restart it anyway, name one host.",
    }),
  "has-clients": (unit: string, { node, serving }: UnitVerdict) =>
    createRefusal("B-confirm", [["wlbs-host", node]], {
      message: `${unit} ${serving.length > 0 ? `is serving ${formatList(serving)}` : "may have clients"} on ${node}`,
      reason: "A restart closes its connections.",
      fix: `Drain ${node} first, or confirm.`,
    }),
});

/** `targets` are the hosts to restart it on. Null if the restart may begin. */
export function refuseRestart(
  targets: readonly UnitVerdict[],
  { cluster, unit, confirm }: { cluster: string; unit: string; confirm: boolean },
): Refusal | null {
  if (targets.length === 0) return render(say("not-failing", unit, cluster));
  const busy = targets.find(
    ({ failures, serving, isUnknown }) => failures.length === 0 && (serving.length > 0 || isUnknown),
  );
  return busy && !confirm ? render(say("has-clients", unit, busy)) : null;
}
