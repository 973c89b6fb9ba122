/** The summary at the end of a test run: how many tests passed, and why the others failed. */
import assert from "node:assert/strict";
import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import { test } from "vitest";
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
      { name: "other.test.ts", status: "failed", message: "no such module\nmore", assertionResults: [] },
      {
        name: "hook.test.ts",
        status: "failed",
        message: "",
        assertionResults: [{ status: "passed", fullName: "good", tags: [] }],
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
  assert.equal(tally.passed, 2);
  assert.deepEqual(tally.skipped, ["example.test.ts > needs root"]);
  assert.deepEqual(tally.failed, [
    "example.test.ts > bad: Error: Timed out",
    "other.test.ts: no such module",
    "hook.test.ts: a hook failed",
    "page.spec.ts > opens: timed out",
  ]);
});

test("a long reason keeps its beginning and its end", () => {
  const tally = new Tally();
  tally.fail("drill", `The plan:\n${"a step\n".repeat(200)}The drill failed.\n    at file.ts:1`);
  assert.match(tally.failed.join(), /^drill: The plan: a step .{100,200} … .{300,400} The drill failed\.$/);
});

test("a run without a report has failed", () => {
  assert.equal(new Tally().vitest("/nonexistent"), false);
});
