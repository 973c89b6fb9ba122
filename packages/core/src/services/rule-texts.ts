/** The reasons and fixes of a port rule's states. */
import { type Fix, fixTo, fixWith } from "../fixes/fix.ts";
import { defineMessages } from "../fleet/index.ts";
import { plural } from "../format/format.ts";
import { formatRuleTarget } from "../wlbs/query/target.ts";
import type { PortRule, WlbsPolicy } from "../wlbs/types.ts";
import { detailOf, details, having, is, linkFix, names, ownersOf, percent, shareOf } from "./nodes.ts";
import type { NodeVerdict } from "./service.ts";
import { explain } from "./status.ts";
import { suspectFix } from "./suspect.ts";
import { applicationFix, isServerFailure, unitFix, unitOf } from "./units.ts";

export interface RuleFacts {
  cluster: string;
  replaces: WlbsPolicy["replaces"];
  rule: PortRule;
  applicationUnits?: readonly string[] | undefined;
  nodes: readonly NodeVerdict[];
  /** The number of different epochs among the hosts that own buckets. */
  epochs: number;
}

export const say = defineMessages({
  disabled: () =>
    explain("the rule is disabled in the fleet file", "To serve it, change its mode and deploy."),
  "no-reports": (cluster: string) => explain(`no host of ${cluster} is reporting`, agentFix),
  "no-weight": () => explain("every host has load weight 0", "To serve it, raise a weight and deploy."),
  "rule-stopped": ({ cluster, rule, nodes }: RuleFacts) => {
    const target = formatRuleTarget({ vip: rule.vip, port: rule.startPort });
    return explain(
      nodes.every(is("rule-disabled")) ? "an admin disabled it on all hosts" : details(nodes),
      fixTo("enable it", { kind: "rule", verb: "enable", cluster, host: null, rule: rule.name, target }),
    );
  },
  "awaits-switch": (cluster: string, replaces: string) =>
    explain(
      `the hosts are waiting to take over from ${replaces}`,
      fixTo("take over", { kind: "switch", cluster }),
    ),
  "hosts-stopped": ({ cluster, nodes }: RuleFacts) => {
    const start = { kind: "host", verb: "start", cluster, host: null } as const;
    const fix = nodes.some(is("suspended"))
      ? fixTo("serve clients again", { ...start, verb: "resume" }, start)
      : fixTo("serve clients again", start);
    return explain(nodes.every(is("stopped")) ? "all hosts are stopped" : details(nodes), fix);
  },
  "all-fail": (facts: RuleFacts) => explain(allFailText(facts), repairFix(facts)),
  "some-fail": (facts: RuleFacts, failing: NodeVerdict[]) =>
    explain(
      `${percent(shareOf(failing))} of new clients fail (${unitDetails(facts.rule, failing)})`,
      repairFix(facts),
    ),
  "no-owner": ({ cluster, nodes }: RuleFacts) => {
    const isJoining = having(nodes, "pending").length > 0;
    // A lost host, which may have been gone for long, does not keep the others from converging.
    const missing = nodes.filter(({ health }) => health !== "works" && !(isJoining && health === "lost"));
    const isConverging = isJoining || missing.length === 0;
    return explain(
      `no host takes new clients${aside(missing)}`,
      isConverging ? heartbeatFix(cluster) : agentFix,
    );
  },
  "unowned-share": (cluster: string, share: number) =>
    explain(`no host takes ${percent(share)} of new clients`, heartbeatFix(cluster)),
  split: (cluster: string) =>
    explain("several hosts answer the same clients, so connections may fail", heartbeatFix(cluster)),
  pending: (hosts: NodeVerdict[]) => explain(details(hosts)),
  silent: (hosts: NodeVerdict[]) =>
    explain(`${names(hosts)} ${hosts.length === 1 ? "is" : "are"} not reporting`, agentFix),
  "probe-on-trial": (hosts: NodeVerdict[]) =>
    explain(
      `${hosts.map(detailOf)[0]} on ${names(hosts)}`,
      `If clients can connect, correct the rule's probe. Otherwise, repair the server on ${names(hosts)}.`,
    ),
  "probe-overdue": (hosts: NodeVerdict[]) =>
    explain(`the latest health check has timed out on ${names(hosts)}`),
  "unit-suspect": ({ rule }: RuleFacts, hosts: NodeVerdict[]) =>
    explain(
      `${percent(shareOf(hosts))} of new clients may fail (${details(hosts)})`,
      `Repair ${unitOf(rule)} on ${names(hosts)}. If this rule had the same probe, its clients would go to other hosts too.`,
    ),
  unchecked: (hosts: NodeVerdict[]) => {
    const update = hosts.every(is("forwarded", "idle-on-demand"))
      ? ""
      : `, or update the agent on ${names(hosts)}`;
    return explain(hosts.map(detailOf)[0] ?? "", `Add a probe to the rule${update}.`);
  },
  "hosts-out": (facts: RuleFacts, out: NodeVerdict[]) =>
    explain(
      `all clients are ${servedBy(ownersOf(facts.nodes))} (${unitDetails(facts.rule, out)})`,
      having(out, "fails").length > 0 ? repairFix(facts) : agentFix,
    ),
  "last-host": (owners: NodeVerdict[], stopped: NodeVerdict[]) =>
    explain(`only ${names(owners)} serves it${aside(stopped)}`),
  served: (owners: NodeVerdict[], stopped: NodeVerdict[]) => explain(`${servedBy(owners)}${aside(stopped)}`),
});

