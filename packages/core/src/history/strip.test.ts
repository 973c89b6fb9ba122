import { expect, test } from "vitest";
import type { StatePeriod } from "./periods.ts";
import { stripOf } from "./strip.ts";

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
