/** Tracks which peers this host hears, and which of them hear it. */
import type { Ack, Heartbeat, MemberId, WlbsMessage } from "../state/messages.ts";
import type { Peer } from "../state/peers.ts";
import { type Draft, includes, isSelf, memberKey, self, timing, type WlbsState } from "../state/state.ts";
import { firstArrival, nextArrival } from "./arrivals.ts";
import { isNewer, sameView } from "./epoch.ts";

/** Peers heard within the detection time, sorted by host ID. */
export function livePeers(s: WlbsState, now: number): Peer[] {
  const { detectMs } = timing(s);
  return [...s.others.peers.values()]
    .filter((peer) => now - peer.heardAt < detectMs)
    .sort((a, b) => a.beat.hostId - b.beat.hostId || a.beat.incarnation - b.beat.incarnation);
}

/** Whether the sender of `beat` reports hearing `member`. */
export function hears(beat: Heartbeat, member: MemberId): boolean {
  return includes(beat.acks, member);
}

/** Whether the sender of `beat` acknowledges a fresh heartbeat from our current incarnation. */
export function hearsUs(s: WlbsState, beat: Heartbeat): boolean {
  const { hostId, incarnation } = self(s);
  return beat.acks.some(
    (a) => a.hostId === hostId && a.incarnation === incarnation && a.seq >= s.beats.freshSeq,
  );
}

/**
 * Whether our heartbeats may acknowledge this peer. A host that is serving outside our epoch must not renew its lease with our
 * acknowledgments. A host in a newer epoch that we are about to follow may, because it takes nothing until we have released. While
 * we are avoiding one side of a partition, we do not acknowledge that side.
 */
export function acknowledges(s: WlbsState, beat: Heartbeat, now: number): boolean {
  const { standing } = s;
  const { gaveWay } = standing;
  if (!standing.view && gaveWay && now < gaveWay.until && beat.view)
    return includes(beat.view.members, gaveWay.to);
  if (!standing.view || beat.view === null || includes(standing.view.members, beat)) return true;
  return includes(beat.view.members, self(s)) && isNewer(beat.view.epoch, standing.view.epoch);
}

const COMPARED_FIELDS: readonly (keyof Heartbeat)[] = [
  "stage",
  "draining",
  "waiting",
  "clear",
  "ready",
  "linkUp",
  "phase",
  "policyDigest",
  "closed",
  "failing",
  "workers",
  "exceptions",
  "mac",
];

/** Whether `b` contains anything that `a` did not, apart from sequence numbers. */
function hasNewInformation(a: Heartbeat, b: Heartbeat): boolean {
  if (COMPARED_FIELDS.some((field) => a[field] !== b[field])) return true;
  if (a.view?.order !== b.view?.order || a.acks.length !== b.acks.length) return true;
  if (a.view && b.view && a.view !== b.view && !sameView(a.view, b.view)) return true;
  return !b.acks.every((ack, i) => isSameSender(a.acks[i], ack));
}

function isSameSender(a: Ack | undefined, b: Ack): boolean {
  return a === b || (a?.hostId === b.hostId && a.incarnation === b.incarnation);
}

/** Whether the sender reports that its kernel no longer owns any buckets. */
export function hasReleased(beat: Heartbeat): boolean {
  return beat.stage === "leaving" ? beat.clear : beat.stage === "joining" && beat.ready;
}

function claimedAt(known: Peer | undefined, beat: Heartbeat, leaseFrom: number): number {
  if (hasReleased(beat)) return Number.NEGATIVE_INFINITY;
  // It may have renewed its lease until just before it first reported being in no epoch.
  return known && known.beat.view === null && beat.view === null ? known.claimedAt : leaseFrom;
}

/** Records which host last changed its drain or rule state, as the cause of the next epoch. */
function recordChange(s: WlbsState, before: Heartbeat | undefined, beat: Heartbeat): void {
  if (!before) return;
  if (before.draining !== beat.draining) s.journal.lastChange = { hostId: beat.hostId, cause: "drain" };
  if (before.waiting && !beat.waiting) s.journal.lastChange = { hostId: beat.hostId, cause: "new-member" };
  const sameSlots = before.view?.policyDigest === beat.view?.policyDigest;
  if (
    sameSlots &&
    (before.closed !== beat.closed || before.failing !== beat.failing || before.linkUp !== beat.linkUp)
  ) {
    s.journal.lastChange = { hostId: beat.hostId, cause: "rule-state" };
  }
}

/** After a stall, peers are credited with a later time than their queued messages show, so keep the later of the two. */
function laterOf(known: Peer | undefined, heardAt: number): number {
  return Math.max(known?.heardAt ?? heardAt, heardAt);
}

/**
 * Records a non-heartbeat message from a known peer. It acknowledges nothing, but shows that the sender is alive, so the sender
 * still limits our lease and is not declared lost.
 */