export const agentFix =
  "Check the hosts' power and network, then their agents: systemctl status bulkhead-agent.";

export const heartbeatFix = (name: string): Fix =>
  fixWith`${{ kind: "show", what: "heartbeats", name }} to see which hosts hear each other.`;

export const aside = (hosts: NodeVerdict[]): string => (hosts.length > 0 ? ` (${details(hosts)})` : "");

const servedBy = (owners: NodeVerdict[]): string =>
  `served by ${owners.length === 1 ? names(owners) : plural(owners.length, "host")}`;

const blamesUnit = (node: NodeVerdict): boolean => isServerFailure(node) && node.suspect === undefined;

function allFailText({ rule, nodes }: RuleFacts): string {
  const failing = having(nodes, "fails");
  const isEverywhere = having(nodes, "works", "unchecked", "pending").length === 0;
  const causes = [...new Set(failing.map(detailOf))];
  const unit = unitOf(rule);
  if (!isEverywhere || failing.some(is("no-lease", "bad-link", "stalled", "not-on-virtual-ip")))
    return `all new clients fail (${unitDetails(rule, failing)})`;
  if (unit && failing.some(is("no-listener"))) return `${unit} is not listening on any host`;
  if (failing.some(is("no-listener")))
    return `nothing listens on ${rule.protocol === "both" ? "the" : `the ${rule.protocol.toUpperCase()}`} port on any host`;
  const what =
    unit && failing.every(blamesUnit)
      ? `${unit} fails the health check on every host`
      : "no host passes the health check";
  return `${what} (${causes.length === 1 ? causes[0] : details(failing)})`;
}

/** For example "nginx.service on web-1: connection refused". */
function unitDetails(rule: PortRule, nodes: readonly NodeVerdict[]): string {
  const unit = unitOf(rule);
  return unit && nodes.every(blamesUnit) ? `${unit} on ${details(nodes)}` : details(nodes);
}

function repairFix({
  cluster,
  rule,
  nodes,
  applicationUnits: [first, ...others] = [],
}: RuleFacts): Fix | string {
  const unit = unitOf(rule);
  const broken = nodes.filter(blamesUnit).map(({ node }) => node);
  // A port on which nothing listens is the fault of the rule's own server.
  if (first && broken.length > 0 && !(unit && nodes.some(is("no-listener"))))
    return applicationFix(cluster, [first, ...others, ...(unit ? [unit] : [])], broken);
  if (unit && broken.length > 0) return unitFix(cluster, unit, broken);
  const suspect = nodes.find((node) => node.suspect)?.suspect;
  const suspected = nodes.filter((node) => node.suspect === suspect);
  if (suspect === "application" && first)
    return applicationFix(
      cluster,
      [first, ...others],
      suspected.map(({ node }) => node),
    );
  if (suspect) return suspectFix(suspect, names(suspected));
  const failing = having(nodes, "fails");
  const where = names(failing);
  if (failing.every(is("no-lease"))) return `Check the agent on ${where}: systemctl status bulkhead-agent.`;
  if (failing.every(is("bad-link"))) return linkFix(where);
  if (failing.every(is("stalled")))
    return `Check whether the server on ${where} is hung or has reached its connection limit.`;
  if (failing.every(is("not-on-virtual-ip")))
    return `Make the server on ${where} listen on the virtual IP, or on all addresses.`;
  const probe = rule.probe ? "a probe that connects to the port" : "a probe on the rule";
  return failing.some(is("no-listener"))
    ? `Start the server on ${where}. With ${probe}, hosts without a server get no clients.`
    : `Start or repair the server on ${where}. If it is running, check the rule's probe.`;
}
