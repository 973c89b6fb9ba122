/**
 * Schedules the driver's status reports: on change, at most ten times a second, and about once a second.
 * Computing a status costs more than a heartbeat, so it is never computed just to see whether it changed.
 */
import type { Clock } from "@bulkhead/runtime";

const minIntervalMs = 100;
/** A little longer than the period of the main thread's samples. Each brings a report, which saves both threads a wakeup. */
const maxIntervalMs = 1_200;

export class StatusScheduler {
  readonly #clock: Clock;
  /** Sends a report, and returns true if another change is likely soon because the cluster is converging. */
  readonly #report: () => boolean;
  #cancel: () => void = () => undefined;
  #dueAt = Number.POSITIVE_INFINITY;
  #isClosed = false;

  constructor(clock: Clock, report: () => boolean) {
    this.#clock = clock;
    this.#report = report;
  }

  /** Call when the status may have changed. */
  changed(): void {
    this.#schedule(minIntervalMs);
  }

  /** Reports immediately. */
  now(): void {
    if (this.#isClosed) return;
    this.#cancel();
    this.#dueAt = Number.POSITIVE_INFINITY;
    this.#schedule(this.#report() ? minIntervalMs : maxIntervalMs);
  }

  close(): void {
    this.#isClosed = true;
    this.#cancel();
  }

  #schedule(delayMs: number): void {
    const at = this.#clock.monotonicMs() + delayMs;
    if (this.#isClosed || at >= this.#dueAt) return;
    this.#cancel();
    this.#dueAt = at;
    this.#cancel = this.#clock.after(delayMs, () => this.now());
  }
}
