/** Sorting and formatting of what-if predictions. */
import type { GroupOutcome, PredictedStep, Prediction } from "@bulkhead/core/mscs";
import { expect, test } from "vitest";
import { samplePairSnapshot } from "../testing/sample-pair.ts";
import { defaultEventValues, eventFields, eventKinds, eventTitle, toWhatIfEvent } from "./events.ts";
import {
  groupIntoStages,
  pastDurationsText,
  predictionSummary,
  seconds,
  worstFirst,
} from "./prediction-text.ts";

const outcome = (group: string, verdict: GroupOutcome["verdict"]): GroupOutcome => ({
  group,
  from: "db-1",
  to: "db-2",
  verdict,
  stopped: [],
  why: "",
});
const prediction = (groups: GroupOutcome[], hasQuorum = true): Prediction => ({
  hasQuorum,
  fenced: [],
  groups,
  steps: [],
  warnings: [],
});

test("affected groups come first and are summarized in one sentence", () => {
  const groups = [outcome("a", "stays"), outcome("b", "moves"), outcome("c", "stops"), outcome("d", "moves")];
  expect(worstFirst(groups).map(({ group }) => group)).toEqual(["c", "b", "d", "a"]);
  expect(predictionSummary(prediction(groups))).toBe("1 group stops, 2 move, 1 stays.");
  expect(predictionSummary(prediction([outcome("a", "offline"), outcome("b", "offline")]))).toBe(
    "2 groups stay offline.",
  );
  expect(predictionSummary(prediction([outcome("a", "stops")], false))).toContain("No quorum");
});

test("concurrent steps share a stage, with fencing first", () => {
  const step = (order: number, action: PredictedStep["action"], object: string): PredictedStep => ({
    order,
    action,
    object,
    node: "db-2",
  });
  const stages = groupIntoStages([
    step(7, "start", "sql/ip"),
    step(3, "stop", "sql/db"),
    step(3, "fence", "db-1"),
  ]);
  expect(stages.map(({ steps }) => steps.map(({ object }) => object))).toEqual([
    ["db-1", "sql/db"],
    ["sql/ip"],
  ]);
});

test("durations keep their significant digits", () => {
  expect([seconds(642), seconds(4123), seconds(45_200)]).toEqual(["0.64 s", "4.1 s", "45 s"]);
  expect(pastDurationsText([])).toBeNull();
  expect(pastDurationsText([640, 1200])).toBe("0.6 s last time, 0.6 s to 1 s over the last 2");
});

test("the form's defaults produce a valid query for every event", () => {
  const pair = samplePairSnapshot();
  for (const kind of eventKinds) {
    const question = toWhatIfEvent({ ...defaultEventValues(pair), kind });
    expect(question, kind).toMatchObject({ kind });
    expect(question && eventTitle(pair.name, question)).not.toBe("");
    for (const field of eventFields(pair, kind)) expect(field.options.length, field.name).toBeGreaterThan(0);
  }
});
