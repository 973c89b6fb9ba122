import { expect, test } from "vitest";
import type { StatePeriod } from "./periods.ts";
import { alignedStripOf, stripOf } from "./strip.ts";

const period = (state: StatePeriod["state"], from: number, to: number): StatePeriod => ({
  state,
  from,
  to,
  affectsClients: state === "down",
  reason: "",
});

test("a short outage marks only its own part, and time without a record is unknown", () => {
  const strip = stripOf([period("up", 0, 100), period("down", 100, 101), period("up", 101, 300)], {
    from: 0,
    to: 4_800,
  });
  expect(strip.slice(0, 4)).toEqual(["up", "down", "up", "unknown"]);
});

test("a service that has never worked has no strip", () => {
  expect(stripOf([], { from: Number.POSITIVE_INFINITY, to: 1 })).toEqual([]);
});

test("an aligned strip spans the whole range, and has no data before the service first worked", () => {
  const periods = [period("down", 4_400, 4_650), period("up", 4_650, 4_800)];
  const strip = alignedStripOf(periods, { from: 0, to: 4_800 }, 4_650);
  expect(strip).toEqual([...Array(46).fill(null), "up", "up"]);
});

test("in an aligned strip, a gap in the records is unknown, and a service that has never worked has no data", () => {
  const range = { from: 0, to: 4_800 };
  expect(alignedStripOf([period("up", -50, 100)], range, -50).slice(0, 2)).toEqual(["up", "unknown"]);
  expect(alignedStripOf([], range, Number.POSITIVE_INFINITY)).toEqual(Array(48).fill(null));
});
