/**
 * The clock for heartbeat timestamps. Agents up to 0.5 accept only a time within 30 s of their own, so it follows the
 * wall clock, but does not jump while peers are heard. A host that hears no peers resynchronizes with the wall clock, so
 * that such agents hear it as soon as its clock is corrected.
 */
import type { Clock } from "@bulkhead/runtime";

/** Longer than any pause in a healthy cluster (NLB timing detects a dead host in 5 s), yet short for an admin. */
const resyncAfterMs = 10_000;

export class SteadyWallClock {
  readonly #clock: Clock;
  #offsetMs: number;
  #heardAt = Number.NEGATIVE_INFINITY;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#offsetMs = this.#measureOffset();
  }

  /** Unix time in ms. */
  nowMs(): number {
    const now = this.#clock.monotonicMs();
    if (now - this.#heardAt > resyncAfterMs) this.#offsetMs = this.#measureOffset();
    return now + this.#offsetMs;
  }

  /** Call when a heartbeat is accepted. */
  heard(): void {
    this.#heardAt = this.#clock.monotonicMs();
  }

  #measureOffset(): number {
    return this.#clock.nowMs() - this.#clock.monotonicMs();
  }
}
