/** Sends data to an external receiver, retrying with exponential backoff until everything is delivered. */
import { backoffMs, maskUrlIn } from "@bulkhead/core/fleet";
import type { Clock, Logger } from "@bulkhead/runtime";
import { describeFailure } from "./delivery-error.ts";
import { Refused } from "./post.ts";

/** The delay doubles after each failure, up to `longest`, or up to `refused` for a permanent error. */
const retryMs = { first: 1_000, longest: 60_000, refused: 600_000 };

export interface RetryingSenderOptions {
  /** The payload and its destination, as named in log messages. */
  what: string;
  to: string;
  /** The receiver's URL. A key in it is masked wherever a failure is shown. */
  url: string;
  /** Sends everything that is pending. Rejects unless delivery is confirmed. */
  forward(signal: AbortSignal): Promise<void>;
  clock: Clock;
  log: Logger;
}

export interface Failing {
  /** The time of the first failed attempt, in epoch ms. */
  since: number;
  /** The latest attempt's error. */
  why: string;
}

export class RetryingSender {
  readonly #options: RetryingSenderOptions;
  readonly #abort = new AbortController();
  #work: Promise<void> | null = null;
  #nextMs = 0;
  #waitMs = 0;
  #failing: Failing | null = null;

  constructor(options: RetryingSenderOptions) {
    this.#options = options;
  }

  /** Null while delivery works. */
  get failing(): Failing | null {
    return this.#failing;
  }

  /** Call this every second. */
  check(): void {
    if (this.#work !== null || this.#abort.signal.aborted) return;
    if (this.#options.clock.monotonicMs() >= this.#nextMs) this.#work = this.#forward();
  }

  /** Skips the current backoff, because there is new data or a retry may now succeed. */
  retryNow(): void {
    this.#nextMs = 0;
  }

  /** Waits for the current attempt, if there is one. */
  async idle(): Promise<void> {
    await this.#work;
  }

  /** Aborts the current attempt and waits for it to finish. */
  async close(): Promise<void> {
    this.#abort.abort();
    await this.idle();
  }

  async #forward(): Promise<void> {
    const { what, to, forward, log } = this.#options;
    try {
      await forward(this.#abort.signal);
      if (this.#failing) log.info({ to }, `delivery of ${what} has recovered`);
      this.#failing = null;
    } catch (error) {
      if (!this.#abort.signal.aborted) this.#failed(error);
    }
    this.#work = null;
  }

  #failed(error: unknown): void {
    const { what, to, clock, log } = this.#options;
    const why = maskUrlIn(describeFailure(error), this.#options.url);
    const longestMs = error instanceof Refused && error.isPermanent ? retryMs.refused : retryMs.longest;
    if (!this.#failing) log.warn({ to, why }, `could not deliver ${what}; retrying`);
    this.#waitMs = this.#failing ? backoffMs(1, { firstMs: this.#waitMs, maxMs: longestMs }) : retryMs.first;
    this.#failing = { since: this.#failing?.since ?? clock.nowMs(), why };
    this.#nextMs = clock.monotonicMs() + Math.max(this.#waitMs, retryAfterMs(error, clock.nowMs()));
  }
}

/** The delay from the Retry-After header, which holds seconds or a date. */
function retryAfterMs(error: unknown, nowMs: number): number {
  const text = (error instanceof Refused && error.response?.headers["retry-after"]) || "0";
  const waitMs = /^\d+$/.test(text) ? 1_000 * Number(text) : Date.parse(text) - nowMs;
  return Math.min(waitMs || 0, retryMs.refused);
}
