/** Group actions: when each is available, and the effects listed in its confirmation dialog. */

import { type GroupView, type MscsCluster, unknownLocation } from "@bulkhead/api/conditions";
import { sentence, serviceId } from "@bulkhead/core/fleet";
import {
  dependentGroups,
  followingMoves,
  isOwnerless,
  nodesRunning,
  pairCommandSpec,
  placeOf,
  prerequisiteGroups,
  type VerbFor,
} from "@bulkhead/core/mscs";
import { disruptive, type Effect, formatList, harmless } from "../../actions/effect.ts";
import { clientAddresses, groupPolicy, resourcesInStartOrder } from "../groups/start-order.ts";
import {
  clearEffects,
  guardBlockedBy,
  hasFailed,
  objectBlockedBy,
  type PairAction,
  pairAction,
  previewCommand,
} from "./pair-action.ts";

type GroupVerb = VerbFor<"group">;

/** For example, "Move group to db-2" or "Move back to db-1". */
export function groupVerbLabel(verb: GroupVerb, cluster: MscsCluster, group: GroupView): string {
  switch (verb) {
    case "move":
      return `Move group to ${moveTarget(cluster, group) ?? "the other node"}`;
    case "moveBack":
      return `Move back to ${preferredOwner(cluster, group) ?? "its preferred owner"}`;
    default:
      return pairCommandSpec(verb).menu.label;
  }
}

/** Returns the peer of the group's owner, or null if the group has no owner. */
export function moveTarget(cluster: MscsCluster, group: GroupView): string | null {
  if (group.owner === null) return null;
  return cluster.nodes.find((node) => node.name !== group.owner)?.name ?? null;
}

/** Returns the group's first preferred owner, if any. */
function preferredOwner(cluster: MscsCluster, group: GroupView): string | null {
  return groupPolicy(cluster, group.name)?.preferredOwners[0] ?? null;
}

/** Returns why the action is unavailable and how to enable it, or null if it is available. */
export function groupBlockedBy(verb: GroupVerb, cluster: MscsCluster, group: GroupView): string | null {
  const blocked = objectBlockedBy(cluster, "group", group.name);
  if (blocked) return blocked;
  const id = serviceId(cluster.name, group.name);
  if (group.state === "unknown") return unknownLocation(cluster, group);
  // Replicas and resources on both nodes keep running in a group that serves no clients.
  const isStopped =
    group.state === "offline" && group.resources.every((item) => nodesRunning(item).length === 0);
  if (verb === "offline") return isStopped ? `${id} is already offline.` : null;
  if (verb === "clear") return hasFailures(group) ? null : `${id} has no failures to clear.`;
  if (verb === "online" && group.state === "online") return `${id} is already online.`;
  if (group.state === "pending") return `${id} is starting, stopping or moving. Wait for it to finish.`;
  if (verb === "moveBack" && group.owner !== null && preferredOwner(cluster, group) === group.owner)
    return `${id} is already on its preferred owner ${group.owner}.`;
  if (verb === "restart" && placeOf(group) === null) return `${id} is not running. Bring it online first.`;
  return guardBlockedBy(cluster, { verb, object: { kind: "group", name: group.name } });
}

/** Whether the group has any failures to clear. */
export function hasFailures(group: GroupView): boolean {
  return group.failovers?.isHalted === true || group.resources.some(hasFailed);
}

/** Builds the command and the content of its confirmation dialog. */
export function groupAction(verb: GroupVerb, cluster: MscsCluster, group: GroupView): PairAction {
  const to =
    verb === "move"
      ? moveTarget(cluster, group)
      : verb === "moveBack"
        ? preferredOwner(cluster, group)
        : null;
  const isMove = verb === "move" || verb === "moveBack";
  const id = serviceId(cluster.name, group.name);
  const place = placeOf(group);
  return pairAction(cluster, {
    verb,
    object: { kind: "group", name: group.name },
    ...(isMove && {
      title: `${pairCommandSpec(verb).title(id)} to ${to ?? "the other node"}`,
      button: "Move group",
    }),
    lead: `${id} is ${place === null ? "not running" : `running on ${place}`}.`,
    to: verb === "move" ? to : null,
    lines: [groupEffects, linkEffects].flatMap((effects) => effects(verb, { cluster, group, to })),
    question: isMove && to !== null ? { kind: "move", group: group.name, to } : null,
    groups: verb === "clear" ? [] : [group.name],
  });
}

interface GroupContext {
  cluster: MscsCluster;
  group: GroupView;
  /** The target node, or null if the group does not move. */
  to: string | null;
}

