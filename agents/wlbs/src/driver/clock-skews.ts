/** Estimates how far a peer's clock is off. A heartbeat that was delayed makes it look further behind, so the fastest one counts. */
import type { Clock } from "@bulkhead/runtime";

/** After this, a clock that was set shows its new offset. */
const windowMs = 5_000;
/** Several for each of 32 hosts. */
const maxSamples = 256;

export class ClockSkews {
  readonly #clock: Clock;
  #samples: { from: string; skewMs: number; at: number }[] = [];

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Takes the offset of one heartbeat, and returns the estimate for its sender. Positive means ahead. */
  estimate(from: string, skewMs: number): number {
    const now = this.#clock.monotonicMs();
    const recent = this.#samples.filter(({ at }) => now - at < windowMs);
    this.#samples = [...recent, { from, skewMs, at: now }].slice(-maxSamples);
    return Math.max(...this.#samples.filter((each) => each.from === from).map((each) => each.skewMs));
  }

  /** Whether several of this sender's heartbeats have been stale, for at least a second. */
  hasLasted(from: string): boolean {
    const own = this.#samples.filter((each) => each.from === from);
    return own.length > 2 && this.#clock.monotonicMs() - (own[0]?.at ?? 0) >= 1_000;
  }
}
