/** Growing delays, for everything that retries or polls. */

interface Backoff {
  firstMs: number;
  maxMs: number;
  /** Defaults to 2. */
  factor?: number;
}

/** The delay that follows `earlierDelays` others: `firstMs` for 0, and then growing up to `maxMs`. */
export function backoffMs(earlierDelays: number, { firstMs, maxMs, factor = 2 }: Backoff): number {
  return Math.min(firstMs * factor ** earlierDelays, maxMs);
}

/** The pause between polls of work that may end at any moment. The end of short work is seen promptly, and long work costs one poll a second. */
export function pollPauseMs(waitedMs: number): number {
  return Math.min(Math.max(waitedMs / 10, 100), 1_000);
}
