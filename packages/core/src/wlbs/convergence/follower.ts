/**
 * Each member's side of a redistribution: adopt a proposed epoch, release buckets, then take the new ones. Also leaves an epoch that
 * must give way to another, or that has lost its majority.
 */

import { epochText, isNewer, mustGiveWay, sameEpoch, sameView } from "../membership/epoch.ts";
import {
  enterElectorate,
  mayContinue,
  mayFollow,
  missingVoters,
  recordApplied,
  recordStable,
  removeVoter,
  votesFreeAt,
} from "../membership/majority.ts";
import { emitHeartbeat } from "../membership/own-heartbeat.ts";
import { hasReleased, livePeers } from "../membership/peer-tracking.ts";
import { missing } from "../membership/phases.ts";
import { announce, lacksExceptions } from "../plane/announce.ts";
import { install, release, sameMapping, take, usePolicy } from "../plane/plane.ts";
import { updateResets } from "../plane/resets.ts";
import { beginHandover, forgetSessions } from "../plane/sessions.ts";
import { awaitClients, updateForeignClients } from "../plane/sticky.ts";
import { isServing, isSettled } from "../state/kernel.ts";
import { hasConverged } from "../state/membership.ts";
import type { EpochStep, EpochView, Heartbeat, MemberId } from "../state/messages.ts";
import {
  type Draft,
  includes,
  log,
  memberKey,
  policyFor,
  self,
  timing,
  type WlbsState,
} from "../state/state.ts";
import { type Distribution, NO_DISTRIBUTION } from "../table/distribution.ts";
import { collectedDistribution } from "./collect-tables.ts";
import { closeRecord, recordEpoch } from "./history.ts";

const EPOCH_STEPS: readonly EpochStep[] = ["release", "commit", "stable"];

/**
 * Records when the leases of departing members expire, since they may serve until then. Members that stay are asked to release as
 * usual.
 */
function recordDeparted(draft: Draft, stay: readonly MemberId[]): void {
  const { s, now } = draft;
  const { others } = s;
  for (const member of stay) others.departed.delete(memberKey(member));
  const gone = (s.standing.view?.members ?? []).filter((m) => !includes(stay, m) && !includes([self(s)], m));
  for (const member of gone) {
    const peer = others.peers.get(memberKey(member));
    if (!peer || (peer.beat.stage === "leaving" && peer.beat.clear)) continue;
    const until = peer.acknowledgedAt + timing(s).detectMs;
    const { node } = peer.beat;
    if (until > now) others.departed.set(memberKey(member), { ...member, node, until, wasMember: true });
  }
}

/**
 * Hosts that serve in a different epoch than `view` will give way, but they may not know that yet, or their kernels may lag behind.
 * Their leases do not depend on our acknowledgments, so we wait until they report a release or their leases must have expired.
 */
function recordRivals(draft: Draft, view: EpochView): void {
  const { s, now } = draft;
  for (const { beat, claimedAt } of livePeers(s, now)) {
    if (includes(view.members, beat) || (beat.view && sameEpoch(beat.view.epoch, view.epoch))) continue;
    const { detectMs } = timing(s);
    // Within one detection time it hears us or considers us lost, and its last lease expires within another.
    const until = beat.view ? now + 2 * detectMs : claimedAt + detectMs;
    const wasMember = s.others.departed.get(memberKey(beat))?.wasMember ?? false;
    // A former member's lease depends on our last acknowledgment until it has its own epoch.
    const isElsewhere = beat.view !== null && !includes(beat.view.members, self(s));
    if (until <= now || (wasMember && !isElsewhere)) continue;
    const { hostId, incarnation, node } = beat;
    s.others.departed.set(memberKey(beat), { hostId, incarnation, node, until, wasMember });
  }
}

/** Enters the epoch `view`. From now on, this host owns only the buckets that it has in both the old and the new distribution. */
export function adoptEpoch(draft: Draft, view: EpochView, distribution: Distribution): void {
  const { s } = draft;
  const held = policyFor(s, view.policyDigest);
  if (!held) return;
  recordDeparted(draft, view.members);
  recordRivals(draft, view);
  const keeps = sameMapping(s.policies.active, held);
  if (!s.policies.active) usePolicy(draft, held);
  enterElectorate(s, view, held.policy);
  const isNewcomer = s.standing.view === null;
  const hasLapsed = s.kernel.leaseUntil <= draft.now;
  enter(draft, view, distribution);
  const isDefault = view.defaultHost === self(s).hostId;
  // If the lease has expired, hosts outside this epoch may have taken our buckets without our knowledge.
  const kept = hasLapsed ? { distribution: NO_DISTRIBUTION, isDefault: false } : { distribution, isDefault };
  const marks = s.kernel.slots;
  release(draft, keeps ? { ...kept, policy: held.policy } : null);
  if (keeps && !hasLapsed && held.slots === s.policies.active?.slots) beginHandover(draft, marks);
  else forgetSessions(s);
  awaitClients(draft, isNewcomer);
  install(draft);
  draft.urgent = true;
}

