/** Status labels for pairs and their nodes, groups and resources. If Pacemaker is not responding, every state is unknown. */

import { formatList } from "@bulkhead/core/fleet";
import {
  type GroupState,
  type InstanceView,
  instanceMessages,
  isLagging,
  lagText,
  type MscsVerb,
  missingPrimary,
  missingPrimaryText,
  type NodeState,
  outageOf,
  type PairCommand,
  prerequisiteGroups,
  type ResourceState,
  trialFix,
} from "@bulkhead/core/mscs";
import type { FleetSnapshot } from "../snapshot.ts";
import { type Condition, duringMaintenance } from "./condition.ts";
import { stuckNodes, stuckText } from "./stuck-nodes.ts";

export { placeOf } from "@bulkhead/core/mscs";

export type MscsCluster = FleetSnapshot["mscs"][number];
export type GroupView = NonNullable<MscsCluster["view"]>["groups"][number];
export type ResourceView = GroupView["resources"][number];

/** The worst state that applies to the pair as a whole. */
export function mscsClusterCondition(cluster: MscsCluster): Condition {
  return duringMaintenance(cluster.plannedWork, clusterCondition(cluster));
}

function clusterCondition(cluster: MscsCluster): Condition {
  const { view, why } = cluster;
  if (!view) return { role: "unknown", word: "Not reporting", why: why ?? "Neither node has reported yet." };
  if (view.engineBlind) return { role: "unknown", word: "Not responding", why: view.engineBlind };
  if (!view.hasQuorum)
    return {
      role: "bad",
      word: "No quorum",
      why: why ?? "Fewer than two of the three votes are present, so no group can run.",
    };
  const failed = view.groups.find((group) => groupCondition(cluster, group).role === "bad");
  if (failed) return { role: "bad", word: "Failed", why: why ?? groupCondition(cluster, failed).why };
  const [stuck] = stuckNodes(cluster);
  if (stuck) return { role: "bad", word: "Cannot fence", why: stuckText(stuck) };
  if (view.nodes.some((node) => node.state === "unclean"))
    return {
      role: "unknown",
      word: "Unclean",
      why: why ?? "A node must be fenced before its groups can move.",
    };
  const pending = view.groups.find((group) => group.state === "pending");
  if (pending)
    return {
      role: "active",
      word: "Moving",
      why: why ?? `Group ${pending.name} is starting, stopping or moving.`,
    };
  if (view.isMaintenance) return { role: "warn", word: "Maintenance", why: why ?? maintenanceText };
  const weak = notProtected(cluster);
  if (weak.length > 0) return { role: "bad", word: "Not protected", why: weak.join(" ") };
  if (cluster.protection.isUnknown) return { role: "unknown", word: "Protection unknown", why };
  return why ? { role: "warn", word: "Degraded", why } : { role: "ok", word: "Online", why: null };
}

export const maintenanceText =
  "Pacemaker is not monitoring the pair: failures go unnoticed and no group fails over.";

