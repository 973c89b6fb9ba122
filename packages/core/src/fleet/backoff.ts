/** Exponential backoff, for everything that retries. */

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
