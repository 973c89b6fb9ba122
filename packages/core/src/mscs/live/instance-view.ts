/** The state of a resource that runs on both nodes, from the instances of its Pacemaker clone. */

import { promotionScoreAttribute } from "../pacemaker/cib-model.ts";
import type { CrmMonData, CrmMonNode, CrmMonResource } from "../pacemaker/crm-mon-data.ts";
import { replicaAdvice } from "./replica-fix.ts";
import {
  followingStates,
  type InstanceView,
  type ResourceState,
  type ResourceView,
  replicationStates,
  witnessStates,
} from "./view.ts";

type Clone = NonNullable<CrmMonResource["clone"]>;

/** Roles and pending operations. Pacemaker still reports `Master` if it was built for compatibility with 2.0. */
const primaryRoles: readonly (string | null)[] = ["Promoted", "Master", "Promoting", "Demoting"];
const pendingRoles: readonly string[] = ["Starting", "Stopping", "Promoting", "Demoting"];

export function isChanging({ pending, role }: CrmMonResource): boolean {
  return pending !== null || pendingRoles.includes(role);
}

export function isPrimary({ pending, role }: CrmMonResource): boolean {
  return primaryRoles.includes(role) || primaryRoles.includes(pending);
}

/** The bans that implement a pause, or that only repeat a missing promotion score. */
export function isOwnBan(id: string): boolean {
  return id.startsWith("bulkhead-run-") || id.includes(".unscored");
}

/** One instance per node. `hasGivenUp` tells whether failures keep the resource off a node. */
export function instancesOf(
  data: CrmMonData,
  resource: CrmMonResource & { clone: Clone },
  hasGivenUp: (node: string) => boolean,
): InstanceView[] {
  const { id, targetRole, clone } = resource;
  return data.nodes.map((node) => {
    const running =
      clone.instances.find(({ nodes }) => nodes.includes(node.name)) ??
      leavingInstance(data, resource, node.name);
    const isWanted = targetRole?.toLowerCase() !== "stopped";
    const isUnrecorded = data.unrecorded?.some((one) => one.resource === id && one.node === node.name);
    const otherwise = isUnrecorded ? "unknown" : stoppedState(data, node, isWanted && hasGivenUp(node.name));
    const state = running ? runningState(data, running, node) : otherwise;
    const instance = { node: node.name, state, ...reportedBy(node, id) };
    if (!clone.isPromotable) return running ? { ...instance, role: "copy" } : instance;
    if (running && isPrimary(running)) return { ...instance, role: "primary" };
    // With two primaries, an instance serves only once it is promoted.
    if (clone.hasTwoPrimaries && state === "online")
      return { ...instance, state: "pending", role: "replica" };
    const isBanned = data.bans?.some(
      (ban) => ban.node === node.name && ban.resource === clone.id && !isOwnBan(ban.id),
    );
    const canBePromoted = state === "online" && !isBanned && hasScore(node, id) && isCurrent(instance);
    return { ...instance, ...(running && { role: "replica" }), canBePromoted };
  });
}

/** The result code of an operation that has not finished. */
const unfinished = 193;
const changingTasks: readonly string[] = ["start", "stop", "promote", "demote"];
/** An operation that begins this soon after a failure is its recovery. */
const recoveryBeginsMs = 10_000;

/**
 * A running operation overwrites the record of the previous one, which may have been the recovery from an old failure.
 * Pacemaker then flags the resource as failed again, even in a planned move.
 */
export function isFailed(data: CrmMonData, { id, nodes, failed, blocked }: CrmMonResource): boolean {
  if (blocked || !failed) return blocked;
  const isIts = ({ resource, node }: { resource: string; node: string }): boolean =>
    resource === id && nodes.includes(node);
  const operations = data.operations.filter(isIts);
  const begunAt =
    operations.find(({ rc, task }) => rc === unfinished && changingTasks.includes(task))?.at ?? null;
  if (begunAt === null) return true;
  return data.failures.filter(isIts).some(({ at, task }) => {
    const tookMs = operations.find((each) => each.at === at && each.task === task)?.execMs ?? 0;
    return at === null || begunAt - (at + tookMs) <= recoveryBeginsMs;
  });
}

/** Once its checks are canceled, crm_mon lists an instance that is being demoted or stopped without its node. */
function leavingInstance(
  { operations }: CrmMonData,
  resource: CrmMonResource,
  node: string,
): CrmMonResource | undefined {
  const { task } =
    operations.find(
      (item) =>
        item.node === node &&
        item.resource === resource.id &&
        item.rc === unfinished &&
        ["demote", "stop"].includes(item.task),
    ) ?? {};
  if (task === undefined) return undefined;
  return {
    ...resource,
    role: task === "demote" ? "Demoting" : "Stopping",
    pending: null,
    failed: false,
    blocked: false,
  };
}

