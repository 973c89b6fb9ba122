/**
 * Decides which hosts belong in the cluster. The reasons for excluding a host are shown to the admin, so each one names the host
 * and what is wrong with it.
 */
import { backoffMs } from "../../fleet/index.ts";
import type { Heartbeat, MemberId } from "../state/messages.ts";
import type { Peer } from "../state/peers.ts";
import { behindHosts } from "../state/records.ts";
import { type Draft, includes, memberKey, self, timing, type WlbsState } from "../state/state.ts";
import type { MemberState } from "../table/shares.ts";
import { isNewer } from "./epoch.ts";
import { isWaiting } from "./failback.ts";
import { hears, hearsUs, livePeers } from "./peer-tracking.ts";
import { flagsOf, ownFlags } from "./rule-flags.ts";

export interface Candidate extends MemberId, MemberState {
  node: string;
  policyDigest: string;
  isMember: boolean;
  /** Null for this host itself. */
  beat: Heartbeat | null;
}

/** Describes how the sender's policy differs from ours. */
export function policyDifference(s: WlbsState, beat: Heartbeat): string {
  const ours = s.policies.newest;
  const rules = ours?.policy.rules.length;
  if (ours && rules !== beat.ruleCount) {
    return `${beat.node} has ${beat.ruleCount} port rules and ${s.identity.node} has ${rules}`;
  }
  return `${beat.node} has policy ${beat.policyDigest.slice(0, 8)} and ${s.identity.node} has ${ours?.digest.slice(0, 8)}`;
}

/** The heartbeat of another live incarnation with the same host ID, or null. */
export function duplicateOf(s: WlbsState, now: number, member: MemberId): Heartbeat | null {
  const others = livePeers(s, now).filter(
    ({ beat }) => beat.hostId === member.hostId && beat.incarnation !== member.incarnation,
  );
  return others.find(({ beat }) => beat.stage !== "leaving")?.beat ?? null;
}

/** The reason that a member must be removed, or null if it may stay. */
function whyNotStay(s: WlbsState, peer: Peer, now: number): string | null {
  const { standing } = s;
  const { beat } = peer;
  if (beat.stage === "leaving") return `${beat.node} is leaving`;
  if (!beat.linkUp && beat.view === null) return `${beat.node} has no usable link on its cluster interface`;
  if (beat.stage === "failed") return `the kernel on ${beat.node} rejected its data plane`;
  if ((s.others.shunned.get(memberKey(beat))?.until ?? 0) > now)
    return `${beat.node} did not complete the last redistribution`;
  if (beat.view && !includes(beat.view.members, self(s))) {
    const lagging =
      standing.view && isNewer(standing.view.epoch, beat.view.epoch) && includes(standing.view.members, beat);
    if (!lagging) return `${beat.node} still belongs to another part of the cluster`;
  }
  return null;
}

/** The reason that a new host cannot join, or null if it can. */
function whyNotJoin(s: WlbsState, peer: Peer, now: number): string | null {
  const { beat } = peer;
  const row = s.policies.newest?.policy.hosts.find((host) => host.hostId === beat.hostId);
  const current = s.standing.view?.policyDigest ?? s.policies.newest?.digest;
  const duplicate = duplicateOf(s, now, beat);
  if (beat.hostId === s.identity.me?.hostId)
    return `host ID ${beat.hostId} of ${beat.node} is also used by ${s.identity.node}`;
  if (duplicate) return `host ID ${beat.hostId} is used by both ${beat.node} and ${duplicate.node}`;
  if (beat.policyDigest !== current) return `${policyDifference(s, beat)}; apply the same plan to all hosts`;
  if (row?.node !== beat.node) return `the policy does not list ${beat.node} as host ${beat.hostId}`;
  const whyNot = whyNotStay(s, peer, now);
  return whyNot ?? (beat.ready ? null : `${beat.node} is preparing its data plane`);
}

/** The reason that a peer cannot be a member, or null if it can. */
function exclusionReason(s: WlbsState, peer: Peer, now: number): string | null {
  const isMember = s.standing.view !== null && includes(s.standing.view.members, peer.beat);
  return isMember ? whyNotStay(s, peer, now) : whyNotJoin(s, peer, now);
}

function selfCandidate(s: WlbsState): Candidate {
  const digest = s.policies.newest?.digest ?? "";
  const draining = s.intent.run === "draining";
  return {
    ...self(s),
    ...ownFlags(s),
    node: s.identity.node,
    draining,
    waiting: isWaiting(s),
    hasBadLink: s.seen.reception === "lossy",
    policyDigest: digest,
    isMember: s.standing.view !== null,
    beat: null,
  };
}

