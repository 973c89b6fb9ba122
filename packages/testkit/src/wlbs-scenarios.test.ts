/**
 * Randomized simulation. Each seed is one scenario of partitions, packet loss, pauses, crashes, slow kernels, commands,
 * probes and new policies, verified by every checker. A failing seed prints its log; replay it with
 * `npm run sim -- --seed N`.
 */
import { expect, test } from "vitest";
import { runScenario, type ScenarioResult } from "./scenarios/run-scenario.ts";
import { deafFrom, directFrom, laterFrom, listsFrom } from "./scenarios/scenario.ts";
import { ScenarioTally } from "./sim/tally.ts";
import { runScenarios } from "./sim/worker-pool.ts";

const SCENARIOS = Number(process.env.WLBS_WORLDS ?? (process.env.BULKHEAD_LONG === "1" ? 60 : 10));
test(`${SCENARIOS} scenarios violate no invariant`, { timeout: 600_000 }, async () => {
  const tally = new ScenarioTally();
  const broken: ScenarioResult[] = [];
  await runScenarios({
    from: 1,
    scenarios: SCENARIOS,
    threads: 2,
    onResult: (result) => {
      tally.add(result);
      if (result.violations.length > 0) broken.push(result);
    },
  });
  const summary = tally.summary().join("\n");
  expect(broken.map(({ report }) => report).slice(0, 2), summary).toEqual([]);
  // Scenarios in which nothing happens would pass too.
  expect(tally.scenarios).toBe(SCENARIOS);
  expect(tally.epochs / SCENARIOS).toBeGreaterThan(20);
  expect(tally.connections / SCENARIOS).toBeGreaterThan(100);
});

test.each([
  ["UDP and rules without failback", laterFrom],
  ["deaf hosts", deafFrom],
  ["port lists and slow probes", listsFrom],
])("scenarios with %s violate no invariant", { timeout: 600_000 }, async (_what, from) => {
  const broken: ScenarioResult[] = [];
  const onResult = (result: ScenarioResult) => {
    if (result.violations.length > 0) broken.push(result);
  };
  await runScenarios({ from, scenarios: Math.ceil(SCENARIOS / 6), threads: 2, onResult });
  expect(broken.map(({ report }) => report).slice(0, 2)).toEqual([]);
});

test.each(process.env.BULKHEAD_LONG === "1" ? [0, 1, 2, 3, 4, 5, 6, 7] : [0])(
  "scenario %i with direct mode, unicast heartbeats and a failback delay violates no invariant",
  { timeout: 120_000 },
  (offset) => {
    const { report, violations } = runScenario(directFrom + offset);
    expect(violations, report).toEqual([]);
  },
);

/** Regression seeds, each of which once violated an invariant. */
const REGRESSION_SEEDS = [
  36, 82, 429, 662, 809, 1138, 1367, 1773, 1782, 2107, 3078, 3203, 3441, 3641, 4723, 4816, 5073, 5169, 5172,
  5553, 6228, 6451, 6838, 8044, 9286, 2_000_193, 3_000_007, 3_000_037, 4_000_000, 4_000_011,
];
test.each(REGRESSION_SEEDS)("scenario %i violates no invariant", { timeout: 120_000 }, (seed) => {
  const { report, violations } = runScenario(seed);
  expect(violations, report).toEqual([]);
});

test("replaying a seed gives the same result", { timeout: 120_000 }, () => {
  const reported = () => ({ ...runScenario(12, { logLines: 100 }) });
  expect(reported()).toEqual(reported());
});
