/**
 * Decides when a node retries a resource that failed to start. Pacemaker bans the node until the restart
 * period expires, although the cause is often temporary: a disk, carrier, file or remote server that is not
 * ready yet. Each node retries independently, in two cases:
 *
 * - On a timer, if the resource is not running anywhere and a retry here would not move the group.
 * - When a missing prerequisite appears on this node. This may move a group that serves no clients.
 *
 * A resource that runs on both nodes is also retried on the timer while the other node serves, because starting a
 * second instance moves nothing.
 *
 * A resource that started and failed later is left to its restart policy, except for replicated PostgreSQL and its addresses.
 * The banned node may be the only one with every commit.
 */

import { getOwn } from "../../fleet/records.ts";
import { groupViewOf } from "../commands/objects.ts";
import { hasReplicatedDatabase, waitsForFencing } from "../fencing/needs.ts";
import { nodesRunning, stateOn } from "../live/instances.ts";
import { isEstablished, stateWithTrials } from "../live/trials.ts";
import type { ClusterView, GroupView, ResourceView } from "../live/view.ts";
import type { MscsGroup, MscsPolicy, MscsResource } from "../types.ts";

/** Delay between attempts. It increases after a while to keep the logs small. */
const pauseMs = 5_000;
const longPauseMs = 15_000;
const longAfterMs = 900_000;
/**
 * How long a prerequisite must be present before a retry. This ignores flapping, and lets an attempt that
 * started without it fail first.
 */
const prerequisiteSettleMs = 3_000;
/** A resource that neither starts nor fails for this long after a retry is blocked by something else. */
const idleMs = 10_000;
/** Resources that serve no clients by themselves. */
const supporting: readonly MscsResource["type"][] = ["filesystem", "ipAddress", "networkName"];

/** A resource's policy and live state. */
export interface RetrySubject {
  group: MscsGroup;
  resource: MscsResource;
  groupView: GroupView;
  seen: ResourceView;
}

/** A node's retry state for one resource. Times are monotonic, ms. */
export interface RetryState {
  /** Prerequisites that were missing, and when each reappeared (null if it is still missing). */
  missing: Readonly<Record<string, number | null>>;
  /** When the group became idle, or null while a resource is starting or stopping. */
  restingSince: number | null;
  firstRetryAt: number | null;
}

/** The carrier may have been missing before the agent started. */
export const noRetries: RetryState = { missing: { carrier: null }, restingSince: null, firstRetryAt: null };

export interface RetryInput extends RetrySubject {
  now: number;
  /** This node. */
  node: string;
  view: ClusterView;
  /**
   * Whether each prerequisite is met: `carrier` for an address, otherwise paths. Unchecked prerequisites are
   * absent.
   */
  needs: Readonly<Record<string, boolean>>;
}

/**
 * `retry`: mark the resource as retried and clear its failures on this node. `unmark`: the retries are over.
 */
export type RetryAction = "retry" | "unmark" | null;

export function retrySubjects(policy: MscsPolicy, view: ClusterView): RetrySubject[] {
  if (view.engineBlind !== null || view.dc === null || !view.hasQuorum || view.isMaintenance) return [];
  return policy.groups.flatMap((group) => {
    const groupView = groupViewOf(view, group.name);
    return group.resources.flatMap((resource) => {
      const seen = groupView?.resources.find(({ name }) => name === resource.name);
      return groupView && seen ? [{ group, resource, groupView, seen }] : [];
    });
  });
}

/**
 * True if Pacemaker banned the resource from the node after a failed start, and neither its policy nor a
 * command prevents a retry.
 */
export function awaitsRetry(subject: RetrySubject, node: string): boolean {
  const { resource, groupView, seen } = subject;
  if (resource.retryAfterS === null || resource.restart.action === "none") return false;
  // A hanging start would keep Pacemaker from recovering the resources that clients already use.
  if (!isEstablished(seen)) return false;
  if (seen.isOrderedOffline || groupView.failovers?.isHalted === true) return false;
  const failed = banOn(subject, node);
  if (failed === undefined) return false;
  // Without fencing, a failed stop blocks the resource. A retry first checks what still runs.
  if (nodesRunning(seen).includes(node))
    return !waitsForFencing(subject.group) && stateOn(seen, node) === "failed";
  return failed.isAtStart === true || failed.hard !== null || isNeverBanned(subject);
}

function isNeverBanned({ group, resource }: RetrySubject): boolean {
  return (
    hasReplicatedDatabase(group) &&
    (resource.type === "replicatedPostgresql" || resource.type === "ipAddress")
  );
}

