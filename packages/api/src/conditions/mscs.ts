/** Status labels for the nodes and resources of a pair. If Pacemaker is not responding, every state is unknown. */

import { outputText, serviceId, withPeriod } from "@bulkhead/core/fleet";
import type { GroupProtection, InstanceView, NodeState, ResourceState } from "@bulkhead/core/mscs";
import { needsFencing } from "@bulkhead/core/mscs/fencing-needs";
import { instanceMessages, isLagging, lagText, outageOf } from "@bulkhead/core/mscs/instances";
import { missingPrimary } from "@bulkhead/core/mscs/takeover";
import type { FleetSnapshot } from "../snapshot.ts";
import { type Condition, duringMaintenance } from "./condition.ts";

export { needsFencing } from "@bulkhead/core/mscs/fencing-needs";
export { lagText, placeOf } from "@bulkhead/core/mscs/instances";

export type MscsCluster = FleetSnapshot["mscs"][number];
export type GroupView = NonNullable<MscsCluster["view"]>["groups"][number];
export type ResourceView = GroupView["resources"][number];

export const maintenanceText =
  "Pacemaker is not monitoring the pair: failures go unnoticed and no group fails over.";

/** The reasons why the pair might not survive another failure, one sentence each. Empty if it is protected, or if that is unknown. */
export function notProtected(cluster: MscsCluster): string[] {
  if (cluster.plannedWork) return [];
  const isKnown = cluster.view !== null && cluster.view.engineBlind === null;
  const { isProtected, isUnknown, why } = cluster.protection;
  return isKnown && !isProtected && !isUnknown ? why.map(withPeriod) : [];
}

/** The pair's own verdict applies if it has none for the group. */
export function groupProtection({ protection }: MscsCluster, group: string): Omit<GroupProtection, "name"> {
  return protection.groups?.find(({ name }) => name === group) ?? protection;
}

/** The groups that are protected although their pair is not. */
export function stillProtected({ protection }: MscsCluster): string[] {
  const { isProtected, groups = [] } = protection;
  return isProtected ? [] : groups.filter((group) => group.isProtected).map(({ name }) => name);
}

const nodeConditions: Record<NodeState, Condition> = {
  up: { role: "ok", word: "Up", why: null },
  down: { role: "bad", word: "Down", why: "Not running as a member of the pair." },
  paused: { role: "off", word: "Paused", why: "Keeps its groups but takes over no others." },
  joining: { role: "active", word: "Joining", why: "Can run groups once it has joined." },
  unclean: {
    role: "unknown",
    word: "Unclean",
    why: "Lost unexpectedly. It must be fenced before its groups can move.",
  },
  unknown: { role: "unknown", word: "Unknown", why: "Pacemaker is not reporting this node's state." },
};
const drained: Condition = {
  role: "off",
  word: "Paused, drained",
  why: "Its groups have been moved off, and it takes over no others.",
};

const resourceConditions: Record<ResourceState, Condition> = {
  online: { role: "ok", word: "Online", why: null },
  offline: { role: "off", word: "Offline", why: null },
  failed: { role: "bad", word: "Failed", why: null },
  pending: { role: "active", word: "Pending", why: null },
  unknown: { role: "unknown", word: "Unknown", why: null },
};

/** The status of one node of a pair. */
export function mscsNodeCondition(cluster: MscsCluster, node: string): Condition {
  const work = cluster.nodes.find(({ name }) => name === node)?.plannedWork;
  return duringMaintenance(work, nodeCondition(cluster, node));
}

function nodeCondition(cluster: MscsCluster, node: string): Condition {
  if (!cluster.view || cluster.view.engineBlind) return nodeConditions.unknown;
  const seen = cluster.view.nodes.find((each) => each.name === node);
  if (seen?.state === "unclean" && !needsFencing(cluster.groups))
    return {
      ...nodeConditions.unclean,
      why: "Lost unexpectedly, and not reset yet. No group waits for that.",
    };
  if (seen?.state !== "paused") return nodeConditions[seen?.state ?? "unknown"];
  const base = seen.pause === "drain" ? drained : nodeConditions.paused;
  const by = cluster.acts.find(
    ({ order, state }) => state === "done" && order.verb === "pause" && order.object.name === node,
  )?.by;
  return by ? { ...base, why: `${base.why} Paused by ${by}.` } : base;
}

