/** Handles a stall of the agent or a jump of the clock. The state machine cannot distinguish the two. */
import { leaveEpoch } from "../convergence/follower.ts";
import { forgetHoldings } from "../plane/holders.ts";
import { type Draft, timing, type WlbsState } from "../state/state.ts";

/**
 * A peer's silence counts only while we are listening. After a short stall (on a busy machine), the peers are credited with that time.
 * After a stall longer than the detection time, the peers have declared us lost, and all our state is stale.
 */
export function handleStall(draft: Draft): void {
  const { s, now } = draft;
  const { standing, others, clock } = s;
  const slept = clock.lastStepAt === null ? 0 : now - clock.lastStepAt;
  clock.lastStepAt = now;
  if (standing.stage === "stopped" || !s.policies.newest) return;
  const { periodMs, detectMs } = timing(s);
  const lateMs = clock.dueAt === null ? 0 : now - clock.dueAt;
  const overslept = lateMs > periodMs / 4;
  // Heartbeats may be waiting in the socket, and must be read before any peer counts as silent.
  if (overslept) clock.awakeSince = now;
  // If the lease expired, other hosts may have taken our buckets and then died, and we could not know.
  const isAlone = (standing.view?.members.length ?? 1) === 1;
  if (overslept && standing.stage === "member" && !isAlone && s.kernel.leaseUntil <= now)
    return resetAfterStall(draft, slept);
  if (slept >= detectMs) return resetAfterStall(draft, slept);
  if (overslept) extendPeerLeases(s, lateMs);
  if (slept <= 1.5 * periodMs) return;
  const credit = slept - periodMs;
  // The socket is read after this step, so no previously live peer may be declared lost before then.
  const least = now - detectMs + periodMs / 2;
  for (const [key, peer] of others.peers) {
    const wasLive = now - slept - peer.heardAt < detectMs;
    const heardAt = peer.heardAt + credit;
    others.peers.set(key, { ...peer, heardAt: wasLive ? Math.max(heardAt, least) : heardAt });
  }
  if (others.establishedAt !== null) others.establishedAt += credit;
  if (standing.stage === "joining") standing.stageSince += credit;
}

function resetAfterStall(draft: Draft, sleptMs: number): void {
  const { s, now } = draft;
  const { standing, notices } = s;
  extendPeerLeases(s, sleptMs);
  if (standing.stage === "member") leaveEpoch(draft, `this host stalled for ${Math.round(sleptMs)} ms`);
  if (standing.stage === "joining") standing.stageSince = now;
  waitForServing(s, now, sleptMs);
  s.beats.freshSeq = s.beats.seq + 1;
  s.others.peers = new Map();
  notices.drains = new Map();
  notices.exceptions = new Map();
  notices.exceptionClients = new Map();
  forgetHoldings(s);
}

/**
 * A peer that was in an epoch when last heard is about to be forgotten, but may still be serving alongside the epoch that this host
 * enters next. It learns of that epoch within one detection time, and its last lease expires within another.
 */
function waitForServing(s: WlbsState, now: number, sleptMs: number): void {
  const { others } = s;
  const { detectMs } = timing(s);
  for (const [key, { beat, heardAt }] of others.peers) {
    const wasLive = now - sleptMs - heardAt < detectMs;
    if (!beat.view || !wasLive || others.departed.has(key)) continue;
    const { hostId, incarnation, node } = beat;
    others.departed.set(key, { hostId, incarnation, node, until: now + 2 * detectMs, wasMember: false });
  }
}

/** If only our clock jumped, the peers' leases did not run down. To be safe, extend them by the length of the stall. */
function extendPeerLeases(s: WlbsState, sleptMs: number): void {
  const { others } = s;
  for (const [key, peer] of others.peers)
    others.peers.set(key, { ...peer, acknowledgedAt: peer.acknowledgedAt + sleptMs });
  for (const [key, departed] of others.departed)
    others.departed.set(key, { ...departed, until: departed.until + sleptMs });
}
