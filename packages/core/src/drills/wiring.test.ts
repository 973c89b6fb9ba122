import { expect, it } from "vitest";
import { judgeWiring } from "./wiring.ts";

it.each([
  ["the BMCs' own addresses", ["10.0.0.1"], ["10.0.0.2"], "confirmed"],
  ["swapped addresses", ["10.0.0.2"], ["10.0.0.1"], "swapped"],
  ["one address for both", ["10.0.0.1"], ["10.0.0.1"], "swapped"],
  ["UUIDs that overrule the names", ["db-2", "AA-1"], ["db", "AA-2"], "confirmed"],
  ["matching labels", ["1", "DB"], ["2", "rack4_db_2"], "unconfirmed"],
  ["swapped labels", ["1", "DB-2.example.org"], ["2"], "swapped"],
  ["a label of a third machine", ["1", "db-20"], ["2"], "unconfirmed"],
  ["numbers only", ["2"], ["1"], "unconfirmed"],
])("judges %s", (_, ...[first, second, expected]) => {
  const wiring = new Map([
    ["db", { identities: ["10.0.0.1", "aa-1"], targets: [first] }],
    ["db-2", { identities: ["10.0.0.2", "aa-2"], targets: [second] }],
  ]);
  const { refusal, isConfirmed } = judgeWiring("data", wiring);
  expect(refusal ? "swapped" : isConfirmed ? "confirmed" : "unconfirmed").toBe(expected);
});

it("confirms nothing without both answers", () => {
  const wiring = new Map([
    ["a", { identities: ["x"], targets: [["x"]] }],
    ["b", null],
  ]);
  expect(judgeWiring("data", wiring)).toEqual({ refusal: null, isConfirmed: false });
});
