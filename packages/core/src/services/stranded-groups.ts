/** Finds the running groups that a command would leave without a node. */
import { serviceId } from "../fleet/index.ts";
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

export function strandedGroups(pair: Pair, view: ClusterView, order: PairCommand): StrandedService[] {
  const causes = new Map<string, string>();
  for (const group of pair.groups) {
    const cause = causeOf(group, { pair, view, order });
    if (cause !== null) causes.set(group.name, cause);
  }
  for (const name of causes.keys())
    for (const user of dependentGroups(pair, name))
      if (!causes.has(user) && nodesOf(view, user).length > 0)
        causes.set(user, `it needs ${serviceId(pair.cluster, name)}`);
  return [...causes].map(([name, cause]) => ({
    name,
    warning: `This stops ${pair.cluster}/${name}: ${cause}.`,
  }));
}

function nodesOf(view: ClusterView, group: string): string[] {
  const seen = groupViewOf(view, group);
  return seen ? servingNodes(seen) : [];
}

function causeOf(
  group: MscsGroup,
  { pair, view, order }: { pair: Pair; view: ClusterView; order: PairCommand },
): string | null {
  const nodes = nodesOf(view, group.name);
  if (nodes.length === 0) return null;
  if (order.verb === "offline")
    return order.object.name === group.name ? "it stays offline until you bring it online" : null;
  if (!isDrainCommand(order)) return null;
  if (groupsNeedingTwoNodes(pair, view).includes(group.name)) return "apartFrom leaves it no node to run on";
  if (nodes.join() !== order.object.name) return null;
  const peer = view.nodes.find(({ name }) => name !== order.object.name);
  if (!peer) return "the pair has no other node";
  if (possibleOwnersOf(group, [peer.name]).length === 0) return `its possibleOwners exclude ${peer.name}`;
  const [health, detail] = nodeFinding(pair.cluster, peer, groupViewOf(view, group.name));
  return health === "works" ? null : `${peer.name} ${detail}`;
}
