/** The clock of in-process test controllers. */
import { type Clock, systemClock } from "@bulkhead/runtime";

let aheadMs = 0;
/** Each pending timer's function to schedule itself again. */
const timers = new Set<() => void>();

/** Calls `systemClock` each time, because the simulation of a past week replaces its functions. */
export const testClock: Clock = {
  nowMs: () => systemClock.nowMs(),
  monotonicMs: () => systemClock.monotonicMs() + aheadMs,
  after(delayMs, wake) {
    const dueMs = testClock.monotonicMs() + delayMs;
    const fire = (): void => {
      timers.delete(reschedule);
      wake();
    };
    let cancel = systemClock.after(delayMs, fire);
    const reschedule = (): void => {
      cancel();
      cancel = systemClock.after(dueMs - testClock.monotonicMs(), fire);
    };
    timers.add(reschedule);
    return () => {
      timers.delete(reschedule);
      cancel();
    };
  },
};

/** The sum of all advances so far. */
export const totalSkippedMs = (): number => aheadMs;

/** Brings grace periods and timers closer to their end. With connected agents, use `passTime`, which lets them report. */
export function advanceMonotonicClock(ms: number): void {
  aheadMs += ms;
  for (const reschedule of timers) reschedule();
}
