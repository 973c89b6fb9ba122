import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { processStat } from "./process-stat.ts";

it.each(["postgres", "a) Z 1 (b", "two\nlines", ""])("reads the fields of a process named %j", (name) => {
  const proc = mkdtempSync(join(tmpdir(), "bulkhead-proc-"));
  onTestFinished(() => rmSync(proc, { recursive: true }));
  mkdirSync(join(proc, "7"));
  writeFileSync(join(proc, "7/stat"), `7 (${name}) S 4 5 6 0 -1 4194368 9 0 0 0 1 2 0 0 20 0 3 0 8812 1 2\n`);
  expect(processStat(7, proc)).toEqual({
    name,
    state: "S",
    parent: 4,
    session: 6,
    isFork: true,
    isKernelThread: false,
    threads: 3,
    startTicks: 8812,
  });
  expect(processStat(8, proc)).toBeNull();
});

it("reads this process", () => {
  expect(processStat("self")).toMatchObject({ parent: process.ppid, isFork: false });
});
