/** The delay before the next connection attempt. Pure, so that the bounds can be tested without waiting. */
import { backoffMs } from "@bulkhead/core/fleet";

/**
 * Exponential backoff, half fixed and half random: a fleet that lost its controller does not reconnect all at once,
 * and no agent retries immediately. `failures` starts at 1.
 */
export function reconnectDelayMs(
  failures: number,
  bounds: { backoffMs: number; backoffMsMax: number },
  random: number,
): number {
  const full = backoffMs(Math.max(failures - 1, 0), {
    firstMs: bounds.backoffMs,
    maxMs: bounds.backoffMsMax,
  });
  return Math.round(full / 2 + (full / 2) * random);
}
