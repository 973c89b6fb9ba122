/**
 * The coordinator's logic: decide the membership, and propose the next epoch when something has changed. Every host runs this code,
 * but only the current coordinator acts.
 */

import { type Candidate, candidates, duplicateOf, excludeMembers } from "../membership/candidates.ts";
import { epochText, isNewer } from "../membership/epoch.ts";
import { electorateOf, isVoter, mayContinue, mayFormWith, missingVoters } from "../membership/majority.ts";
import { isReady } from "../membership/own-heartbeat.ts";
import { livePeers } from "../membership/peer-tracking.ts";
import { missing, reached } from "../membership/phases.ts";
import { awaitsFirstPacket } from "../membership/reception.ts";
import { rulesDiffer } from "../policy.ts";
import type { StoredPolicy } from "../state/identity.ts";
import type { EpochView, Heartbeat } from "../state/messages.ts";
import type { Peer } from "../state/peers.ts";
import {
  type Draft,
  includes,
  log,
  memberKey,
  nodeOf,
  policyFor,
  self,
  timing,
  type WlbsState,
} from "../state/state.ts";
import { isBalanced, nextDistribution } from "../table/distribution.ts";
import { preferredHosts } from "../table/shares.ts";
import type { ConvergenceCause } from "../types.ts";
import { hostsToDeferTo, isGoingDeaf } from "./deafness.ts";
import { adoptEpoch, leaveEpoch } from "./follower.ts";
import { causeText } from "./history.ts";

/** Whether the sender is a member of our epoch that has entered it, or will once it learns of it. */
function isInOurEpoch(s: WlbsState, view: EpochView, beat: Heartbeat): boolean {
  if (!beat.view || !includes(view.members, beat)) return false;
  return includes(beat.view.members, self(s)) || isNewer(view.epoch, beat.view.epoch);
}

/** The coordinator is the proposer while its epoch is unfinished, and otherwise the lowest live member (the default host). */
export function coordinatorId(s: WlbsState, now: number): number | null {
  const { view } = s.standing;
  if (!view) return null;
  const ids = livePeers(s, now).filter(({ beat }) => isInOurEpoch(s, view, beat));
  const live = [self(s).hostId, ...ids.map(({ beat }) => beat.hostId)];
  const { coordinator } = view.epoch;
  if (view.order !== "stable" && live.includes(coordinator) && !isStranded(s, view, now)) return coordinator;
  return Math.min(...live);
}

/** Whether our epoch's proposer has moved to a newer epoch that no host will finish. If so, we are waiting for each other. */
function isStranded(s: WlbsState, view: EpochView, now: number): boolean {
  const live = livePeers(s, now);
  const proposer = live.find(({ beat }) => beat.hostId === view.epoch.coordinator);
  return proposer !== undefined && isOrphaned(live, view, proposer.beat);
}

/** Whether the sender is one of our members, but is in a newer epoch whose proposer has failed or left it. */
function isOrphaned(live: readonly Peer[], view: EpochView, sender: Heartbeat): boolean {
  const theirs = sender.view;
  if (!theirs || !includes(view.members, sender) || !isNewer(theirs.epoch, view.epoch)) return false;
  return !live.some(({ beat }) => beat.hostId === theirs.epoch.coordinator && beat.view !== null);
}

interface Proposal {
  members: Candidate[];
  held: StoredPolicy;
}

interface Reason {
  cause: ConvergenceCause;
  /** A host ID, or 0 if no particular host caused it. */
  initiator: number;
}

/** Whether another host proposed `view` so long ago that members which have not entered it can be dropped. */
function isOverdueProposal(s: WlbsState, view: EpochView, now: number): boolean {
  return view.epoch.coordinator !== s.identity.me?.hostId && now - s.standing.viewSince > timing(s).refusedMs;
}

/** During a redistribution, only losses count. New hosts and new policies wait until the epoch is stable. */
function desiredProposal(s: WlbsState, view: EpochView, now: number): Proposal | null {
  const all = candidates(s, now);
  const current = policyFor(s, view.policyDigest);
  if (!current) return null;
  if (view.order !== "stable") {
    // Admit a new host only if its vote is needed for a majority.
    const isOld = isOverdueProposal(s, view, now);
    const stays = (c: Candidate) => (c.isMember ? !isOld || reached(s, c, "received") : isVoter(s, c));
    return { members: all.filter(stays), held: current };
  }
  const { newest } = s.policies;
  const allHaveIt = all.filter((c) => c.isMember).every((c) => c.policyDigest === newest?.digest);
  const held = newest && allHaveIt ? newest : current;
  // A new host cannot follow the epoch unless it has the epoch's policy.
  return { members: all.filter((c) => c.isMember || c.policyDigest === held.digest), held };
}

