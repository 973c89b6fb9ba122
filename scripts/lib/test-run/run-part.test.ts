import fs from "node:fs";
import path from "node:path";
import { expect, it, vi } from "vitest";
import { root } from "../../bootstrap.mjs";
import type { LabCheck } from "../lab.ts";
import { Tally } from "../tally.ts";
import { allowedSkips } from "./allowed-skips.ts";
import type { Part } from "./part.ts";
import { runPart } from "./run-part.ts";
import type { TestRun } from "./test-run.ts";

vi.spyOn(process.stderr, "write").mockReturnValue(true);

const wholeLab: LabCheck = { possible: true, tiers: ["front", "back"], missingPackages: [] };
const passing: Part = { name: "example", title: "", run: async ({ tally }) => tally.record("a", true) };

async function outcome(part: Partial<Part>, isCi: boolean, lab = wholeLab) {
  const tally = new Tally();
  const run = { tally, prepareMachine: async () => lab } as TestRun;
  const { result } = await runPart(run, { ...passing, ...part }, isCi);
  return { result, failed: tally.failed, skipped: tally.skipped };
}

const skipping =
  (skip: string) =>
  async ({ tally }: TestRun) => {
    tally.record("a", true);
    tally.skipped.push(skip);
  };

it.each<[string, Partial<Part>, LabCheck]>([
  ["no lab", { needs: "front" }, { possible: false, why: "no nginx" }],
  ["no back tier", { needs: "back" }, { possible: true, tiers: ["front"], backTierRefused: "no corosync" }],
  ["a lab without an optional package", { needs: "front" }, { ...wholeLab, missingPackages: ["pgbouncer"] }],
  ["a skipped test", { run: skipping("a.test.ts > b") }, wholeLab],
])("%s fails CI, and is no pass elsewhere", async (_, part, lab) => {
  expect(await outcome(part, false, lab)).toMatchObject({ result: "skipped", failed: [] });
  expect(await outcome(part, true, lab)).toMatchObject({
    failed: [expect.stringContaining("CI does not allow")],
    skipped: [],
  });
});

it.each(allowedSkips)("lets only $part skip the test that $test", async ({ part, file, test }) => {
  expect(fs.readFileSync(path.join(root, file), "utf8")).toContain(`"${test}"`);
  const run = skipping(`${file} > a suite ${test}`);
  expect(await outcome({ name: part, run }, true)).toMatchObject({ result: "passed", failed: [] });
  expect((await outcome({ name: "pacemaker", run }, true)).failed).toHaveLength(1);
});

it("passes a part only if it has run a test, and fails one that throws", async () => {
  expect((await outcome({ needs: "back" }, true)).result).toBe("passed");
  expect((await outcome({ run: async () => {} }, false)).result).toBe("skipped");
  expect(await outcome({ run: () => Promise.reject(new Error("broken")) }, false)).toMatchObject({
    result: "failed",
    failed: ["example: broken"],
  });
});