function enter(draft: Draft, view: EpochView, distribution: Distribution): void {
  const { s, now } = draft;
  const { standing, tables } = s;
  if (standing.view === null || standing.view.order === "stable") s.journal.convergenceCount += 1;
  if (standing.view === null) tables.committed = distribution;
  else if (standing.view.order !== "release") tables.committed = tables.distribution;
  if (standing.stage !== "member") standing.stageSince = now;
  standing.stage = "member";
  standing.view = { ...view, order: "release" };
  standing.viewSince = now;
  tables.distribution = distribution;
  standing.phase = "received";
  standing.takingSince = null;
  tables.incoming = [];
  tables.sending = null;
  s.others.arrived = new Set();
  s.votes.majorityMissing = null;
  standing.stalledSince = null;
  standing.maxCounter = Math.max(standing.maxCounter, view.epoch.counter);
  recordEpoch(draft, view);
}

/**
 * A joining host may hear both sides of a partitioned cluster. It must join the side that would win when they meet, or it would
 * serve the same buckets as hosts that it can hear.
 */
function wouldLose(draft: Draft, view: EpochView): boolean {
  return livePeers(draft.s, draft.now).some(({ beat }) => {
    if (!beat.view || sameEpoch(beat.view.epoch, view.epoch) || includes(view.members, beat)) return false;
    return !includes(beat.view.members, self(draft.s)) && mustGiveWay(view, beat.view);
  });
}

/**
 * If we hear two sides that cannot hear each other and have given way to one, do not return to the other immediately. Otherwise
 * this host would keep switching between them.
 */
function isHoldingOff(s: WlbsState, now: number, view: EpochView): boolean {
  const { gaveWay } = s.standing;
  return gaveWay !== null && now < gaveWay.until && !includes(view.members, gaveWay.to);
}

/** Enters a peer's newer epoch once we have its distribution. */
export function followNewest(draft: Draft): void {
  const { s } = draft;
  const { standing } = s;
  if (s.tables.incoming.length === 0 || (standing.stage !== "joining" && standing.stage !== "member")) return;
  for (const { beat } of s.others.peers.values()) {
    if (!beat.view || !includes(beat.view.members, self(s))) continue;
    if (standing.view && !isNewer(beat.view.epoch, standing.view.epoch)) continue;
    if ((standing.stage === "joining" && wouldLose(draft, beat.view)) || !mayFollow(s, beat.view)) continue;
    if (isHoldingOff(s, draft.now, beat.view)) continue;
    const distribution = collectedDistribution(s, beat.view);
    if (distribution) return adoptEpoch(draft, beat.view, distribution);
  }
}

/** Within an epoch the step only advances, and only after all members agree, so any member's report of it can be trusted. */
export function applyEpochStep(draft: Draft, beat: Heartbeat): void {
  const { s } = draft;
  const { standing } = s;
  if (!standing.view || !beat.view || !sameView(standing.view, beat.view)) return;
  s.others.arrived.add(memberKey(beat));
  if (EPOCH_STEPS.indexOf(beat.view.order) > EPOCH_STEPS.indexOf(standing.view.order)) {
    standing.view = { ...standing.view, order: beat.view.order };
  }
}

/** Stops waiting for a host that reports owning nothing, and drops the vote of a host that is leaving or has failed. */
export function handleLeave(draft: Draft, beat: Heartbeat): void {
  if (beat.stage === "leaving" || beat.stage === "failed") removeVoter(draft, beat);
  if (hasReleased(beat)) draft.s.others.departed.delete(memberKey(beat));
}

/** Advances the epoch once all members report the phase, without waiting for the coordinator to confirm it. */
function advanceEpochStep(draft: Draft): void {
  const { s } = draft;
  const { standing } = s;
  const before = standing.view?.order;
  if (standing.view?.order === "release" && missing(s, "released").length === 0) {
    standing.view = { ...standing.view, order: "commit" };
  }
  if (standing.view?.order === "commit" && missing(s, "applied").length === 0) {
    standing.view = { ...standing.view, order: "stable" };
  }
  if (standing.view?.order !== before) draft.urgent = true;
}

function mayRelease(draft: Draft): boolean {
  const { s, now } = draft;
  const leasesOver = [...s.others.departed.values()].every((departed) => departed.until <= now);
  const clientsAnnounced = s.clients.stickyWaitUntil === null || s.clients.stickyWaitUntil <= now;
  const isCounted = s.clients.handover === null || s.clients.handover.until <= now;
  return (
    isSettled(s) &&
    leasesOver &&
    clientsAnnounced &&
    isCounted &&
    now >= s.standing.quietUntil &&
    now >= votesFreeAt(s)
  );
}

/** Advances from releasing to taking buckets, as far as the kernel, the departed hosts' leases and the other members allow. */
export function progress(draft: Draft): void {
  const { s } = draft;
  const { standing } = s;
  if (!standing.view) return;
  if (standing.phase === "received" && mayRelease(draft)) {
    standing.phase = "released";
    s.clients.stickyWaitUntil = null;
    s.clients.handover = null;
    // Send the exceptions before reporting the release, so that the new owners have them when they take the buckets.
    announce(draft, true);
    draft.urgent = true;
  }
  advanceEpochStep(draft);
  if (standing.phase === "released" && standing.view.order !== "release") takeOver(draft, standing.view);
  advanceEpochStep(draft);
  if (hasConverged(standing) && s.journal.history[0]?.endedAt === null) {
    recordStable(s, standing.view);
    closeRecord(draft);
  }
}