function groupEffects(verb: GroupVerb, { cluster, group, to }: GroupContext): Effect[] {
  const resources = resourcesInStartOrder(cluster, group);
  const up = resources.map(({ name }) => name);
  const clients = clientAddresses(cluster, group.name);
  const hasClones = resources.some(({ runs }) => runs !== undefined);
  const owner = hasClones ? "both nodes" : (group.owner ?? "its owner");
  const down = `${up.toReversed().join(", then ")} ${up.length === 1 ? "goes" : "go"} offline`;
  const startup = `${up.join(", then ")} ${up.length === 1 ? "comes" : "come"} online`;
  const reconnect: Effect = {
    ...disruptive(`Clients of ${clients} are disconnected and must reconnect.`),
    pooledText: `Clients that connect to ${clients} directly must reconnect.`,
  };
  switch (verb) {
    case "move":
    case "moveBack":
      return [
        reconnect,
        harmless(
          `On ${group.owner ?? "its owner"}: ${hasClones ? switchover(resources.toReversed(), "goes offline", "becomes a replica") : down}.`,
        ),
        harmless(
          `On ${to ?? "the other node"}: ${hasClones ? switchover(resources, "comes online", "becomes the primary") : startup}.`,
        ),
        harmless("The failover and failback settings are not affected."),
      ];
    case "restart":
      return [reconnect, harmless(`On ${owner}: ${down}, then ${startup}.`)];
    case "offline":
      return [
        disruptive(`${clients} will be unavailable until the group is back online.`),
        ...(group.owner === null && !hasClones ? [] : [harmless(`On ${owner}: ${down}.`)]),
        harmless(persistenceText(cluster, group)),
      ];
    case "online":
      return [
        harmless(sentence(`${startup}, on ${isOwnerless(group) ? "both nodes" : startNode(cluster, group)}`)),
        ...haltEffects(group),
      ];
    case "clear":
      return [
        ...clearEffects(
          formatList(group.resources.filter(hasFailed).map(({ name }) => name)) ||
            serviceId(cluster.name, group.name),
        ),
        ...haltEffects(group),
      ];
    default:
      return previewCommand(cluster, { verb, object: { kind: "group", name: group.name } }).lines;
  }
}

/** One node's steps. Resources that run on both nodes alike are not affected. */
function switchover(resources: GroupView["resources"], single: string, replicated: string): string {
  return resources
    .filter(({ runs }) => runs !== "both")
    .map(({ name, runs }) => `${name} ${runs === undefined ? single : replicated}`)
    .join(", then ");
}

/** The effects on linked groups. */
function linkEffects(verb: GroupVerb, { cluster, group, to }: GroupContext): Effect[] {
  const { view } = cluster;
  const among = (names: string[]) => (view?.groups ?? []).filter(({ name }) => names.includes(name));
  if (view && to !== null)
    return followingMoves(cluster, view, { group: group.name, to }).map((move) =>
      disruptive(
        `${serviceId(cluster.name, move.group)} also moves, to ${move.to}. Its clients must reconnect.`,
      ),
    );
  if (verb === "online")
    return among(prerequisiteGroups(cluster, group.name))
      .filter(({ isOrderedOffline }) => isOrderedOffline)
      .map(({ name }) => harmless(`${serviceId(cluster.name, name)} comes online first.`));
  if (verb !== "offline" && verb !== "restart") return [];
  return among(dependentGroups(cluster, group.name))
    .filter((other) => placeOf(other) !== null)
    .map(({ name }) =>
      disruptive(
        `${serviceId(cluster.name, name)} needs it, and ${verb === "offline" ? "stops" : "restarts"} too.`,
      ),
    );
}

function persistenceText(cluster: MscsCluster, group: GroupView): string {
  return groupPolicy(cluster, group.name)?.persistentState === false
    ? "The group stays offline after a failover, but comes online when the whole pair restarts."
    : "The group stays offline until you bring it online, even if the pair restarts.";
}

function startNode(cluster: MscsCluster, group: GroupView): string {
  const up = (cluster.view?.nodes ?? []).filter(({ state }) => state === "up").map(({ name }) => name);
  const preferred = groupPolicy(cluster, group.name)?.preferredOwners.find((name) => up.includes(name));
  return preferred ?? (up.length === 1 ? (up[0] ?? "the node that is up") : "a node that Pacemaker chooses");
}

function haltEffects(group: GroupView): Effect[] {
  return group.failovers?.isHalted
    ? [harmless("The group had reached its failover limit. The count is reset to zero.")]
    : [];
}
