/** Explains why a group leaves a node or cannot run on it: the node's state, possible owners, or failures. */
import { defineMessages, type Message, serviceId } from "../../fleet/index.ts";
import { startSequence } from "../pacemaker/compile-group.ts";
import { isCloned } from "../resources/runs.ts";
import type { MscsGroup, MscsPolicy, MscsResource } from "../types.ts";
import type { GroupOutcome, PairState, WhatIfEvent } from "./prediction.ts";
import type { Membership } from "./votes.ts";

/** A what-if scenario and the membership that results from it. */
export interface Scenario {
  /** The policy after the event. */
  policy: MscsPolicy;
  /** The state before the event. */
  state: PairState;
  event: WhatIfEvent;
  membership: Membership;
}

/** A group on its node before the event. */
export interface PlacedGroup extends Scenario {
  group: MscsGroup;
  from: string | null;
}

const say = defineMessages({
  down: (node: string) => `${node} is down`,
  lost: (node: string) => `${node} is lost`,
  "cut-off": (node: string) => `${node} is cut off`,
  paused: (node: string) => `${node} is paused`,
  "not-an-owner": (id: string, node: string) => `${node} is not a possible owner of ${id}`,
  "failed-hard": (name: string, node: string) =>
    `${name} cannot be retried on ${node} until its failure is cleared`,
  "failed-often": (name: string, node: string) => `${name} has failed too often on ${node}`,
  unpromotable: (name: string, node: string) => `the replica of ${name} on ${node} cannot be promoted`,
  "needs-group": (id: string) => `it needs ${id}, which is offline`,
  "apart-from": (id: string) => `it never runs beside ${id}`,
  "runs-with": (id: string) => `it runs on the same node as ${id}`,
  "no-gateway": (node: string) => `${node} reaches none of its gateways`,
});

/** True if a move caused by this event counts as a failover. */
export function isFailure({ kind }: WhatIfEvent): boolean {
  return kind === "nodeLoss" || kind === "resourceFailure" || kind === "linkLoss";
}

/** Returns a clause that explains why the group cannot run on the node, or null if no reason is known. */
export function whyNot(placed: PlacedGroup, node: string): Message | null {
  const { group, from, event, membership } = placed;
  if (!membership.members.includes(node)) {
    if (node === from && event.kind === "nodeLoss") return say("lost", node);
    return say(node === from && event.kind === "linkLoss" ? "cut-off" : "down", node);
  }
  if (group.resources.some((item) => item.possibleOwners.length > 0 && !item.possibleOwners.includes(node)))
    return say("not-an-owner", serviceId(placed.policy.cluster, group.name), node);
  const hard = group.resources.find((item) => isHardFailed(placed, item, node));
  if (hard !== undefined) return say("failed-hard", hard.name, node);
  const exhausted = group.resources.find(
    (item) => item.restart.action === "failover" && failuresOn(placed, item, node) > item.restart.threshold,
  );
  if (exhausted !== undefined) return say("failed-often", exhausted.name, node);
  if (isPaused(placed, node)) return say("paused", node);
  const stale = placed.state.unpromotable?.find(
    (item) => item.node === node && item.resource.startsWith(`${group.name}/`),
  );
  return stale ? say("unpromotable", stale.resource, node) : null;
}

/** A clause that explains how other groups keep this one offline, or null if they don't. */
export function whyLinked(pair: string, group: MscsGroup, outcomes: readonly GroupOutcome[]): Message | null {
  const online = outcomes.filter(({ to, instances }) => to !== null || (instances?.to.length ?? 0) > 0);
  const isOnline = (name: string) => online.some((item) => item.group === name);
  const needed = [group.dependsOn, group.runsWith, group.startsAfter].flatMap((names) => names ?? []);
  const offline = needed.find((name) => !isOnline(name));
  if (offline !== undefined) return say("needs-group", serviceId(pair, offline));
  const rival = group.apartFrom?.find(isOnline);
  return rival === undefined ? null : say("apart-from", serviceId(pair, rival));
}

/** Why a group leaves a node that could run it. */
export function whyLeaves(placed: PlacedGroup, node: string, outcomes: readonly GroupOutcome[]) {
  const { policy, state, group } = placed;
  if (state.withoutGateway?.some((item) => item.group === group.name && item.node === node))
    return say("no-gateway", node);
  const moved = outcomes.filter((item) => item.group !== group.name && item.to !== item.from);
  const rival = moved.find((item) => item.to === node && group.apartFrom?.includes(item.group));
  if (rival) return say("apart-from", serviceId(policy.cluster, rival.group));
  const companions = policy.groups.filter((other) => follows(group, other) || follows(other, group));
  const companion = moved.find((item) => companions.some(({ name }) => name === item.group));
  return companion ? say("runs-with", serviceId(policy.cluster, companion.group)) : null;
}

const follows = (a: MscsGroup, b: MscsGroup) => a.dependsOn?.includes(b.name) || a.runsWith?.includes(b.name);

export function isPaused({ state, event }: Scenario, node: string): boolean {
  const isPausedNow = event.kind === "nodePause" && event.node === node;
  return isPausedNow || state.nodes.some((item) => item.name === node && item.state === "paused");
}

/**
 * True if a resource with restart action `none` failed on the node. Neither it nor its dependencies can then
 * be stopped.
 */
export function isBlocked(placed: PlacedGroup, node: string): boolean {
  const unrecovered = placed.group.resources.filter(({ restart }) => restart.action === "none");
  const isMember = placed.membership.members.includes(node);
  return isMember && unrecovered.some((item) => failuresOn(placed, item, node) > 0);
}

/** True if the event is a failure of this resource. */
export function isFailing({ event, group }: PlacedGroup, { name }: Pick<MscsResource, "name">): boolean {
  return event.kind === "resourceFailure" && event.group === group.name && event.resource === name;
}

/**
 * The resource's fail count on the node after the event. A failure event adds one, or raises the count to
 * `times` if that is higher.
 */
export function failuresOn(placed: PlacedGroup, resource: MscsResource, node: string): number {
  const { state, event, group, from } = placed;
  const object = `${group.name}/${resource.name}`;
  const before = state.failCounts.find((item) => item.node === node && item.resource === object)?.count ?? 0;
  return event.kind === "resourceFailure" && isFailing(placed, resource) && from === node
    ? Math.max(before + 1, event.times)
    : before;
}

/** True if the resource agent reported a permanent error that applies to the node. */
function isHardFailed({ state, group }: PlacedGroup, { name }: MscsResource, node: string): boolean {
  return (state.hardFailures ?? []).some(
    (item) => item.resource === `${group.name}/${name}` && (item.isEverywhere || item.node === node),
  );
}

/**
 * Restart action `restart` forbids a failover. But the first resource of a group determines the group's node,
 * and a dependency of a resource with action `failover` must not block that failover. Giving up on either
 * would move or block the group, so they are restarted indefinitely.
 */
export function isRestartedIndefinitely(group: MscsGroup, resource: MscsResource): boolean {
  if (resource.restart.action !== "restart") return false;
  if (isCloned(resource)) return true;
  const line = startSequence(group).filter((item) => !isCloned(item));
  const index = line.findIndex((item) => item.name === resource.name);
  return index === 0 || line.slice(index + 1).some((item) => item.restart.action === "failover");
}
