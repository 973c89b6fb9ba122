import { expect, it } from "vitest";
import { restoreTestProblem, unprovenRestoreRisk } from "./backups.ts";
import { problemRisk } from "./sources.ts";

it("an unproven backup is a serious risk, with a button that tests it", () => {
  expect(unprovenRestoreRisk("data", "sql", null)).toMatchObject({
    id: "data:restore-unproven:sql",
    severity: "serious",
    repair: { actions: [{ kind: "database", verb: "testRestore", cluster: "data", group: "sql" }] },
  });
});

it("a failed restore test is listed with its cause", () => {
  const problem = restoreTestProblem("data", "sql", { at: 1, job: "a", message: "A page is damaged." });
  expect(problemRisk(problem)).toMatchObject({
    code: "restore-test-failed",
    service: "sql",
    message: expect.stringContaining("A page is damaged."),
    repair: { actions: [{ kind: "database", verb: "backUp" }] },
  });
});
