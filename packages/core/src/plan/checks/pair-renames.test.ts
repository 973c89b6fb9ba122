import { expect, it } from "vitest";
import { pairOf } from "../testing/mscs-change.ts";
import { deployedPlan, edited, pairEdit, replan, verdicts } from "../testing/redeploy.ts";
import { sampleIntent } from "../testing/sample.ts";

const deployed = deployedPlan();
const renamed = { ...sampleIntent(), mscs: { store: pairOf(sampleIntent()) } };

it("refuses to rename a running pair, which can split it", () => {
  const { plan, refusals } = replan(deployed, renamed);
  expect(plan).toBeNull();
  expect(refusals.filter(({ rule }) => rule === "B-pair-rename")).toMatchObject([
    {
      severity: "error",
      message: expect.stringContaining("db-1 and db-2 from the running pair data to store"),
    },
  ]);
});

it("says nothing about an edit, or about a new pair on nodes that were released before", () => {
  const released = replan(deployed, { ...sampleIntent(), mscs: {} }).plan ?? deployed;
  const reports = [replan(deployed, edited(sampleIntent(), pairEdit)), replan(released, renamed)];
  expect(reports.flatMap(verdicts).join()).not.toContain("B-pair-rename");
});