function defaultHostOf({ standing }: WlbsState, members: readonly Candidate[]): number {
  const open = members.filter(({ draining }) => !draining);
  return preferredHosts(open, (hostId) => hostId === standing.view?.defaultHost)[0]?.hostId ?? 0;
}

/** A member that entered the epoch and then reset owns nothing, and needs a new epoch to get its share back. */
function hasReset(s: WlbsState, member: Candidate): boolean {
  return member.beat !== null && member.beat.view === null && s.others.arrived.has(memberKey(member));
}

/** Whether a member is in a newer epoch whose proposer is gone, so that no other host will finish it. */
function hasOrphanedMember(s: WlbsState, view: EpochView, now: number): boolean {
  const live = livePeers(s, now);
  return live.some(({ beat }) => isOrphaned(live, view, beat));
}

/** The reason for a new epoch if a member is gone or has lost its buckets. */
function shrinkReason(s: WlbsState, view: EpochView, want: Proposal): Reason | null {
  const lost = view.members.find((member) => !includes(want.members, member));
  if (lost) {
    const left = s.others.peers.get(memberKey(lost))?.beat.stage === "leaving";
    return { cause: left ? "member-left" : "member-lost", initiator: lost.hostId };
  }
  const again = want.members.find((member) => hasReset(s, member));
  return again ? { cause: "new-member", initiator: again.hostId } : null;
}

/** The reason for a new epoch if a host joins, or if the policy, the default host or the shares change. */
function changeReason(s: WlbsState, view: EpochView, want: Proposal): Reason | null {
  const joined = want.members.find((member) => !member.isMember);
  if (joined) {
    const back = s.journal.clashes.some(({ node }) => node === joined.node);
    return { cause: back ? "partition-healed" : "new-member", initiator: joined.hostId };
  }
  if (want.held.digest !== view.policyDigest) {
    const before = policyFor(s, view.policyDigest);
    const rules = !before || rulesDiffer(before.policy, want.held.policy);
    return { cause: rules ? "modified-rules" : "modified-parameters", initiator: 0 };
  }
  const isSame =
    defaultHostOf(s, want.members) === view.defaultHost &&
    isBalanced(s.tables.distribution, want.members, want.held.policy);
  if (isSame) return null;
  const { cause, hostId } = s.journal.lastChange ?? { cause: "drain" as const, hostId: 0 };
  return { cause, initiator: hostId };
}

/** Why a new epoch is needed, or null. */
function newEpochReason(s: WlbsState, want: Proposal, now: number): Reason | null {
  const { view } = s.standing;
  if (!view) return null;
  const shrink = shrinkReason(s, view, want);
  if (shrink) return shrink;
  if (hasOrphanedMember(s, view, now)) return { cause: "unknown", initiator: 0 };
  if (view.order === "stable") return changeReason(s, view, want);
  if (view.epoch.coordinator === s.identity.me?.hostId) return null;
  return { cause: "member-lost", initiator: view.epoch.coordinator };
}

function propose(draft: Draft, want: Proposal, { cause, initiator }: Reason): void {
  const { s } = draft;
  const { standing } = s;
  const base =
    standing.view && standing.view.order !== "release" ? s.tables.distribution : s.tables.committed;
  const distribution = nextDistribution(base, want.members, want.held.policy);
  const members = want.members.map(({ hostId, incarnation }) => ({ hostId, incarnation }));
  const view: EpochView = {
    epoch: {
      counter: Math.max(standing.maxCounter, standing.view?.epoch.counter ?? 0) + 1,
      coordinator: self(s).hostId,
    },
    members,
    defaultHost: defaultHostOf(s, want.members),
    tableDigest: distribution.digest,
    policyDigest: want.held.digest,
    order: "release",
    cause,
    initiator,
    electorate: cause === "cluster-formed" ? null : electorateOf(s, members),
  };
  const names = want.members.map((member) => member.node).join(", ");
  const why = causeText(s, cause, initiator);
  log(draft, "info", `proposing epoch ${epochText(view.epoch)} with ${names}: ${why}`);
  adoptEpoch(draft, view, distribution);
}

/** Excludes members from the next epoch if they have failed to follow this one for too long. */
function excludeStuckMembers(draft: Draft, view: EpochView): void {
  const { s, now } = draft;
  const { refusedMs, stuckMs } = timing(s);
  if (view.order === "stable" || now - s.standing.viewSince <= refusedMs) return;
  const isStuck = now - s.standing.viewSince > stuckMs;
  const all = missing(s, !isStuck ? "received" : view.order === "release" ? "released" : "applied");
  const late = all.filter((member) => member.hostId !== s.identity.me?.hostId);
  if (late.length > 0 && !isStuck && proposeWithNewcomers(draft, view)) return;
  excludeMembers(draft, late);
  for (const member of late)
    log(draft, "warn", `${nodeOf(s, member.hostId)} did not follow the new epoch; continuing without it`);
}

