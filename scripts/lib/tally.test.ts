/** The summary at the end of a test run: how many tests passed, and why the others failed. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { Tally } from "./tally.ts";

const reports = {
  vitest: {
    testResults: [
      {
        name: "example.test.ts",
        status: "failed",
        assertionResults: [
          { status: "passed", fullName: "good", tags: [] },
          { status: "skipped", fullName: "slow", tags: ["long"] },
          { status: "skipped", fullName: "needs root", tags: [] },
          {
            status: "failed",
            fullName: "bad",
            tags: [],
            failureMessages: ["Error: \u001b[31mTimed out\u001b[39m\n    at file.ts:1\n"],
          },
        ],
      },
    ],
  },
  playwright: {
    suites: [
      {
        title: "page.spec.ts",
        specs: [
          {
            title: "opens",
            tests: [{ status: "unexpected", results: [{ errors: [{ message: "timed out" }] }] }],
          },
        ],
      },
    ],
  },
};

function writeReport(report: object): string {
  const file = path.join(fs.mkdtempSync(path.join(os.tmpdir(), "bulkhead-tally-")), "report.json");
  fs.writeFileSync(file, JSON.stringify(report));
  return file;
}

test("lists each failure with its reason on one line", () => {
  const tally = new Tally();
  assert.ok(tally.vitest(writeReport(reports.vitest), ({ tags }) => !tags.includes("long")));
  assert.ok(tally.playwright(writeReport(reports.playwright)));
  assert.equal(tally.passed, 1);
  assert.deepEqual(tally.skipped, ["example.test.ts > needs root"]);
  assert.deepEqual(tally.failed, [
    "example.test.ts > bad: Error: Timed out",
    "page.spec.ts > opens: timed out",
  ]);
});

test("names the errors outside of tests, and the values that differ, from a real run", () => {
  const directory = fs.mkdtempSync(path.join(os.tmpdir(), "bulkhead-tally-"));
  onTestFinished(() => fs.rmSync(directory, { recursive: true }));
  const files = {
    hook: `describe("a", () => { beforeAll(() => { throw new Error("no lab"); }); it("b", () => {}); });`,
    diff: `it("d", () => expect({ a: { x: 1, y: 2 }, b: { lost: 3, z: [] }, c: 1 }).toMatchObject({ a: { x: 1 }, b: { lost: 0 } }));`,
    load: `throw new Error("no module");`,
    late: `it("c", async () => { Promise.reject(new Error("no handler")); await new Promise(setImmediate); });`,
  };
  for (const [name, text] of Object.entries(files))
    fs.writeFileSync(path.join(directory, `${name}.test.js`), text);
  const report = path.join(directory, "report.json");
  const reporter = path.join(import.meta.dirname, "test-run/json-reporter.ts");
  const vitest = path.join(import.meta.dirname, "../../node_modules/vitest/vitest.mjs");
  const args = ["run", "--globals", "--no-isolate", `--reporter=${reporter}`, `--outputFile.json=${report}`];
  spawnSync(process.execPath, [vitest, ...args], { cwd: directory });
  const tally = new Tally();
  assert.ok(tally.vitest(report));
  expect(tally.failed.map((line) => path.basename(line)).sort()).toEqual([
    expect.stringMatching(/^diff\.test\.js > d: expected .* "b": { - "lost": 0, \+ "lost": 3,$/),
    "hook.test.js: no lab",
    "load.test.js: no module",
    "unhandled error: no handler",
  ]);
}, 60_000);

test("a long reason keeps its beginning and its end", () => {
  const tally = new Tally();
  tally.fail("drill", `The plan:\n${"a step\n".repeat(200)}The drill failed.\n    at file.ts:1`);
  assert.match(tally.failed.join(), /^drill: The plan: a step .{100,200} … .{300,400} The drill failed\.$/);
});

test("a run without a report has failed", () => {
  assert.equal(new Tally().vitest("/nonexistent"), false);
});
