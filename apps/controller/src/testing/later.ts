/** Lets time pass for a controller in this process, without waiting for it. */
import { afterAll } from "vitest";

/** Call it at the top of the file. Only `Date.now` moves; timers keep their pace. */
export function passingTime(): (minutes: number) => void {
  const trueNow = Date.now;
  let aheadMs = 0;
  Date.now = () => trueNow() + aheadMs;
  afterAll(() => {
    Date.now = trueNow;
  });
  return (minutes) => {
    aheadMs += minutes * 60_000;
  };
}
