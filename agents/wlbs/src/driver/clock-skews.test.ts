import { ManualClock } from "@bulkhead/runtime/testing/manual-clock";
import { expect, test } from "vitest";
import { ClockSkews } from "./clock-skews.ts";

test.each([-60_000, 60_000])("a delayed heartbeat does not change an offset of %i ms", (skewMs) => {
  const skews = new ClockSkews(new ManualClock());
  const errorsMs = [80, 0, 400].map((delayMs) => skewMs - skews.estimate("10.9.0.2", skewMs - delayMs));
  expect(errorsMs).toEqual([80, 0, 0]);
});

test("each sender has its own offset, which follows a clock that is set back", async () => {
  const clock = new ManualClock();
  const skews = new ClockSkews(clock);
  skews.estimate("10.9.0.2", 90_000);
  expect(skews.estimate("10.9.0.3", 40_000)).toBe(40_000);
  await clock.pass(5_000);
  expect(skews.estimate("10.9.0.2", 50_000)).toBe(50_000);
});
