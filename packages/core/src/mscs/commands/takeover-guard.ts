/** Refuses moves and drains that would hand a group to a node that cannot serve it now. */
import { cureBy } from "../../fixes/fix.ts";
import { type RefusalText, serviceId } from "../../fleet/index.ts";
import { firstObstacle } from "../checks/catalog.ts";
import { servingNodes } from "../live/instances.ts";
import type { ClusterView } from "../live/view.ts";
import type { MscsPolicy } from "../types.ts";
import type { PairCommand } from "./command.ts";
import type { CommandContext } from "./context.ts";
import { type GroupMove, neededGroups } from "./group-links.ts";
import { groupViewOf, peerOf } from "./objects.ts";

export function checkTakeover(
  policy: MscsPolicy,
  view: ClusterView,
  { group, to }: GroupMove,
): RefusalText | null {
  const seen = groupViewOf(view, group);
  if (seen === undefined) return null;
  const needed = neededGroups(policy, group).flatMap((name) => groupViewOf(view, name) ?? []);
  const obstacle = firstObstacle({ kind: "move", pair: policy.cluster, group: seen, needed, node: to });
  if (obstacle === null) return null;
  return {
    message: `${to} cannot take over ${serviceId(policy.cluster, group)} now: ${obstacle.cause}`,
    reason: `The group keeps running on ${seen.owner}.`,
    cure: `${obstacle.fix}.`,
    ...(obstacle.repair && { repair: obstacle.repair }),
  };
}

/** A strict database needs both nodes, so draining either one is an outage. */
export function checkStrictDrain({ policy, view, order }: CommandContext): RefusalText | null {
  if (order.mode !== "drain") return null;
  const group = policy.groups.find(({ name, resources }) =>
    groupViewOf(view, name)?.resources.some(
      (seen) =>
        seen.instances?.every(({ state, outage }) => state === "online" && outage === undefined) &&
        resources.some(
          (item) => item.name === seen.name && item.type === "replicatedPostgresql" && item.strict,
        ),
    ),
  );
  if (group === undefined) return null;
  return {
    message: `Commits to ${serviceId(policy.cluster, group.name)} would wait for as long as ${order.object.name} is drained`,
    reason: "In strict mode, every commit needs both nodes.",
    ...cureBy("Remove strict from the fleet file, or take the group offline first", {
      kind: "group",
      verb: "offline",
      cluster: policy.cluster,
      group: group.name,
    }),
  };
}

/** Whether the command moves all groups off its node. */
export function isDrainCommand({ verb, mode }: PairCommand): boolean {
  return verb === "evict" || verb === "rebuild" || (verb === "pause" && mode === "drain");
}

/**
 * The other node looks ready while it is up, so a drain would stop the only working copy unexpectedly. If it is not
 * up, the admin knows that the groups stop and has confirmed it.
 */
export function checkLastCopy({ policy, view, order }: CommandContext): RefusalText | null {
  const { object } = order;
  const peer = view.nodes.find(({ name }) => name === peerOf(policy, object.name));
  if (!isDrainCommand(order) || peer?.state !== "up") return null;
  const managed = policy.groups.flatMap(({ name }) => groupViewOf(view, name) ?? []);
  for (const group of managed.filter((item) => servingNodes(item).includes(object.name))) {
    const obstacle = firstObstacle({ kind: "drain", pair: policy.cluster, group, node: peer.name });
    if (obstacle !== null)
      return {
        message: `${object.name} has the only working copy of ${serviceId(policy.cluster, group.name)}: ${obstacle.cause}`,
        reason: `${peer.name} cannot take over, so ${serviceId(policy.cluster, group.name)} would stop.`,
        ...cureBy(`${obstacle.fix}. To continue anyway, take the group offline first`, {
          kind: "group",
          verb: "offline",
          cluster: policy.cluster,
          group: group.name,
        }),
      };
  }
  return null;
}
