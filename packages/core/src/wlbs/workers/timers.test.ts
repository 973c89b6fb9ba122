/** When a host starts a timer that last ran on another host. */
import { expect, test } from "vitest";
import { planTimerStart, type TimerHistory, type TimerSettings } from "./timers.ts";

const none = { isPersistent: false, calendars: [], afterBootMs: null, afterStartMs: null, intervalMs: null };
const calendars = ["daily"];

test.each<[string, Partial<TimerSettings>, Partial<TimerHistory>, object]>([
  [
    "a first start is left to systemd",
    { afterBootMs: 10, intervalMs: 500 },
    { lastRunAt: null },
    { at: 1_000 },
  ],
  [
    "a persistent calendar gets the last run",
    { calendars, isPersistent: true },
    {},
    { at: 901, stampAt: 900 },
  ],
  ["another calendar makes nothing up", { calendars }, {}, { at: 901 }],
  ["a clock that lags waits", { calendars }, { lastRunAt: 1_200 }, { at: 1_201 }],
  [
    "an interval continues",
    { afterBootMs: 10, intervalMs: 500, isPersistent: true },
    {},
    { at: 1_400, needsReload: true },
  ],
  ["a delay after the start is deducted", { afterStartMs: 100, intervalMs: 500 }, {}, { at: 1_300 }],
  ["an interval alone needs a first run", { intervalMs: 500 }, {}, { at: 1_400, startsService: true }],
  [
    "a past boot waits for the calendar",
    { afterBootMs: 10, calendars },
    { nextCalendarAt: 2_000 },
    { at: 2_000, needsReload: true },
  ],
  ["a run after the boot is not repeated", { afterBootMs: 10 }, {}, { at: Number.POSITIVE_INFINITY }],
  ["a new boot runs it again", { afterBootMs: 10 }, { bootedAt: 950 }, { at: 1_000 }],
])("%s", (_, ...[settings, history, expected]) => {
  const start = planTimerStart(
    { ...none, ...settings },
    { lastRunAt: 900, nextCalendarAt: null, bootedAt: 0, now: 1_000, ...history },
  );
  expect(start).toEqual({ stampAt: null, startsService: false, ...expected });
});
