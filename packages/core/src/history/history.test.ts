import { expect, it } from "vitest";
import { availabilityOf, availabilityText } from "./availability.ts";
import { outageDuring, periodsWithin, type StatePeriod } from "./periods.ts";
import { chartStepMs, historyRanges } from "./samples.ts";

const period = (state: StatePeriod["state"], from: number, to: number): StatePeriod => ({
  state,
  affectsClients: state === "down",
  reason: "",
  from,
  to,
});
const brief = (periods: StatePeriod[]) => periods.map(({ state, from, to }) => `${state} ${from}-${to}`);

it("clips periods to the range, and fills gaps with unknown", () => {
  const recorded = [period("down", 40, 50), period("up", 0, 30), period("up", 200, 300)];
  expect(brief(periodsWithin(recorded, { from: 10, to: 100 }))).toEqual([
    "up 10-30",
    "unknown 30-40",
    "down 40-50",
    "unknown 50-100",
  ]);
});

it("joins outages with no service between them", () => {
  const recorded = [
    period("down", 0, 10),
    period("up", 10, 10),
    period("down", 10, 20),
    period("down", 30, 40),
  ];
  expect(brief(periodsWithin(recorded, { from: 0, to: 40 }))).toEqual([
    "down 0-20",
    "unknown 20-30",
    "down 30-40",
  ]);
});

it("counts no time twice when records overlap", () => {
  const recorded = [period("up", 0, 90), period("up", 40, 45), period("down", 40, 60)];
  expect(brief(periodsWithin(recorded, { from: 0, to: 60 }))).toEqual(["up 0-40", "down 40-60"]);
});

it("counts lost redundancy as uptime, partial outages against it, and off and unknown not at all", () => {
  const recorded = [
    period("up", 0, 20),
    period("degraded", 20, 30),
    { ...period("degraded", 30, 34), affectsClients: true },
    period("down", 34, 40),
    period("off", 40, 70),
    period("unknown", 70, 75),
  ];
  expect(availabilityOf(recorded, { from: 0, to: 100 })).toEqual({
    upMs: 30,
    partialMs: 4,
    downMs: 6,
    offMs: 30,
    unknownMs: 30,
    ratio: 0.75,
  });
  expect(availabilityOf(recorded, { from: 40, to: 100 }).ratio).toBeNull();
});

it("shows 100 % only without downtime", () => {
  const range = { from: 0, to: historyRanges.month };
  const text = (...recorded: StatePeriod[]) => availabilityText(availabilityOf(recorded, range));
  expect(text(period("up", 0, range.to))).toBe("100 %");
  expect(text(period("down", 0, 1), period("up", 1, range.to))).toBe("99.99 %");
  expect(text(period("down", 0, 1))).toBe("0.00 %");
  expect(text()).toBe("–");
});

it("chooses a chart step that is stored", () => {
  const now = 1_800_000_123_456;
  const minutes = (from: number, to = now) => chartStepMs({ from, to }, now) / 60_000;
  expect(Object.values(historyRanges).map((ms) => minutes(now - ms))).toEqual([1, 5, 30, 120]);
  expect(minutes(now - historyRanges.month, now - historyRanges.month + historyRanges.hour)).toBe(60);
});

it("finds the outage of a failover, although their times differ", () => {
  const periods = [period("down", 0, 9_000), period("up", 9_000, 10_000), period("down", 10_000, 18_000)];
  expect(outageDuring(periods, { from: 8_500, to: 17_000 })).toBe(periods[2]);
  expect(outageDuring(periods, { from: 19_000, to: 19_500 })).toBe(periods[2]);
  expect(outageDuring(periods, { from: 30_000, to: 31_000 })).toBeUndefined();
});
