/** Finds the running groups that a command would leave without a node. */
import { defineMessages, type Message, render, serviceId } from "../fleet/index.ts";
import type { PairCommand } from "../mscs/commands/command.ts";
import { dependentGroups, groupsNeedingTwoNodes } from "../mscs/commands/group-links.ts";
import { groupViewOf } from "../mscs/commands/objects.ts";
import { isDrainCommand } from "../mscs/commands/takeover-guard.ts";
import { servingNodes } from "../mscs/live/instances.ts";
import type { ClusterView } from "../mscs/live/view.ts";
import { possibleOwnersOf } from "../mscs/pacemaker/compile-group.ts";
import type { MscsGroup, MscsPolicy } from "../mscs/types.ts";
import { nodeFinding } from "./pair-node.ts";
import type { StrandedService } from "./service.ts";

type Pair = Pick<MscsPolicy, "cluster" | "groups">;

const say = defineMessages({
  offline: () => "it stays offline until you bring it online",
  apart: () => "apartFrom leaves it no node to run on",
  "no-peer": () => "the pair has no other node",
  "peer-excluded": (peer: string) => `its possibleOwners exclude ${peer}`,
  "peer-unable": (peer: string, detail: Message) => `${peer} ${render(detail)}`,
  dependency: (id: string) => `it needs ${id}`,
  stranded: (id: string, cause: Message) => `This stops ${id}: ${render(cause)}.`,
});

export function strandedGroups(pair: Pair, view: ClusterView, order: PairCommand): StrandedService[] {
  const causes = new Map<string, Message>();
  for (const group of pair.groups) {
    const cause = causeOf(group, { pair, view, order });
    if (cause !== null) causes.set(group.name, cause);
  }
  for (const name of causes.keys())
    for (const user of dependentGroups(pair, name))
      if (!causes.has(user) && nodesOf(view, user).length > 0)
        causes.set(user, say("dependency", serviceId(pair.cluster, name)));
  return [...causes].map(([name, cause]) => ({
    name,
    warning: render(say("stranded", serviceId(pair.cluster, name), cause)),
  }));
}

function nodesOf(view: ClusterView, group: string): string[] {
  const seen = groupViewOf(view, group);
  return seen ? servingNodes(seen) : [];
}

function causeOf(
  group: MscsGroup,
  { pair, view, order }: { pair: Pair; view: ClusterView; order: PairCommand },
): Message | null {
  const nodes = nodesOf(view, group.name);
  if (nodes.length === 0) return null;
  if (order.verb === "offline") return order.object.name === group.name ? say("offline") : null;
  if (!isDrainCommand(order)) return null;
  if (groupsNeedingTwoNodes(pair, view).includes(group.name)) return say("apart");
  if (nodes.join() !== order.object.name) return null;
  const peer = view.nodes.find(({ name }) => name !== order.object.name);
  if (!peer) return say("no-peer");
  if (possibleOwnersOf(group, [peer.name]).length === 0) return say("peer-excluded", peer.name);
  const [, detail] = nodeFinding(pair.cluster, peer, groupViewOf(view, group.name));
  return detail && say("peer-unable", peer.name, detail);
}