/** The hosts that a candidate hears, indexed by host ID, because a full cluster needs about 1,000 pairwise lookups. */
interface Reachability {
  candidate: Candidate;
  /** The incarnation that its heartbeat acknowledges for each host ID. If two hosts share an ID, the last one wins. */
  heard: readonly (number | undefined)[];
  hearsUs: boolean;
  /** The host has been silent for so long that it is probably failing. */
  isSilent: boolean;
}

function isSilent(s: WlbsState, { hostId, incarnation }: MemberId, now: number): boolean {
  const peer = s.others.peers.get(memberKey({ hostId, incarnation }));
  return peer !== undefined && now - Math.max(peer.heardAt, s.clock.awakeSince) >= timing(s).silenceMs;
}

function reachabilityOf(s: WlbsState, candidate: Candidate, now: number): Reachability {
  const { beat } = candidate;
  const heard: (number | undefined)[] = [];
  for (const ack of beat?.acks ?? []) heard[ack.hostId] = ack.incarnation;
  const ofUs = beat !== null && hearsUs(s, beat);
  return { candidate, heard, hearsUs: ofUs, isSilent: isSilent(s, candidate, now) };
}

/** This host hears every candidate by definition. */
function isHeardBy(a: Reachability, { candidate: b }: Reachability): boolean {
  const { beat } = a.candidate;
  if (!beat) return true;
  if (!b.beat) return a.hearsUs;
  return a.heard[b.hostId] === b.incarnation || hears(beat, b);
}

/**
 * All members must hear each other, or they could neither trust their leases nor see a handover. Repeatedly drops the host with the
 * most broken links. Ties go against a silent host (others may have noticed its failure slightly earlier), then against a new host,
 * then against the higher ID.
 */
function fullMesh(all: readonly Reachability[]): readonly Reachability[] {
  const mutual = (a: Reachability, b: Reachability): boolean => isHeardBy(a, b) && isHeardBy(b, a);
  const ranked = all
    .filter(({ candidate }) => candidate.beat !== null)
    .map((a) => ({ a, broken: all.filter((b) => a !== b && !mutual(a, b)).length }))
    .sort(
      (x, y) =>
        y.broken - x.broken ||
        Number(y.a.isSilent) - Number(x.a.isSilent) ||
        Number(x.a.candidate.isMember) - Number(y.a.candidate.isMember) ||
        y.a.candidate.hostId - x.a.candidate.hostId,
    );
  const worst = ranked[0];
  if (!worst || worst.broken === 0) return all;
  return fullMesh(all.filter((ear) => ear !== worst.a));
}

/** The hosts that should be members now, including this one, sorted by host ID. */
export function candidates(s: WlbsState, now: number): Candidate[] {
  const peers = livePeers(s, now).filter((peer) => exclusionReason(s, peer, now) === null);
  const found = peers.map(({ beat }) => ({
    hostId: beat.hostId,
    incarnation: beat.incarnation,
    node: beat.node,
    ...flagsOf(s, beat),
    draining: beat.draining,
    waiting: beat.waiting === true,
    hasBadLink: !beat.linkUp,
    policyDigest: beat.policyDigest,
    isMember: s.standing.view !== null && includes(s.standing.view.members, beat),
    beat,
  }));
  const ears = [selfCandidate(s), ...found].map((candidate) => reachabilityOf(s, candidate, now));
  const behind = behindHosts(s);
  return fullMesh(ears)
    .map(({ candidate }) =>
      behind.includes(candidate.hostId) ? { ...candidate, isBehind: true } : candidate,
    )
    .sort((a, b) => a.hostId - b.hostId);
}

/** The reasons that hosts which are sending heartbeats have not been admitted, for the coordinator's status. */
export function refusedNewcomers(s: WlbsState, now: number): string[] {
  const outside = livePeers(s, now).filter(
    ({ beat }) => !(s.standing.view && includes(s.standing.view.members, beat)) && beat.stage !== "leaving",
  );
  return outside.map((peer) => exclusionReason(s, peer, now)).filter((why) => why !== null);
}

/**
 * Temporarily excludes members that kept sending heartbeats but did not follow the epoch. The first exclusion is short, since
 * packet loss may be to blame, and each later one lasts twice as long.
 */
export function excludeMembers(draft: Draft, members: readonly MemberId[]): void {
  const { others } = draft.s;
  for (const member of members) {
    const key = memberKey(member);
    const node = others.peers.get(key)?.beat.node ?? `host ${member.hostId}`;
    const times = (others.shunned.get(key)?.times ?? 0) + 1;
    const shunMs = backoffMs(times + 1, { firstMs: timing(draft.s).detectMs, maxMs: EXCLUSION_MS_MAX });
    others.shunned.set(key, { until: draft.now + shunMs, node, times });
  }
}

const EXCLUSION_MS_MAX = 30_000;
