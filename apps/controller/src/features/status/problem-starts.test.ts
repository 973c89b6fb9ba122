import { createProblem, type Problem } from "@bulkhead/core/problems";
import { expect, it } from "vitest";
import { ProblemStarts } from "./problem-starts.ts";

const data = { kind: "mscs", name: "data" } as const;
const failed = (details: Partial<Problem> = {}): Problem =>
  createProblem("group-failed", data, { key: "sql", message: "It failed once.", ...details });

function setUp() {
  const starts = new ProblemStarts();
  return (at: number, ...problems: Problem[]) =>
    starts.stamp({
      at,
      fleetName: "fleet",
      nodes: [],
      wlbs: [],
      mscs: [],
      services: [],
      violations: [],
      problems,
    }).problems;
}

it("counts from the first sighting, even if the message changes, and starts over when a problem returns", () => {
  const stamp = setUp();
  const other = failed({ key: "mail" });
  expect(stamp(1_000, failed())).toMatchObject([{ since: 1_000 }]);
  expect(stamp(2_000, failed({ message: "It failed twice." }), other)).toMatchObject([
    { since: 1_000 },
    { since: 2_000 },
  ]);
  expect(stamp(3_000, other)).toMatchObject([{ since: 2_000 }]);
  expect(stamp(4_000, failed())).toMatchObject([{ since: 4_000 }]);
});

it("uses a reported start unless it is in the future", () => {
  expect(setUp()(1_000, failed({ since: 400 }), failed({ key: "mail", since: 9_000 }))).toMatchObject([
    { since: 400 },
    { since: 1_000 },
  ]);
});

it("turns unverified protection into a warning after a minute", () => {
  const stamp = setUp();
  const unverified = createProblem("protection-unverified", data, { key: "witness", message: "" });
  expect([0, 59_000, 60_000].map((at) => stamp(at, unverified)[0]?.severity)).toEqual([
    "note",
    "note",
    "warn",
  ]);
});
