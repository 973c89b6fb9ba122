/**
 * All durations of the state machine, derived from the policy's heartbeat period P and tolerance T. They are defined together because
 * their order is what prevents two hosts from owning the same bucket: the lease must be shorter than the detection time.
 */
import type { WlbsPolicy } from "../types.ts";

export interface Timing {
  periodMs: number;
  /** A host that is silent for this long is declared lost: P x T (KB 232711). */
  detectMs: number;
  /** A host that is silent for this long has been gone for the detection time, even if it stopped just before its next heartbeat. */
  goneMs: number;
  /** New flows are accepted until this long after the newest heartbeat that the peers have acknowledged. */
  leaseMs: number;
  /** A peer that is silent for this long no longer limits our lease, since it is probably failing and will send no acknowledgment. */
  silenceMs: number;
  /** A member that does not complete an epoch within this time is excluded from the next one. */
  stuckMs: number;
  /** The shorter limit for a member that has not even entered the epoch, which needs only our messages and no kernel work. */
  refusedMs: number;
}

/** The gap between lease and detection time. It must cover the kernel's timer granularity and the latency of a command. */
function marginMs(detectMs: number): number {
  return Math.max(20, detectMs / 16);
}

/**
 * While a heartbeat change is rolling out, some hosts still use the old policy. So detection uses the longer of the two times, and
 * the lease uses the shorter.
 */
export function timingOf(policies: readonly WlbsPolicy[]): Timing {
  const beats = policies.map((policy) => policy.heartbeat);
  const detects = beats.map(({ periodMs, tolerance }) => periodMs * tolerance);
  const periodMs = Math.min(...beats.map((beat) => beat.periodMs));
  const detectMs = Math.max(...detects);
  const shortest = Math.min(...detects);
  return {
    periodMs,
    detectMs,
    goneMs: detectMs + Math.max(...beats.map((beat) => beat.periodMs)),
    leaseMs: shortest - marginMs(shortest),
    // A failing peer's last acknowledgment is up to one period older than its last heartbeat, so it limits our lease to one
    // period plus the margin before detection. Dropping that limit three quarters of a period earlier renews the lease in time,
    // even if heartbeats and timers are late. That way, a failure does not interrupt the survivors.
    silenceMs: Math.max(1.1 * periodMs, shortest - 1.75 * periodMs),
    stuckMs: Math.max(5000, 4 * detectMs),
    refusedMs: Math.max(2000, 2 * detectMs),
  };
}