const stalled: Condition = { role: "bad", word: "Stalled", why: null };

/** Why a group may be running on a node that Pacemaker cannot name; null if its location is known. */
export function unknownLocation({ name, view }: MscsCluster, group: GroupView): string | null {
  if (view?.engineBlind) return view.engineBlind;
  if (group.state !== "unknown") return null;
  const lost = view?.nodes.find(({ state }) => state === "unclean")?.name;
  return lost === undefined
    ? "Pacemaker is not reporting this group's state."
    : `${lost} is lost, and ${serviceId(name, group.name)} may still be running there. It starts on the other node once ${lost} is fenced.`;
}

/** True if a failure left the resource offline, so that it will not recover automatically. */
function isLeftFailed({ state, failCount, isOrderedOffline }: ResourceView): boolean {
  return state === "failed" || (state === "offline" && failCount > 0 && !isOrderedOffline);
}

export function resourceCondition(cluster: MscsCluster, resource: ResourceView): Condition {
  if (cluster.view?.engineBlind) return resourceConditions.unknown;
  const base = resourceConditions[resource.state];
  if (resource.state === "unknown") return { ...base, word: "Unknown" };
  const missing = missingPrimary({ resources: [resource] });
  if (missing) return { role: missing.needs ? "bad" : "warn", word: "No primary", why: null };
  if (outageOf(resource) !== undefined) return stalled;
  const why = resource.lastFailure === null ? null : outputText(resource.lastFailure);
  if (resource.state === "offline" && isLeftFailed(resource)) return { ...base, role: "warn", why };
  if (resource.state === "failed") return { ...base, why };
  if (resource.warning !== undefined) return { ...base, role: "warn", why: resource.warning };
  if (resource.state === "online" && resource.trial !== undefined)
    return {
      ...base,
      why: "On trial: until it has run for a minute, its failure does not affect the group.",
    };
  if (resource.state === "offline" && resource.isOrderedOffline)
    return { ...base, why: "Taken offline manually." };
  return base;
}

/** For example "primary" or "replica, synchronous, 12 MB behind". Empty if there is nothing to add to its state. */
export function roleText(instance: InstanceView): string {
  const { role, replication, canBePromoted } = instance;
  if (role !== "replica") return role === "primary" ? role : "";
  const lag = lagText(instance);
  const parts = [
    role,
    replication?.replace("-", " "),
    lag !== null && `${lag} behind`,
    canBePromoted === false && "cannot be promoted",
  ];
  return parts.filter(Boolean).join(", ");
}

export function isAllOnline({ state, instances = [] }: Pick<ResourceView, "state" | "instances">): boolean {
  return state === "online" && instances.every((instance) => instance.state === "online");
}

/** One node's instance of a resource that runs on both. A replica that could not take over is a warning. */
export function instanceCondition(instance: InstanceView): Condition {
  const { state, canBePromoted, outage } = instance;
  const why = instanceMessages(instance).map(withPeriod).join(" ") || null;
  if (state === "online" && outage !== undefined) return { ...stalled, why };
  const isWeak = state === "online" && (canBePromoted === false || isLagging(instance) || why !== null);
  return { ...resourceConditions[state], ...(isWeak && { role: "warn" }), why };
}

export interface Vote {
  name: string;
  kind: "node" | "witness";
  cast: boolean | null;
}

/** The quorum votes of both nodes and the witness. `cast` is null if unknown. */
export function votes(cluster: MscsCluster): Vote[] {
  const blind = !cluster.view || cluster.view.engineBlind !== null;
  const nodes = cluster.nodes.map((node): Vote => {
    const state = cluster.view?.nodes.find((each) => each.name === node.name)?.state;
    return { name: node.name, kind: "node", cast: blind ? null : state === "up" || state === "paused" };
  });
  if (cluster.witness === null) return nodes;
  const cast = cluster.view?.witnessVotes ?? null;
  return [...nodes, { name: cluster.witness.node, kind: "witness", cast }];
}