/** Partition policy `majority`: a member may refuse the epoch because a voter is missing. That voter may be waiting to join. */
function proposeWithNewcomers(draft: Draft, view: EpochView): boolean {
  const { s, now } = draft;
  const held = policyFor(s, view.policyDigest);
  if (held?.policy.partition !== "majority") return false;
  const members = candidates(s, now);
  const newcomer = members.find(({ isMember }) => !isMember);
  if (!newcomer || !mayContinue(s, members)) return false;
  propose(draft, { members, held }, { cause: "new-member", initiator: newcomer.hostId });
  return true;
}

/** After a link comes up, the switch port and ARP can each hold back heartbeats for a second. */
const linkSettleMs = 2_000;

/** Whether the link has just returned, so that a host that is not heard yet may well be serving. */
function isLinkSettling(s: WlbsState, now: number): boolean {
  const since = s.seen.link?.since;
  if (since === undefined || since <= s.standing.stageSince) return false;
  const others = (s.policies.newest?.policy.hosts.length ?? 1) - 1;
  return now - since < linkSettleMs + timing(s).detectMs && livePeers(s, now).length < others;
}

/** A host that hears no established cluster for a full detection time forms one with the other hosts that are joining. */
function mayForm(s: WlbsState, now: number): boolean {
  const { detectMs, periodMs } = timing(s);
  const listened = now - s.standing.stageSince;
  if (listened < detectMs || !isReady(s) || s.seen.link?.up === false || duplicateOf(s, now, self(s)))
    return false;
  if (hostsToDeferTo(s, now).length > 0 || isLinkSettling(s, now) || awaitsFirstPacket(s, now)) return false;
  // Wait two more periods: the old cluster's last host may have renewed its lease after the last heartbeat that we received.
  if (s.others.establishedAt !== null && now - s.others.establishedAt < detectMs + 2 * periodMs) return false;
  const lower = livePeers(s, now).some(
    ({ beat }) => beat.stage === "joining" && beat.hostId < self(s).hostId,
  );
  return !lower || listened > 3 * detectMs;
}

function form(draft: Draft, held: StoredPolicy): void {
  const { s, now } = draft;
  const members = candidates(s, now);
  if (!mayFormWith(s, held.policy, members)) {
    const absent = held.policy.hosts.filter(({ hostId }) => !members.some((m) => m.hostId === hostId));
    s.votes.majorityMissing = absent.map(({ node }) => node);
    return;
  }
  // A host that is already serving will object or give way within one period of receiving this proposal.
  s.standing.quietUntil = now + timing(s).periodMs;
  propose(draft, { members, held }, { cause: "cluster-formed", initiator: self(s).hostId });
}

/** Forms the cluster or proposes a new epoch, if this host is the coordinator. */
export function coordinate(draft: Draft): void {
  const { s, now } = draft;
  const { standing } = s;
  if (standing.stage === "joining" && s.policies.newest && mayForm(s, now)) form(draft, s.policies.newest);
  if (standing.stage !== "member" || !standing.view || coordinatorId(s, now) !== s.identity.me?.hostId)
    return;
  if (isGoingDeaf(s, now)) return;
  const want = desiredProposal(s, standing.view, now);
  const why = want && newEpochReason(s, want, now);
  if (!want || !why) {
    standing.stalledSince = null;
    return excludeStuckMembers(draft, standing.view);
  }
  if (mayContinue(s, want.members)) propose(draft, want, why);
  else stall(draft, standing.view, want);
}

/** Whether the proposer of our unfinished epoch has abandoned it because it could not continue. */
function isAbandoned(s: WlbsState, { order, epoch }: EpochView, now: number): boolean {
  if (order === "stable" || epoch.coordinator === s.identity.me?.hostId) return false;
  return livePeers(s, now).some(({ beat }) => beat.hostId === epoch.coordinator && beat.stage === "joining");
}

/**
 * Partition policy `majority`: the remaining hosts are not a majority. They may have to form a new cluster, which is possible only
 * after all of them have given up. So once one host has timed out, the others give up without waiting again.
 */
function stall(draft: Draft, view: EpochView, want: Proposal): void {
  const { s, now } = draft;
  s.standing.stalledSince ??= now;
  if (now - s.standing.stalledSince < timing(s).detectMs && !isAbandoned(s, view, now)) return;
  const names = missingVoters(s, want.members);
  leaveEpoch(draft, `there is no majority without ${names.join(", ")}`);
  s.votes.majorityMissing = names;
}
