/**
 * Explains why a group cannot run on a node after an event: the node's state, possible owners, or failures.
 */
import { serviceId } from "../../fleet/index.ts";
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
interface PlacedGroup extends Scenario {
  group: MscsGroup;
  from: string | null;
}

/** True if a move caused by this event counts as a failover. */
export function isFailure({ kind }: WhatIfEvent): boolean {
  return kind === "nodeLoss" || kind === "resourceFailure" || kind === "linkLoss";
}

/** Returns a clause that explains why the group cannot run on the node, or null if no reason is known. */
export function whyNot(placed: PlacedGroup, node: string): string | null {
  const { group, from, event, membership } = placed;
  if (!membership.members.includes(node)) {
    if (node !== from) return `${node} is down`;
    if (event.kind === "nodeLoss") return `${node} is lost`;
    return event.kind === "linkLoss" ? `${node} is cut off` : `${node} is down`;
  }
  if (group.resources.some((item) => item.possibleOwners.length > 0 && !item.possibleOwners.includes(node)))
    return `${node} is not a possible owner of ${serviceId(placed.policy.cluster, group.name)}`;
  const hard = group.resources.find((item) => isHardFailed(placed, item, node));
  if (hard !== undefined) return `${hard.name} cannot be retried on ${node} until its failure is cleared`;
  const exhausted = group.resources.find(
    (item) => item.restart.action === "failover" && failuresOn(placed, item, node) > item.restart.threshold,
  );
  if (exhausted !== undefined) return `${exhausted.name} has failed too often on ${node}`;
  if (isPaused(placed, node)) return `${node} is paused`;
  const stale = placed.state.unpromotable?.find(
    (item) => item.node === node && item.resource.startsWith(`${group.name}/`),
  );
  return stale ? `the replica of ${stale.resource} on ${node} cannot be promoted` : null;
}

/** A clause that explains how other groups keep this one offline, or null if they don't. */
export function whyLinked(pair: string, group: MscsGroup, outcomes: readonly GroupOutcome[]): string | null {
  const isOnline = (name: string) =>
    outcomes.some(
      (item) => item.group === name && (item.to !== null || (item.instances?.to.length ?? 0) > 0),
    );
  const needed = [group.dependsOn, group.runsWith, group.startsAfter].flatMap((names) => names ?? []);
  const offline = needed.find((name) => !isOnline(name));
  if (offline !== undefined) return `it needs ${serviceId(pair, offline)}, which is offline`;
  const rival = group.apartFrom?.find(isOnline);
  return rival === undefined ? null : `it never runs beside ${serviceId(pair, rival)}`;
}

/** The groups that share a node with this one, because either follows the other. */
export function companionsOf({ groups }: MscsPolicy, group: MscsGroup): string[] {
  const follows = (a: MscsGroup, b: MscsGroup) =>
    [a.dependsOn, a.runsWith].some((names) => names?.includes(b.name));
  return groups.filter((other) => follows(group, other) || follows(other, group)).map(({ name }) => name);
}

export function isPaused({ state, event }: Scenario, node: string): boolean {
  const isPausedNow = event.kind === "nodePause" && event.node === node;
  return isPausedNow || state.nodes.some((item) => item.name === node && item.state === "paused");
}

/**
 * True if a resource with restart action `none` failed on the node. Neither it nor its dependencies can then
 * be stopped.
 */
export function isBlocked(placed: PlacedGroup, node: string): boolean {
  return (
    placed.membership.members.includes(node) &&
    placed.group.resources.some(
      (item) => item.restart.action === "none" && failuresOn(placed, item, node) > 0,
    )
  );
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