function runningState(data: CrmMonData, instance: CrmMonResource, node: CrmMonNode): ResourceState {
  if (node.unclean) return "unknown";
  if (isFailed(data, instance)) return "failed";
  return isChanging(instance) ? "pending" : "online";
}

/** Without a coordinator or quorum, this node cannot know what the other one is running. */
function stoppedState({ dc, withQuorum }: CrmMonData, node: CrmMonNode, hasGivenUp: boolean): ResourceState {
  if (dc === null || !withQuorum) return "unknown";
  return node.online && hasGivenUp ? "failed" : "offline";
}

function hasScore({ attributes }: CrmMonNode, id: string): boolean {
  const score = attributes[promotionScoreAttribute(id)] ?? "";
  return /^\+?INFINITY$/i.test(score) || Number(score) > 0;
}

function isCurrent({ replication }: Pick<InstanceView, "replication">): boolean {
  return replication === undefined || replication === "synchronous" || replication === "asynchronous";
}

type Reported = Omit<InstanceView, "node" | "state" | "role" | "canBePromoted">;

/** The node attributes that any resource agent may set (docs/internals/pair-internals.md). Invalid values are ignored. */
function reportedBy({ attributes }: CrmMonNode, id: string): Reported {
  const text = (kind: string) => attributes[`bulkhead-${kind}-${id}`]?.trim().slice(0, 2000) ?? "";
  const number = (kind: string) => (/^\d{1,15}$/.test(text(kind)) ? Number(text(kind)) : null);
  const replication = replicationStates.find((state) => state === text("replication"));
  const witness = witnessStates.find((state) => state === text("witness"));
  const following = followingStates.find((state) => state === text("following"));
  const advice = replicaAdvice.find((verb) => verb === text("advice"));
  const [lagBytes, lagS, needs, note] = [number("lag"), number("lag-seconds"), text("needs"), text("note")];
  const [risk, startError, outage] = ["risk", "start-error", "outage"].map(text);
  const [riskFix, startErrorFix, outageFix] = ["fix-risk", "fix-start-error", "fix-outage"].map(text);
  return {
    ...(replication && { replication }),
    ...(following && { following }),
    ...(witness && { witness }),
    ...(lagBytes !== null && { lagBytes }),
    ...(lagS !== null && { lagS }),
    ...(advice && { advice }),
    ...(needs !== "" && { needs }),
    ...(risk && { risk, ...(riskFix && { riskFix }) }),
    ...(startError && { startError, ...(startErrorFix && { startErrorFix }) }),
    ...(outage && { outage, ...(outageFix && { outageFix }) }),
    ...(text("admission") === "closed" && { isClosed: true }),
    ...(text("loss") !== "" && { loss: text("loss") }),
    ...(note !== "" && { note }),
  };
}

type Summary = Pick<ResourceView, "state" | "owner">;

/** A replicated resource serves its clients only through its primary, so a replica alone is not online. */
export function replicatedSummary(instances: readonly InstanceView[], isOrderedOffline: boolean): Summary {
  const [primary, second] = instances.filter(({ role }) => role === "primary");
  const has = (wanted: ResourceState) => instances.some(({ state }) => state === wanted);
  if (primary?.state === "unknown" || second?.state === "unknown") return { state: "unknown", owner: null };
  if (primary) return { state: second ? "failed" : primary.state, owner: primary.node };
  if (has("unknown")) return { state: "unknown", owner: null };
  if (has("pending")) return { state: "pending", owner: null };
  const isStuck =
    !isOrderedOffline &&
    !instances.some(({ canBePromoted, following }) => canBePromoted || following) &&
    (instances.some(({ needs }) => needs !== undefined) || (has("failed") && !has("online")));
  return { state: isStuck ? "failed" : "offline", owner: null };
}

/** The instance on the group's owner is the one that serves. Without an owner, the healthiest one counts. */
export function bothSummary(instances: readonly InstanceView[], groupOwner: string | null): Summary {
  const own = instances.find(({ node }) => node === groupOwner);
  if (own) return { state: own.state, owner: own.role === undefined ? null : own.node };
  const states = ["online", "pending", "unknown", "failed"] as const;
  const state = states.find((wanted) => instances.some((instance) => instance.state === wanted));
  return { state: state ?? "offline", owner: null };
}