export function recordArrival({ s }: Draft, message: WlbsMessage, readAt: number): void {
  const peer = s.others.peers.get(memberKey(message));
  if (!peer) return;
  // A reordered message may have been sent long ago.
  const heardAt = message.seq > peer.arrivals.lastSeq ? laterOf(peer, readAt) : peer.heardAt;
  const arrivals = nextArrival(peer.arrivals, message.seq, null);
  s.others.peers.set(memberKey(message), { ...peer, heardAt, arrivals });
}

/**
 * Records a heartbeat that was read at `readAt`, which may be before this step. Returns false for a duplicate or reordered
 * heartbeat.
 */
export function recordHeartbeat(draft: Draft, beat: Heartbeat, readAt: number): boolean {
  const { s, now } = draft;
  const { others } = s;
  const key = memberKey(beat);
  const known = others.peers.get(key);
  if (known && beat.seq <= known.beat.seq) return false;
  if (!known || hasNewInformation(known.beat, beat)) draft.needsReevaluation = true;
  recordChange(s, known?.beat, beat);
  const heardAt = laterOf(known, readAt);
  // After a stall or a clock jump, we cannot know how much of the sender's lease is left.
  const leaseFrom = s.clock.awakeSince === now ? now : heardAt;
  if (known && isBack(s, known, heardAt)) draft.urgent = true;
  const interval = known ? { sinceMs: heardAt - known.heardAt, periodMs: timing(s).periodMs } : null;
  const isAcknowledged = acknowledges(s, beat, now);
  const departed = others.departed.get(key);
  // We are about to follow or leave this peer, but until then our acknowledgments keep renewing its lease.
  if (isAcknowledged && departed && beat.view)
    others.departed.set(key, { ...departed, until: now + timing(s).detectMs });
  others.peers.set(key, {
    beat,
    heardAt,
    ackedSendAt: ackedSendAt(s, beat) ?? known?.ackedSendAt ?? null,
    claimedAt: claimedAt(known, beat, leaseFrom),
    acknowledgedAt: isAcknowledged ? leaseFrom : (known?.acknowledgedAt ?? Number.NEGATIVE_INFINITY),
    arrivals: known ? nextArrival(known.arrivals, beat.seq, interval) : firstArrival(beat.seq),
  });
  if (beat.mac !== null && others.macs.get(beat.hostId) !== beat.mac)
    others.macs = new Map(others.macs).set(beat.hostId, beat.mac);
  if (beat.mac !== null && s.seen.claims.some(({ mac }) => mac === beat.mac))
    s.seen.claimantsHeardAt = new Map(s.seen.claimantsHeardAt).set(beat.mac, heardAt);
  if (beat.view) {
    s.standing.maxCounter = Math.max(s.standing.maxCounter, beat.view.epoch.counter);
    others.establishedAt = heardAt;
  }
  return true;
}

/**
 * Whether this peer is back after a missed heartbeat. Its lease depends on our acknowledgments, so it gets one immediately. This is
 * limited to three heartbeats per period, since more would make things worse on overloaded machines, where all are late.
 */
function isBack(s: WlbsState, known: Peer, heardAt: number): boolean {
  const { periodMs } = timing(s);
  const isBusy = heardAt - (s.beats.sent.at(-3)?.at ?? Number.NEGATIVE_INFINITY) < periodMs;
  return !isBusy && heardAt - known.heardAt >= 1.3 * periodMs;
}

function ackedSendAt(s: WlbsState, beat: Heartbeat): number | null {
  const ack = beat.acks.find((heard) => isSelf(s, heard));
  // It is usually one of the last two.
  return (ack && s.beats.sent.findLast(({ seq }) => seq === ack.seq)?.at) ?? null;
}

/** How long an epoch conflict is reported. */
const CONFLICT_MS = 60_000;
/** A host that fails to follow again within this time is excluded for longer. */
const EXCLUSION_MEMORY_MS = 300_000;

/** Forgets hosts that have been silent for so long that nothing can still depend on them. */
export function forgetSilent(draft: Draft): void {
  const { s, now } = draft;
  const { others, journal } = s;
  const keepMs = 4 * timing(s).detectMs;
  for (const [key, peer] of others.peers) if (now - peer.heardAt > keepMs) others.peers.delete(key);
  if (journal.clashes.some(({ at }) => at <= now - CONFLICT_MS)) {
    journal.clashes = journal.clashes.filter(({ at }) => at > now - CONFLICT_MS);
  }
  for (const [key, departed] of others.departed) if (departed.until <= now) others.departed.delete(key);
  for (const [key, shun] of others.shunned)
    if (shun.until + EXCLUSION_MEMORY_MS <= now) others.shunned.delete(key);
}
