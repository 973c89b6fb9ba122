/** Which runs of a worker's unit count as failures. */
import { expect, test } from "vitest";
import { afterStop, judgeRuns, noRuns, type RunObservation, type RunRecord } from "./runs.ts";

type Seen = [activity: RunObservation["activity"], ...exits: (string | null)[]];

/** One observation per second. */
function judge(unit: string, seen: Seen[], from: RunRecord = noRuns): RunRecord {
  return seen.reduce(
    (record, [activity, ...exits], second) =>
      judgeRuns(record, { now: second * 1_000, unit, activity, exits }),
    from,
  );
}

const times = (count: number, seen: Seen): Seen[] => Array.from({ length: count }, () => seen);

test("a service that systemd keeps restarting is given up, although it always looks active", () => {
  expect(judge("a.service", times(2, ["active", "status 1"]))).toMatchObject({ rounds: 0, isRunning: false });
  expect(judge("a.service", times(3, ["active", "status 1"]))).toMatchObject({ rounds: 1, retryAt: 12_000 });
});

test("a retry has one attempt, and the backoff doubles up to five minutes", () => {
  const retry = (rounds: number): number =>
    judge("a.service", [["active", "status 1"]], { ...noRuns, rounds }).retryAt;
  expect([1, 2, 20].map(retry)).toEqual([20_000, 40_000, 300_000]);
});

test("clean exits are no failure, and no outage", () => {
  const record = judge("a.service", [["active"], ...times(9, ["changing", null]), ["inactive", null]]);
  expect(record).toMatchObject({ failure: null, isRunning: true, isStartPending: true });
});

test("a minute without a failure ends the count", () => {
  const crashAndRun: Seen[] = [["active", "status 1"], ...times(60, ["active"])];
  expect(judge("a.service", [...crashAndRun, ...crashAndRun, ...crashAndRun])).toMatchObject({
    failure: null,
    rounds: 0,
  });
});

test("a start that has no effect is a failure", () => {
  expect(judge("a.service", times(4, ["inactive"]))).toMatchObject({
    rounds: 1,
    failure: { cause: "not-started" },
  });
});

test("a timer is given up after three failed runs, however far apart, and recovers only with a clean run", () => {
  const run: Seen[] = [...times(100, ["active"]), ["active", "status 1"]];
  const givenUp = afterStop(judge("a.timer", [...run, ...run, ...run]));
  expect(givenUp.rounds).toBe(1);
  expect(judge("a.timer", times(100, ["active"]), givenUp).isRunning).toBe(false);
  expect(judge("a.timer", [["active", null]], givenUp)).toMatchObject({ isRunning: true, failure: null });
});
