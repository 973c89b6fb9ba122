/**
 * Counts dropped heartbeat datagrams by reason, and logs each reason at most once a minute. A dropped datagram has
 * no other effect.
 */
import type { HeartbeatRejection } from "@bulkhead/protocol";
import type { Clock, Logger } from "@bulkhead/runtime";

const logIntervalMs = 60_000;

export type RejectionReason = HeartbeatRejection | "other-cluster";

const hints: Partial<Record<RejectionReason, string>> = {
  "unknown-key": "the sender uses a key that this host does not have; apply the fleet file to both hosts",
  "bad-signature": "invalid signature; find out what is sending to this multicast group",
  "wrong-version": "the sender runs a different agent version; update it",
  stale:
    "it is a replay, or an agent up to 0.5 has a clock that is over 30 s off; synchronize the clocks with NTP",
  "other-cluster": "another cluster uses the same group, which is harmless",
  reordered:
    "it arrived after a newer one from the same host; check for a network path that reorders packets",
  replayed: "it is a duplicate or far out of order; check for a network loop or a replay attack",
};

export class RejectionCounter {
  readonly #clock: Clock;
  readonly #log: Logger;
  readonly #counts = new Map<RejectionReason, number>();
  readonly #last = new Map<RejectionReason, string>();
  readonly #loggedAt = new Map<RejectionReason, number>();

  constructor(clock: Clock, log: Logger) {
    this.#clock = clock;
    this.#log = log;
  }

  /** `detail` is any information beyond the sender's address, or empty. */
  record(reason: RejectionReason, from: string, detail: string): void {
    this.#counts.set(reason, (this.#counts.get(reason) ?? 0) + 1);
    const sender = detail === "" ? from : `${from} (${detail})`;
    this.#last.set(reason, sender);
    const now = this.#clock.monotonicMs();
    if (now - (this.#loggedAt.get(reason) ?? Number.NEGATIVE_INFINITY) < logIntervalMs) return;
    this.#loggedAt.set(reason, now);
    this.#log.warn(
      { from: sender, reason },
      `dropped a heartbeat: ${hints[reason] ?? "not a Bulkhead heartbeat"}`,
    );
  }

  /** Totals since startup, by reason. */
  counts(): Record<string, number> {
    return Object.fromEntries(this.#counts);
  }

  /** The most recent sender for each reason. */
  last(): Record<string, string> {
    return Object.fromEntries(this.#last);
  }
}
