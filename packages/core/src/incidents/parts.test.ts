import { expect, it } from "vitest";
import { partsOf } from "./parts.ts";
import { timelineOf } from "./timeline.ts";
import type { IncidentProblem } from "./types.ts";

const problem = (text: string, [beganAt, endedAt]: [number, number | null], more = {}): IncidentProblem => ({
  key: text,
  text,
  severity: "warn",
  cure: null,
  evidence: [],
  beganAt,
  endedAt,
  ...more,
});
const outage = (text: string, times: [number, number | null], more = {}) =>
  problem(text, times, {
    severity: "error",
    service: { id: "data/sql", title: "sql", reason: text },
    ...more,
  });
const parts = (...troubles: IncidentProblem[]) =>
  partsOf(timelineOf({ troubles }, [], [])).map(({ title, steps }) => [title, steps.length]);

it("separates outages, although a warning lasts from one to the next", () => {
  expect(
    parts(
      outage("sql is down", [0, 5], { rootCause: "db-1 failed" }),
      problem("db-1 failed", [1, 50]),
      outage("db-2's disk is full", [40, 45]),
      outage("PostgreSQL has crashed", [70, null]),
    ),
  ).toEqual([
    ["Fault 1 of 3: db-1 failed", 3],
    ["Fault 2 of 3: db-2's disk is full", 3],
    ["Fault 3 of 3: PostgreSQL has crashed", 1],
  ]);
});

it("separates warnings with a healthy time between them", () => {
  expect(parts(problem("web-1 is lost", [0, 5]), problem("web-2 is lost", [20, 25]))).toEqual([
    ["Fault 1 of 2: web-1 is lost", 2],
    ["Fault 2 of 2: web-2 is lost", 2],
  ]);
});

it.each([
  [
    "an outage and its aftermath",
    [outage("sql is down", [0, 5]), problem("No standby", [2, 20]), problem("Lag", [10, 30])],
  ],
  ["a warning that becomes an outage", [problem("Nearly full", [0, 20]), outage("Full", [10, 20])]],
  ["an outage that becomes partial", [outage("All fail", [0, 5]), outage("Some fail", [5, 9])]],
  ["a problem that comes and goes", [outage("Down for 3 s", [0, 3]), outage("Down for 4 s", [10, 14])]],
])("keeps %s in one part", (_, troubles) => {
  expect(parts(...troubles)).toEqual([[null, 2 * troubles.length]]);
});

it("repeats neither words nor evidence while a problem alternates between two", () => {
  const wordings = ["failed", "starting", "failed", "starting"].map((text, at) => ({
    at,
    text,
    severity: "error",
    evidence: ["log"],
  }));
  const steps = timelineOf({ troubles: [outage("starting", [0, 9], { wordings })] }, [], []);
  expect(steps).toMatchObject([
    { what: "began", trouble: { text: "failed", evidence: ["log"] } },
    { what: "began", trouble: { text: "starting", evidence: [] } },
    { what: "ended" },
  ]);
});
