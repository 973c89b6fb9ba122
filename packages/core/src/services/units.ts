/** The systemd unit behind a port rule: where it fails, and how to repair it. */
import { type Fix, fixWith } from "../fixes/fix.ts";
import { createRefusal, formatList, fullUnitName, type Refusal } from "../fleet/index.ts";
import type { PortRule, WlbsPolicy } from "../wlbs/types.ts";
import { type HostEvidence, judgeHost } from "./host.ts";
import { servingNodesOf } from "./nodes.ts";
import { type NodeVerdict, serviceId } from "./service.ts";

export const unitOf = ({ unit }: Pick<PortRule, "unit">): string | null => (unit ? fullUnitName(unit) : null);

/** A restart repairs no lease, link or listening address. A failing probe has no finding. */
export function isServerFailure({ health, finding }: NodeVerdict): boolean {
  return health === "fails" && (finding === undefined || finding === "no-listener" || finding === "stalled");
}

/** `hosts` are those on which the unit fails. */
export function unitFix(cluster: string, unit: string, hosts: readonly string[]): Fix {
  const [node = ""] = hosts;
  const restart = { kind: "restartUnit", cluster, unit, host: hosts.length === 1 ? node : null } as const;
  const log = { kind: "unitLog", node, unit } as const;
  const { fix } = fixWith`${restart}. To find the cause, ${log}.`;
  return { fix, repair: { advice: null, actions: [restart, log] } };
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

/** Judges all rules that name the unit, on one host. */
export function judgeUnit(
  { cluster, rules }: Pick<WlbsPolicy, "cluster" | "rules">,
  unit: string,
  host: HostEvidence,
): UnitVerdict {
  const verdicts = rules
    .filter((rule) => unitOf(rule) === unit)
    .map((rule) => ({ ...judgeHost(rule, host), id: serviceId(cluster, rule.name) }));
  const hasClients = (verdict: NodeVerdict): boolean =>
    servingNodesOf([verdict]).length > 0 ||
    verdict.finding === "draining" ||
    verdict.finding === "rule-draining";
  return {
    node: host.node,
    failures: verdicts.filter(isServerFailure).map(({ id, detail }) => `${id}: ${detail}`),
    serving: verdicts.filter(hasClients).map(({ id }) => id),
    isChecked: verdicts.some(({ health }) => health === "works"),
    isUnknown: verdicts.some(({ health }) => health === "silent" || health === "pending"),
  };
}

/** `targets` are the hosts to restart it on. Null if the restart may begin. */
export function refuseRestart(
  targets: readonly UnitVerdict[],
  { cluster, unit, confirm }: { cluster: string; unit: string; confirm: boolean },
): Refusal | null {
  if (targets.length === 0)
    return createRefusal("B-restart-unit", [["wlbs-cluster", cluster]], {
      message: `${unit} is not failing on any host of ${cluster}`,
      reason: "Without a host's name, only failing units are restarted.",
      cure: "If you want to restart it anyway, name one host.",
    });
  const busy = targets.find(
    ({ failures, serving, isUnknown }) => failures.length === 0 && (serving.length > 0 || isUnknown),
  );
  if (!busy || confirm) return null;
  return createRefusal("B-confirm", [["wlbs-host", busy.node]], {
    message: `${unit} ${busy.serving.length > 0 ? `is serving ${formatList(busy.serving)}` : "may have clients"} on ${busy.node}`,
    reason: "A restart closes its connections.",
    cure: `Drain ${busy.node} first, or confirm.`,
  });
}
