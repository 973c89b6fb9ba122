/** Refuses moves and drains that would hand a group to a node that cannot serve it now. */
import { fixBy } from "../../fixes/fix.ts";
import { defineMessages, render, serviceId } from "../../fleet/index.ts";
import { findObstacle } from "../checks/catalog.ts";
import type { Takeover, TakeoverFinding } from "../checks/takeover.ts";
import { servingNodes } from "../live/instances.ts";
import type { ClusterView } from "../live/view.ts";
import type { MscsPolicy } from "../types.ts";
import type { PairCommand } from "./command.ts";
import type { CommandContext, CommandRefusal } from "./context.ts";
import { type GroupMove, neededGroups } from "./group-links.ts";
import { groupViewOf, nodeViewOf, peerOf } from "./objects.ts";

const say = defineMessages({
  "cannot-take-over": ({ pair, group, node }: Takeover, { text }: TakeoverFinding) => {
    const { message, fix, repair } = render(text);
    return {
      message: `${node} cannot take over ${serviceId(pair, group.name)} now: ${message}`,
      reason: `The group keeps running on ${group.owner}.`,
      fix: `${fix}.`,
      repair,
    };
  },
  "commits-would-wait": (pair: string, group: string, drained: string) => ({
    message: `Commits to ${serviceId(pair, group)} would wait for as long as ${drained} is drained`,
    reason: "In strict mode, every commit needs both nodes.",
    ...fixBy("Remove strict from the fleet file, or take the group offline first", takeOffline(pair, group)),
  }),
  "last-copy": ({ pair, group, node }: Takeover, { text }: TakeoverFinding, drained: string) => {
    const { message, fix } = render(text);
    return {
      message: `${drained} has the only working copy of ${serviceId(pair, group.name)}: ${message}`,
      reason: `${node} cannot take over, so ${serviceId(pair, group.name)} would stop.`,
      ...fixBy(`${fix}. To continue anyway, take the group offline first`, takeOffline(pair, group.name)),
    };
  },
});

const takeOffline = (cluster: string, group: string) =>
  ({ kind: "group", verb: "offline", cluster, group }) as const;

export function checkTakeover(
  policy: MscsPolicy,
  view: ClusterView,
  { group, to }: GroupMove,
): CommandRefusal | null {
  const seen = groupViewOf(view, group);
  if (seen === undefined) return null;
  const needed = neededGroups(policy, group).flatMap((name) => groupViewOf(view, name) ?? []);
  const takeover: Takeover = { kind: "move", pair: policy.cluster, group: seen, needed, node: to };
  const obstacle = findObstacle(takeover);
  return obstacle && say("cannot-take-over", takeover, obstacle);
}

/** A strict database needs both nodes, so draining either one is an outage. */
export function checkStrictDrain({ policy, view, order }: CommandContext): CommandRefusal | null {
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
  return group ? say("commits-would-wait", policy.cluster, group.name, order.object.name) : null;
}

/** Whether the command moves all groups off its node. */
export function isDrainCommand({ verb, mode }: PairCommand): boolean {
  return verb === "evict" || verb === "rebuild" || (verb === "pause" && mode === "drain");
}

/**
 * The other node looks ready while it is up, so a drain would stop the only working copy unexpectedly. If it is not
 * up, the admin knows that the groups stop and has confirmed it.
 */
export function checkLastCopy({ policy, view, order }: CommandContext): CommandRefusal | null {
  const { object } = order;
  const peer = nodeViewOf(view, peerOf(policy, object.name));
  if (!isDrainCommand(order) || peer?.state !== "up") return null;
  const managed = policy.groups.flatMap(({ name }) => groupViewOf(view, name) ?? []);
  for (const group of managed.filter((item) => servingNodes(item).includes(object.name))) {
    const takeover: Takeover = { kind: "drain", pair: policy.cluster, group, node: peer.name };
    const obstacle = findObstacle(takeover);
    if (obstacle) return say("last-copy", takeover, obstacle, object.name);
  }
  return null;
}
