import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { fitsInto, hasPassedOn, type LedgerEntry, readLedger, staleFirst, writeLedger } from "./ledger.ts";

const entry = (result: LedgerEntry["result"], day: number, more = {}): LedgerEntry => ({
  result,
  commit: "aaaa1111",
  date: `2027-01-0${day}T00:00:00Z`,
  minutes: 4,
  cpu: "Example CPU, 2 cores",
  ...more,
});

function temporaryFile() {
  const directory = fs.mkdtempSync(path.join(os.tmpdir(), "bulkhead-ledger-"));
  onTestFinished(() => fs.rmSync(directory, { recursive: true }));
  return path.join(directory, "ledger.json");
}

it("orders failed slices first, then those that never ran on a commit, then changed ones, then the oldest", () => {
  const ledger = new Map([
    ["recent", entry("passed", 9)],
    ["changed", entry("passed", 9)],
    ["old", entry("passed", 1)],
    ["skipped", entry("skipped", 2)],
    ["failed today", entry("failed", 9)],
    ["failed earlier", entry("failed", 3)],
    ["uncommitted", entry("passed", 9, { commit: "aaaa1111-dirty" })],
  ]);
  const slices = [...ledger.keys(), "new", "constructor"].map((name) => ({ name }));
  expect(staleFirst(ledger, slices, new Set(["changed", "failed today"])).map(({ name }) => name)).toEqual([
    "failed earlier",
    "failed today",
    "new",
    "constructor",
    "uncommitted",
    "changed",
    "old",
    "skipped",
    "recent",
  ]);
});

it("starts a slice if that brings the end closer to the requested time", () => {
  const long = entry("passed", 1, { minutes: 40 });
  expect([fitsInto(21, long), fitsInto(19, long)]).toEqual([true, false]);
  expect([fitsInto(4, undefined), fitsInto(3, undefined)]).toEqual([true, false]);
  expect(fitsInto(1, entry("passed", 1, { minutes: 1 }))).toBe(true);
  expect(fitsInto(1, entry("failed", 1, { minutes: 1 }))).toBe(false);
});

it("counts for a release only a pass on the commit itself", () => {
  const counting = ["aaaa1111", "cccc3333", "cccc3333-dirty"].filter((commit) =>
    hasPassedOn("cccc3333", entry("passed", 1, { commit })),
  );
  expect(counting).toEqual(["cccc3333"]);
  for (const result of ["failed", "skipped"] as const)
    expect(hasPassedOn("cccc3333", entry(result, 1, { commit: "cccc3333" }))).toBe(false);
  expect(hasPassedOn("cccc3333", undefined)).toBe(false);
});

it("stores one line for each slice, and forgets a slice that no longer exists", () => {
  const file = temporaryFile();
  const ledger = new Map(["b", "gone", "a"].map((name) => [name, entry("passed", 1)]));
  writeLedger(file, ledger, ["b", "a", "never"]);
  expect(fs.readFileSync(file, "utf8")).toMatch(/^{\n {2}"a": .*,\n {2}"b": .*\n}\n$/);
  ledger.delete("gone");
  expect(readLedger(file)).toEqual(ledger);
});

it("says what to do about a merge conflict", () => {
  const file = temporaryFile();
  fs.writeFileSync(file, "{\n<<<<<<< HEAD\n");
  expect(() => readLedger(file)).toThrow("After a merge conflict");
});
