/**
 * Computes each member's share of a port rule: by weight in multiple mode, and all or nothing by handling priority in single mode.
 * A host gets no share if it is draining, has closed the rule, or fails its probe. During its failback delay, with a bad link, or after it has
 * missed a release, it gets one only if no other host can take the rule.
 */
import { BUCKET_COUNT } from "../types.ts";
import type { Share } from "./quotas.ts";
import type { Slot } from "./slots.ts";

export type { Share };

/** The state of a member that determines its share. Rules are identified by name. */
export interface MemberState {
  hostId: number;
  draining: boolean;
  /** The host is in its failback delay. */
  waiting?: boolean;
  hasBadLink?: boolean;
  /** The host has missed a release. */
  isBehind?: boolean;
  /** False for a host that is joining. Buckets under its ID belong to its previous agent. */
  isMember?: boolean;
  /** The rules that a command has disabled or drained on the host, or that are waiting for their first probe. */
  closed: ReadonlySet<string>;
  /** The rules whose probe fails on the host. */
  failing: ReadonlySet<string>;
}

function weightOf(rule: Slot, hostId: number): number {
  if (rule.mode === "single") return 1;
  return rule.weights.find((row) => row.hostId === hostId)?.weight ?? 0;
}

function priorityOf(rule: Slot, hostId: number): number {
  return rule.priorities.find((row) => row.hostId === hostId)?.priority ?? Number.POSITIVE_INFINITY;
}

/** Excludes failing hosts, unless all hosts fail and the rule has `whenAllFail: serve`. */
function withoutFailing(rule: Slot, open: MemberState[]): MemberState[] {
  if (!rule.probe) return open;
  const healthy = open.filter(({ failing }) => !failing.has(rule.name));
  return healthy.length === 0 && rule.probe.whenAllFail === "serve" ? open : healthy;
}

/**
 * Excludes hosts that are behind, then those with a bad link, and then waiting ones, unless there are no others. A waiting host that serves
 * keeps its clients.
 */
export function preferredHosts<Member extends MemberState>(
  all: Member[],
  isServing: (hostId: number) => boolean,
): Member[] {
  const current = all.filter(({ isBehind }) => !isBehind);
  const members = current.length > 0 ? current : all;
  const linked = members.every(({ hasBadLink }) => hasBadLink)
    ? members
    : members.filter(({ hasBadLink }) => !hasBadLink);
  const ready = linked.filter(
    ({ waiting, isMember, hostId }) => !waiting || (isMember !== false && isServing(hostId)),
  );
  return ready.length > 0 ? ready : linked;
}

function bestOf(rule: Slot, hostIds: ReadonlySet<number>): number | undefined {
  return [...hostIds].sort((a, b) => priorityOf(rule, a) - priorityOf(rule, b) || a - b)[0];
}

/** One share per member, sorted by host ID, or null for a disabled rule. `present` has the rule's current bucket counts, by host ID. */
export function sharesOf(
  rule: Slot,
  members: readonly MemberState[],
  present: readonly number[] = [],
): Share[] | null {
  if (rule.mode === "disabled") return null;
  const open = members.filter(
    ({ hostId, draining, closed }) => !draining && !closed.has(rule.name) && weightOf(rule, hostId) > 0,
  );
  const willing = preferredHosts(withoutFailing(rule, open), (hostId) => (present[hostId] ?? 0) > 0);
  const taking = new Set(willing.map(({ hostId }) => hostId));
  const owner = present.indexOf(BUCKET_COUNT);
  const isStaying = rule.failback === false && taking.has(owner);
  const best = rule.mode === "single" ? (isStaying ? owner : bestOf(rule, taking)) : null;
  const takes = (hostId: number) => (rule.mode === "single" ? hostId === best : taking.has(hostId));
  return members
    .map(({ hostId }) => ({ hostId, weight: takes(hostId) ? weightOf(rule, hostId) : 0 }))
    .sort((a, b) => a.hostId - b.hostId);
}
