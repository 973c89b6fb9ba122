/** Builds and sends this host's heartbeat. */
import { isSettled } from "../state/kernel.ts";
import type { Ack, Heartbeat } from "../state/messages.ts";
import { type Draft, self, type WlbsState } from "../state/state.ts";
import { isWaiting } from "./failback.ts";
import { acknowledges, livePeers } from "./peer-tracking.ts";
import { deniesLink } from "./reception.ts";
import { ownMasks } from "./rule-flags.ts";
import { ownClaims } from "./worker-claims.ts";

/** How many of our own heartbeats are remembered, to convert acknowledgments into send times. */
const SENT_MAX = 64;

function acks(s: WlbsState, now: number): Ack[] {
  return livePeers(s, now)
    .filter((peer) => acknowledges(s, peer.beat, now) && peer.beat.stage !== "leaving")
    .map(({ beat: { hostId, incarnation, seq } }) => ({ hostId, incarnation, seq }));
}

/** Whether this host has just started and is still listening for peers before it sends. */
export function isListening(s: WlbsState, now: number): boolean {
  return s.standing.stage === "joining" && now < s.beats.listensUntil;
}

/** Whether the data plane is installed, so that a redistribution only has to wait for its own changes. */
export function isReady(s: WlbsState): boolean {
  return s.kernel.present && s.kernel.asked > 0 && isSettled(s);
}

/** Our heartbeat, without its sequence number. */
function buildHeartbeat(s: WlbsState, now: number): Omit<Heartbeat, "seq"> {
  const { policies, standing, kernel } = s;
  if (!policies.newest || standing.stage === "stopped") throw new Error("a stopped host sends no heartbeats");
  const claims = ownClaims(s);
  return {
    kind: "beat",
    cluster: policies.newest.policy.cluster,
    node: s.identity.node,
    ...self(s),
    mac: s.seen.link?.mac ?? null,
    stage: standing.stage,
    draining: s.intent.run === "draining",
    ...(isWaiting(s) && { waiting: true }),
    clear: !kernel.present && kernel.confirmed === kernel.asked,
    ready: isReady(s),
    // A member keeps its clients through a loss of carrier that is shorter than the detection time.
    linkUp: (standing.stage === "member" || s.seen.link?.up !== false) && !deniesLink(s, now),
    policyDigest: policies.newest.digest,
    ruleCount: policies.newest.policy.rules.length,
    ...ownMasks(s),
    ...(claims !== 0 && { workers: claims }),
    exceptions: s.notices.announced.exceptions.version,
    view: standing.stage === "member" ? standing.view : null,
    phase: standing.stage === "member" ? standing.phase : null,
    acks: acks(s, now),
  };
}

/** Sends a heartbeat immediately. */
export function emitHeartbeat(draft: Draft): void {
  const { s, now } = draft;
  const { beats } = s;
  beats.seq += 1;
  beats.sent = [...beats.sent.slice(1 - SENT_MAX), { seq: beats.seq, at: now }];
  draft.effects.push({ kind: "send", message: { ...buildHeartbeat(s, now), seq: beats.seq } });
}