/** Call this for each resource on every view. */
export function stepRetry(known: RetryState, input: RetryInput): { state: RetryState; action: RetryAction } {
  const { now, node, seen, groupView } = input;
  const own = stateOn(seen, node) ?? seen.state;
  // A node that is lost during its move leaves its pin.
  const isMoving =
    groupView.isPinned === true &&
    !input.view.nodes.some(({ state }) => state === "down" || state === "unclean");
  const isBusy = isMoving || own === "pending" || groupView.resources.some(isUnsettled);
  const restingSince = isBusy ? null : (known.restingSince ?? now);
  const restedMs = now - (restingSince ?? now);
  const { missing, hasAppeared } = stepPrerequisites(known.missing, input, isBusy);
  const firstRetryAt = own === "online" ? null : known.firstRetryAt;
  const isUrgent = seen.state !== "online" && now - (firstRetryAt ?? now) < longAfterMs;
  const pause = isUrgent ? pauseMs : longPauseMs;
  const isDue = (restedMs >= pause && movesNothing(input)) || (hasAppeared && disturbsNoClient(input));
  if (isDue && awaitsRetry(input, node) && acceptsGroup(input))
    return { state: { missing, restingSince: null, firstRetryAt: firstRetryAt ?? now }, action: "retry" };
  const isIdle = restedMs >= idleMs && !awaitsRetry(input, node);
  const isOver = own === "online" || seen.isOrderedOffline || isIdle;
  const action = isOver && seen.retriedOn?.includes(node) === true ? "unmark" : null;
  return { state: { missing, restingSince, firstRetryAt }, action };
}

/**
 * Each retry clears the failure and starts again. Reports keep showing it as failed, so that alerts and the
 * audit log see one failure.
 */
export function withRetriedAsFailed(view: ClusterView, before: ClusterView): ClusterView {
  const groups = view.groups.map((group): GroupView => {
    const former = groupViewOf(before, group.name)?.resources ?? [];
    const resources = group.resources.map((item): ResourceView => {
      const { retriedOn, instances } = item;
      // An instance that is not retried may be about to serve.
      const isServed = nodesRunning(item).some((node) => instances && !retriedOn?.includes(node));
      if (retriedOn === undefined || item.isOrderedOffline || !(isServed || isDown(item))) return item;
      const was = former.find(({ name }) => name === item.name);
      const failCount = Math.max(item.failCount, was?.failCount ?? 0);
      return {
        ...(was?.failureLog === undefined ? {} : { failureLog: was.failureLog }),
        ...item,
        state: isServed ? item.state : "failed",
        ...(instances && {
          instances: instances.map((one) =>
            retriedOn.includes(one.node) && isDown(one) ? { ...one, state: "failed" as const } : one,
          ),
        }),
        failCount,
        lastFailure: item.lastFailure ?? was?.lastFailure ?? null,
      };
    });
    return resources.some(({ state }) => state === "failed")
      ? { ...group, state: stateWithTrials(resources), resources }
      : { ...group, resources };
  });
  return { ...view, groups };
}

function isDown({ state }: Pick<ResourceView, "state">): boolean {
  return state === "offline" || state === "pending" || state === "failed";
}

function banOn({ resource, seen }: RetrySubject, node: string) {
  return seen.failedOn?.find(
    (failed) => failed.node === node && (failed.hard !== null || failed.count > resource.restart.threshold),
  );
}

/** A retried resource counts as failed while it starts, but then it has an owner. */
function isUnsettled({ state, owner, retriedOn }: ResourceView): boolean {
  return (
    state === "pending" ||
    state === "unknown" ||
    (state === "failed" && owner !== null && retriedOn !== undefined)
  );
}

function stepPrerequisites(
  before: RetryState["missing"],
  { now, needs, node, seen }: RetryInput,
  isBusy: boolean,
): { missing: RetryState["missing"]; hasAppeared: boolean } {
  const followed = Object.entries(needs).flatMap(([need, isMet]): [string, number | null][] => {
    if (!isMet) return [[need, null]];
    return Object.hasOwn(before, need) ? [[need, getOwn(before, need) ?? now]] : [];
  });
  const back = followed.filter(
    ([, since]) => !isBusy && since !== null && now - since >= prerequisiteSettleMs,
  );
  // A missing carrier is a hard failure; any other failure of an address has another cause.
  const isHard = seen.failedOn?.some((failed) => failed.node === node && failed.hard !== null) === true;
  return {
    missing: Object.fromEntries(followed.filter((entry) => !back.includes(entry))),
    hasAppeared: back.some(([need]) => need !== "carrier" || isHard),
  };
}

function acceptsGroup({ node, view, groupView, seen }: RetryInput): boolean {
  const own = view.nodes.find(({ name }) => name === node);
  return (
    own?.state === "up" || (own?.pause === "keep" && (groupView.owner === node || seen.runs !== undefined))
  );
}

/**
 * True if the rest of the group runs here or nowhere, or stays on its owner, where only this node's failure
 * blocks the start.
 */
function movesNothing(input: RetryInput): boolean {
  const { node, seen, groupView } = input;
  if (seen.runs !== undefined) return true;
  if (seen.owner !== null) return seen.owner === node;
  if (groupView.owner === null || groupView.owner === node) return true;
  return banOn(input, node)?.hard === "everywhere" && banOn(input, groupView.owner) === undefined;
}

/** A fully online group either stays where it is or fails back according to its policy. */
function disturbsNoClient(input: RetryInput): boolean {
  const { group, groupView } = input;
  const serves = ({ name, state }: ResourceView) =>
    state === "online" &&
    group.resources.some((item) => item.name === name && !supporting.includes(item.type));
  return movesNothing(input) || groupView.state === "online" || !groupView.resources.some(serves);
}