/** The reasons why the pair might not survive another failure, one sentence each. Empty if it is protected, or if that is unknown. */
export function notProtected(cluster: MscsCluster): string[] {
  if (cluster.plannedWork) return [];
  const isKnown = cluster.view !== null && cluster.view.engineBlind === null;
  const { isProtected, isUnknown, why } = cluster.protection;
  return isKnown && !isProtected && !isUnknown ? why.map((text) => text.replace(/\.?$/, ".")) : [];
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

const groupConditions: Record<GroupState, Condition> = {
  online: { role: "ok", word: "Online", why: null },
  offline: { role: "off", word: "Offline", why: "All resources are offline." },
  failed: { role: "bad", word: "Failed", why: "A resource failed and could not be restarted." },
  partial: { role: "warn", word: "Partly online", why: "Some resources are online and some are offline." },
  pending: { role: "active", word: "Moving", why: "Resources are starting or stopping." },
  unknown: { role: "unknown", word: "Unknown", why: "Pacemaker is not reporting this group's state." },
};

/** The status of one node of a pair. */
export function mscsNodeCondition(cluster: MscsCluster, node: string): Condition {
  const work = cluster.nodes.find(({ name }) => name === node)?.plannedWork;
  return duringMaintenance(work, nodeCondition(cluster, node));
}

function nodeCondition(cluster: MscsCluster, node: string): Condition {
  if (!cluster.view || cluster.view.engineBlind) return nodeConditions.unknown;
  const seen = cluster.view.nodes.find((each) => each.name === node);
  if (seen?.state !== "paused") return nodeConditions[seen?.state ?? "unknown"];
  const base = seen.pause === "drain" ? drained : nodeConditions.paused;
  const by = commandedBy(cluster, "pause", { kind: "node", name: node });
  return by ? { ...base, why: `${base.why} Paused by ${by}.` } : base;
}

/** Who last ran this command successfully; null if that is no longer known. */
function commandedBy(cluster: MscsCluster, verb: MscsVerb, object: PairCommand["object"]): string | null {
  const act = cluster.acts.find(
    ({ order, state }) =>
      state === "done" &&
      order.verb === verb &&
      order.object.kind === object.kind &&
      order.object.name === object.name,
  );
  return act?.by ?? null;
}

const stalled: Condition = { role: "bad", word: "Stalled", why: null };

/** A group that an admin took offline is gray. A group that is offline for any other reason is a warning or an error. */
export function groupCondition(cluster: MscsCluster, group: GroupView): Condition {
  if (cluster.view?.engineBlind) return groupConditions.unknown;
  if (group.failovers?.isHalted)
    return {
      role: "bad",
      word: "Halted",
      why: `The group reached its failover limit (${group.failovers.count}) and stays offline. Fix the cause, then bring it online.`,
    };
  const missing = group.state === "unknown" ? null : missingPrimary(group);
  if (missing)
    return {
      role: missing.needs ? "bad" : "warn",
      word: "No primary",
      why: `${missingPrimaryText(missing)}.`,
    };
  const [outage] = group.resources.flatMap((resource) => outageOf(resource) ?? []);
  if (outage !== undefined) return { ...stalled, why: outage };
  if (group.state === "offline") return offlineCondition(cluster, group);
  if (group.state === "unknown") return unknownCondition(cluster, group);
  if (group.state === "partial") return partialCondition(cluster, group);
  if (group.state === "pending") return { ...groupConditions.pending, why: pendingText(group) };
  const failed = group.resources.find((resource) => resource.state === "failed");
  const base = groupConditions[group.state];
  const warned = group.resources.find(({ warning }) => warning !== undefined);
  if (group.state === "online" && warned)
    return { ...base, role: "warn", why: `${warned.name}: ${withPeriod(warned.warning ?? "")}` };
  if (!failed || base.role !== "bad") return base;
  const last = failed.lastFailure ? ` ${failed.lastFailure}` : "";
  return { ...base, why: `Resource ${failed.name} failed and could not be restarted.${last}` };
}

/** Names a failed resource if there is one. */
function partialCondition(cluster: MscsCluster, group: GroupView): Condition {
  const failed = group.resources.find(isLeftFailed);
  if (!failed) return groupConditions.partial;
  if (failed.trial !== undefined)
    return {
      ...groupConditions.partial,
      why: `${failed.name} is new and failed its trial. ${trialFix(cluster.name, group.name, failed.name).fix}`,
    };
  return {
    ...groupConditions.partial,
    why: `${failed.name} is not running. ${withPeriod(failed.lastFailure ?? "It failed")} Fix the cause, then clear its failures.`,
  };
}

/** Pacemaker's messages have no final period. */
const withPeriod = (sentence: string) => (sentence.endsWith(".") ? sentence : `${sentence}.`);

/** For example, "1 of 3 resources online; db is starting or stopping." */
function pendingText({ resources }: GroupView): string {
  const online = resources.filter(({ state }) => state === "online").length;
  const moving = resources.filter(({ state }) => state === "pending").map(({ name }) => name);
  const now =
    moving.length > 0
      ? `; ${formatList(moving)} ${moving.length === 1 ? "is" : "are"} starting or stopping`
      : "";
  return `${online} of ${resources.length} resources online${now}.`;
}

/** True if a failure left the resource offline, so that it will not recover automatically. */
function isLeftFailed({ state, failCount, isOrderedOffline }: ResourceView): boolean {
  return state === "failed" || (state === "offline" && failCount > 0 && !isOrderedOffline);
}

function offlineCondition(cluster: MscsCluster, group: GroupView): Condition {
  if (group.isOrderedOffline) {
    const by = commandedBy(cluster, "offline", { kind: "group", name: group.name });
    return { role: "off", word: "Offline", why: by ? `Taken offline by ${by}.` : "Taken offline manually." };
  }
  const policy = cluster.groups.find(({ name }) => name === group.name);
  if (policy?.priority === "noAutoStart")
    return {
      role: "off",
      word: "Offline",
      why: "This group does not start automatically. Bring it online when you need it.",
    };
  if (group.resources.length === 0)
    return { role: "off", word: "Offline", why: "This group has no resources yet." };
  const needed = cluster.view?.groups.find(
    ({ name, state }) => state !== "online" && prerequisiteGroups(cluster, group.name).includes(name),
  );
  if (needed)
    return {
      role: needed.isOrderedOffline ? "off" : "warn",
      word: "Offline",
      why: `Waiting for group ${needed.name}, which is not online.`,
    };
  const failed = group.resources.find(isLeftFailed);
  const failure = failed ? ` ${failed.name}: ${withPeriod(failed.lastFailure ?? "it failed")}` : "";
  return { role: "warn", word: "Offline", why: `No node can run this group right now.${failure}` };
}

function unknownCondition(cluster: MscsCluster, group: GroupView): Condition {
  const unclean = cluster.view?.nodes.find(({ state }) => state === "unclean");
  if (!unclean) return groupConditions.unknown;
  const { name } = unclean;
  return {
    ...groupConditions.unknown,
    word: "Unknown",
    why: `${name} is lost, and ${group.name} may still be running there. It starts on the other node once ${name} is fenced.`,
  };
}

export function resourceCondition(cluster: MscsCluster, resource: ResourceView): Condition {
  if (cluster.view?.engineBlind) return resourceConditions.unknown;
  const base = resourceConditions[resource.state];
  if (resource.state === "unknown") return { ...base, word: "Unknown" };
  const missing = missingPrimary({ resources: [resource] });
  if (missing) return { role: missing.needs ? "bad" : "warn", word: "No primary", why: null };
  if (outageOf(resource) !== undefined) return stalled;
  if (resource.state === "offline" && isLeftFailed(resource))
    return { ...base, role: "warn", why: resource.lastFailure };
  if (resource.state === "failed") return { ...base, why: resource.lastFailure };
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
