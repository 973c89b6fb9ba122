/** Workers in a plan: refusals and changes. */
import { expect, test } from "vitest";
import { isWorkerUnit, render } from "../fleet/index.ts";
import { wlbsChanges } from "./changes/wlbs-changes.ts";
import { sampleIntent } from "./testing/sample.ts";
import { addRules, type Change, refusalsAfter } from "./testing/wlbs-change.ts";
import type { WorkerIntent } from "./types.ts";
import { compileWlbs } from "./wlbs-policy.ts";

const jobs: WorkerIntent = { unit: "jobs", priorities: null, failback: false, stopTimeoutS: 5 };

function refusals(workers: Record<string, WorkerIntent>, change: Change = () => undefined): string[] {
  return refusalsAfter((web, inventory, intent) => {
    web.workers = workers;
    change(web, inventory, intent);
  }).map(({ rule }) => rule);
}

test("its unit, its priorities and the number of slots are checked", () => {
  expect(refusals({ jobs, cron: { ...jobs, unit: "jobs.timer" } })).toEqual(["B-worker"]);
  expect(
    refusals({ jobs }, (web) => Object.assign(Object.values(web.rules)[0]!, { unit: "jobs.service" })),
  ).toEqual(["B-worker"]);
  expect(refusals({ jobs: { ...jobs, priorities: { "web-1": 1, "web-2": 1, typo: 2 } } })).toEqual([
    "R11",
    "R11",
    "R11",
  ]);
  expect(refusals({ jobs }, (web) => addRules(web, 32 - Object.keys(web.rules).length))).toEqual([
    "B-worker",
  ]);
});

test("only an application's service or timer can be a worker", () => {
  expect(["jobs", "a.timer", "q@1.service"].filter((unit) => !isWorkerUnit(unit))).toEqual([]);
  expect(
    ["a.socket", "q@.timer", "ssh", "bulkhead-agent", "-a", "a b", "a%n", "../a", ""].filter(isWorkerUnit),
  ).toEqual([]);
});

test("the plan names each change, and a cluster without workers keeps its policy", () => {
  const web = sampleIntent().wlbs.web!;
  const compile = (workers: Record<string, WorkerIntent>) => compileWlbs("web", { ...web, workers });
  expect(compile({})).toEqual(compileWlbs("web", web));
  expect(wlbsChanges(compile({}), compile({ jobs })).map(render)).toEqual([
    "worker web/jobs is added: jobs.service runs on one host, and is stopped on the others",
  ]);
  expect(wlbsChanges(compile({ jobs }), compile({ jobs: { ...jobs, stopTimeoutS: 9 } }))).toHaveLength(1);
});
