/** The clock of in-process test controllers. */
import { type Clock, systemClock } from "@bulkhead/runtime";

let aheadMs = 0;

/** Calls `systemClock` each time, because the simulation of a past week replaces its functions. */
export const testClock: Clock = {
  nowMs: () => systemClock.nowMs(),
  monotonicMs: () => systemClock.monotonicMs() + aheadMs,
  after: (delayMs, wake) => systemClock.after(delayMs, wake),
};

/** Brings grace periods closer to their end. Use short steps with reports in between, or the agents' links time out. */
export function advanceMonotonicClock(ms: number): void {
  aheadMs += ms;
}
