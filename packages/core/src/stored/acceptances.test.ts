import { expect, it } from "vitest";
import { judgeReadiness, planRisks, type Risk, validationRisks, withCurrentIds } from "../doctor/index.ts";
import { failed, warned } from "../mscs/validation/outcomes.ts";
import { warning } from "../plan/refusals.ts";

const place = { kind: "mscs", name: "data" } as const;

function onlyOn(node: string, group: string, message = `Group ${group} of data can run only on ${node}`) {
  return planRisks(place, [
    warning(
      "R27",
      [
        ["mscs-cluster", "data"],
        ["group", group],
      ],
      { message, reason: "", fix: "", about: [node] },
    ),
  ]);
}

function tested(fault: string | [about: string, found: string], verdict = warned) {
  const result = Array.isArray(fault) ? verdict(fault[1], "", [fault[0]]) : verdict(fault, "");
  return validationRisks(place, [
    { id: "network.names", category: "network", title: "Names", node: "db-1", ...result },
  ]);
}

/** As version 0.4 stored it. */
const acceptanceOf = ({ formerId, severity, message }: Risk) => ({
  id: formerId!,
  place,
  severity,
  message,
  reason: "Known.",
  by: "admin",
  at: 0,
});

it.each([
  ["the same warning", onlyOn("db-1", "sql"), onlyOn("db-1", "sql"), true],
  ["a reworded warning", onlyOn("db-1", "sql"), onlyOn("db-1", "sql", "lorem"), true],
  ["another group", onlyOn("db-1", "sql-2"), onlyOn("db-1", "sql"), false],
  ["another value", onlyOn("db-1", "sql"), onlyOn("db-2", "sql"), false],
  ["the same finding", tested(["db-2", "No db-2."]), tested(["db-2", "No db-2."]), true],
  ["a test's next finding", tested(["db-2", "No db-2."]), tested(["witness-1", "No witness-1."]), false],
  ["a finding that the title names", tested(["db-2", "No db-2."]), tested(["db-1", "No db-1."]), false],
  ["a test's only finding, reworded", tested("No names."), tested("lorem"), true],
  ["a worse finding", tested("No names."), tested("lorem", failed), false],
])("an acceptance of version 0.4 and %s", (_, ...[before, now, isAccepted]) => {
  const { risks } = judgeReadiness(now, withCurrentIds(before.map(acceptanceOf), now));
  expect(risks.map(({ acceptance }) => acceptance !== null)).toEqual([isAccepted]);
});

it("gives warnings that differ only in their sentences different IDs", () => {
  const warnings = ["one", "two"].map((message) => warning("B-empty", [], { message, reason: "", fix: "" }));
  expect(judgeReadiness(planRisks(place, warnings), []).risks).toHaveLength(2);
});
