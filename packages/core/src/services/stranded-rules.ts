/** Finds the port rules and workers that a command would leave without a working host. */
import { defineMessages, render, serviceId } from "../fleet/index.ts";
import { type WlbsVerb, wlbsCommand } from "../wlbs/commands.ts";
import { commandedRules, parseRuleTarget, workersOf } from "../wlbs/query/target.ts";
import { BUCKET_COUNT, type PortRule, type WlbsPolicy, type WlbsStatus } from "../wlbs/types.ts";
import { type HostEvidence, judgeHost } from "./host.ts";
import { joinDetails, renderNode } from "./nodes.ts";
import type { ServiceNode, StrandedService } from "./service.ts";
import { workerHostVerdict } from "./worker-host.ts";

interface HostCommand {
  verb: WlbsVerb;
  target: string | null;
  /** The hosts that get the command. */
  nodes: readonly string[];
}

const say = defineMessages({
  stranded: (id: string, others: ServiceNode[]) =>
    `This leaves ${id} without a working host${others.length > 0 ? ` (${joinDetails(others)})` : ""}.`,
  "peer-out": (state: string | undefined) => state ?? "stopped or unreachable",
  "peer-idle": () => "not serving this rule",
});

const canServe = ({ health }: ServiceNode): boolean => health === "works" || health === "unchecked";

export function strandedRules(
  policy: Pick<WlbsPolicy, "cluster" | "rules">,
  { verb, target, nodes }: HostCommand,
  hostsOf: (rule: PortRule) => readonly ServiceNode[],
): StrandedService[] {
  const commanded = wlbsCommand(verb).stopsServing ? commandedRules(policy.rules, target) : [];
  return policy.rules
    .filter(({ name }) => commanded.includes(name))
    .flatMap((rule) => ifStranded({ cluster: policy.cluster, name: rule.name }, hostsOf(rule), nodes));
}

export function strandedWorkers(
  policy: Pick<WlbsPolicy, "cluster" | "workers">,
  { verb, target, nodes }: HostCommand,
  hosts: readonly HostEvidence[],
): StrandedService[] {
  const selected = wlbsCommand(verb).stopsServing ? parseRuleTarget(target ?? "all") : null;
  return (selected ? workersOf(policy, selected) : []).flatMap((worker) => {
    const verdicts = hosts.map((host) => renderNode(workerHostVerdict(worker, host)));
    return ifStranded({ cluster: policy.cluster, name: worker.name }, verdicts, nodes);
  });
}

/** `nodes` are the hosts that get the command. */
function ifStranded(
  { cluster, name }: { cluster: string; name: string },
  hosts: readonly ServiceNode[],
  nodes: readonly string[],
): StrandedService[] {
  if (!isStrandedWithout(hosts, nodes)) return [];
  const others = hosts.filter(({ node }) => !nodes.includes(node));
  return [{ name, warning: render(say("stranded", serviceId(cluster, name), others)) }];
}

export function isStrandedWithout(hosts: readonly ServiceNode[], nodes: readonly string[]): boolean {
  const leaving = hosts.filter(({ node, health }) => nodes.includes(node) && health !== "off");
  // A host that fails its probe counts while it has clients, because the probe may be wrong.
  const isLoss = leaving.some(({ health, share }) => share > 0 || (health !== "fails" && health !== "lost"));
  return isLoss && !hosts.some((host) => !nodes.includes(host.node) && canServe(host));
}

/** One host's view of its cluster, without the controller. It has no evidence about a standby's probe. */
export function hostsSeenBy(status: WlbsStatus, { hosts }: WlbsPolicy, rule: PortRule): ServiceNode[] {
  const hasAllClients = status.rules.some(
    ({ name, ownedCount }) => name === rule.name && ownedCount === BUCKET_COUNT,
  );
  return hosts.map(({ node, hostId }): ServiceNode => {
    if (hostId === status.hostId) return judgeHost(rule, { node, hostId, status, isFresh: true, ageMs: 0 });
    const peer = status.members.find((member) => member.hostId === hostId);
    if (peer?.state !== "converged" && peer?.state !== "converging")
      return { node, health: "off", share: 0, detail: render(say("peer-out", peer?.state)) };
    return rule.mode === "multiple" && hasAllClients && !peer.isWaiting
      ? { node, health: "off", share: 0, detail: render(say("peer-idle")) }
      : { node, health: "unchecked", share: 0, detail: null };
  });
}
