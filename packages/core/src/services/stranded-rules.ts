/** Finds the port rules that a command would leave without a working host. */
import { type WlbsVerb, wlbsCommand } from "../wlbs/commands.ts";
import { commandedRules } from "../wlbs/query/target.ts";
import { BUCKET_COUNT, type PortRule, type WlbsPolicy, type WlbsStatus } from "../wlbs/types.ts";
import { judgeHost } from "./host.ts";
import { details } from "./nodes.ts";
import { ruleIdentity } from "./rule.ts";
import type { ServiceNode, StrandedService } from "./service.ts";

interface HostCommand {
  verb: WlbsVerb;
  target: string | null;
  /** The hosts that get the command. */
  nodes: readonly string[];
}

const canServe = ({ health }: ServiceNode): boolean => health === "works" || health === "unchecked";

export function strandedRules(
  policy: Pick<WlbsPolicy, "cluster" | "rules">,
  { verb, target, nodes }: HostCommand,
  hostsOf: (rule: PortRule) => readonly ServiceNode[],
): StrandedService[] {
  const commanded = wlbsCommand(verb).stopsServing ? commandedRules(policy.rules, target) : [];
  return policy.rules
    .filter(({ name }) => commanded.includes(name))
    .flatMap((rule) => {
      const hosts = hostsOf(rule);
      const leaving = hosts.filter(({ node, health }) => nodes.includes(node) && health !== "off");
      const others = hosts.filter(({ node }) => !nodes.includes(node));
      // A host that fails its probe counts while it has clients, because the probe may be wrong.
      const isLoss = leaving.some(
        ({ health, share }) => share > 0 || (health !== "fails" && health !== "lost"),
      );
      if (!isLoss || others.some(canServe)) return [];
      const why = others.length > 0 ? ` (${details(others)})` : "";
      const warning = `This leaves ${ruleIdentity(policy, rule).id} without a working host${why}.`;
      return [{ name: rule.name, warning }];
    });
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
      return { node, health: "off", share: 0, detail: peer?.state ?? "stopped or unreachable" };
    return rule.mode === "multiple" && hasAllClients && !peer.isWaiting
      ? { node, health: "off", share: 0, detail: "not serving this rule" }
      : { node, health: "unchecked", share: 0, detail: null };
  });
}