function takeOver(draft: Draft, view: EpochView): void {
  const { s } = draft;
  const { standing } = s;
  const held = policyFor(s, view.policyDigest);
  if (!held) return;
  // Wait for the other hosts' exceptions so that their clients stay with them. The wait is bounded, since a sender may die.
  standing.takingSince ??= draft.now;
  if (lacksExceptions(s) && draft.now < standing.takingSince + 2 * timing(s).detectMs) return;
  usePolicy(draft, held);
  const isTaking = s.kernel.taken !== s.tables.distribution;
  if (isTaking) updateForeignClients(draft, true);
  take(draft, s.tables.distribution, view.defaultHost === self(s).hostId);
  if (isTaking) updateResets(draft);
  install(draft);
  if (!isSettled(s)) return;
  standing.phase = "applied";
  recordApplied(s, view);
  draft.urgent = true;
}

/** Leaves the current epoch immediately: releases all buckets, keeps open connections, and asks to rejoin. */
export function leaveEpoch(draft: Draft, why: string): void {
  const { s, now } = draft;
  const { standing, tables } = s;
  log(draft, "warn", `releasing all buckets: ${why}`);
  recordDeparted(draft, []);
  standing.stage = "joining";
  standing.stageSince = now;
  standing.isReturning = true;
  if (standing.view && standing.view.order !== "release") tables.committed = tables.distribution;
  standing.view = null;
  standing.phase = null;
  tables.incoming = [];
  tables.sending = null;
  s.clients.stickyWaitUntil = null;
  forgetSessions(s);
  // The lease must not be revived before the kernel confirms that it owns nothing.
  s.kernel.leaseUntil = 0;
  release(draft, null);
  install(draft);
  draft.urgent = true;
}

/** Partition policy `majority`: a host that is cut off from the majority releases all buckets. */
export function enforceMajority(draft: Draft): void {
  const { s, now } = draft;
  const { view } = s.standing;
  if (s.standing.stage !== "member" || !view) return;
  const me = self(s);
  // A peer in an epoch that excludes us does not count, unless it just has not learned of our newer epoch yet.
  const elsewhere = (beat: Heartbeat) =>
    beat.view !== null && !includes(beat.view.members, me) && !isNewer(view.epoch, beat.view.epoch);
  const present = livePeers(s, now).filter(({ beat }) => !elsewhere(beat));
  const voters = [me, ...present.map(({ beat }) => beat)];
  if (mayContinue(s, voters)) return;
  const names = missingVoters(s, voters);
  leaveEpoch(draft, `there is no majority without ${names.join(", ")}`);
  s.votes.majorityMissing = names;
}

/**
 * Whether this host still takes new clients although the sender has taken over its buckets. A host that was dropped for a stall or a
 * broken link also meets an epoch without it, but its lease has expired by the time of the takeover.
 */
function areBothServing({ s, now }: Draft, beat: Heartbeat): boolean {
  return isServing(s, now) && beat.phase === "applied" && !beat.draining;
}

function recordConflict(draft: Draft, mine: EpochView, beat: Heartbeat): void {
  const { now } = draft;
  const { journal } = draft.s;
  if (!beat.view) return;
  const sideOf = (view: EpochView) => ({
    epoch: epochText(view.epoch),
    members: view.members.map(({ hostId }) => hostId),
  });
  const bothServed = areBothServing(draft, beat);
  const clash = { node: beat.node, theirs: sideOf(beat.view), mine: sideOf(mine), bothServed, at: now };
  const isNew = !journal.clashes.some(({ node }) => node === beat.node);
  const others = journal.clashes.filter((old) => old.node !== beat.node || old.bothServed !== bothServed);
  journal.clashes = [...others, clash];
  // Send a heartbeat before giving way, or the other side would never learn that there was a split.
  if (isNew) emitHeartbeat(draft);
}

/** Handles a heartbeat from an epoch that excludes us. Either the sender is behind, or one of the two sides must give way. */
export function handleForeignEpoch(draft: Draft, beat: Heartbeat): void {
  const { s } = draft;
  const { standing } = s;
  if (!standing.view || !beat.view || includes(beat.view.members, self(s))) return;
  const lagging = isNewer(standing.view.epoch, beat.view.epoch) && includes(standing.view.members, beat);
  if (lagging) return;
  recordConflict(draft, standing.view, beat);
  if (!mustGiveWay(standing.view, beat.view)) return;
  const { hostId, incarnation } = beat;
  standing.gaveWay = { to: { hostId, incarnation }, until: draft.now + 2 * timing(s).detectMs };
  leaveEpoch(
    draft,
    `${beat.node} is serving in epoch ${epochText(beat.view.epoch)} without this host, which is in epoch ${epochText(standing.view.epoch)}`,
  );
}
