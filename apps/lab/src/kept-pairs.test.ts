import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { choosePairs } from "./kept-pairs.ts";
import { type LabPaths, labPaths } from "./paths.ts";

/** A data directory with these files below `lab`. */
function dataWith(...files: string[]): LabPaths {
  const data = mkdtempSync(join(tmpdir(), "bulkhead-kept-"));
  onTestFinished(() => rmSync(data, { recursive: true }));
  for (const file of files.map((name) => join(data, "lab", name))) {
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, "");
  }
  return labPaths(data);
}

it("runs the recommended site in a new directory, and again once that has its disks", () => {
  const paths = dataWith();
  expect(choosePairs(paths, null)).toBe("recommended");
  for (const name of ["seed", "disk-db-1.img"]) writeFileSync(join(paths.data, "lab", name), "");
  expect(choosePairs(paths, null)).toBe("recommended");
});

it("keeps the last choice, which may add a second pair", () => {
  const paths = dataWith();
  expect(choosePairs(paths, "one")).toBe("one");
  expect(choosePairs(paths, null)).toBe("one");
  expect(choosePairs(paths, "two")).toBe("two");
  expect(choosePairs(paths, null)).toBe("two");
});

it.each([
  ["one", "recommended"],
  ["recommended", "one"],
  ["recommended", "replicated"],
  ["replicated", "by-hand"],
] as const)("refuses to turn %s into %s", (kept, wanted) => {
  const paths = dataWith();
  choosePairs(paths, kept);
  expect(() => choosePairs(paths, wanted)).toThrow(
    `has the lab of --pairs ${kept}. To keep it, omit --pairs.`,
  );
  expect(choosePairs(paths, null)).toBe(kept);
});

it.each([
  ["one", []],
  ["one", ["disk-sql.img", "disk-queue.img"]],
  ["by-hand", ["disk-sql.img", "disk-sql-2.img"]],
  ["two", ["disk-sql.img", "disk-sql-2.img", "disks/db-3/var/upper/lib/bulkhead/identity.json"]],
  ["replicated", ["disk-db-1.img", "disk-db-2.img"]],
  ["replicated-and-by-hand", ["disk-db-1.img", "disk-db-3.img"]],
])("recognizes %s in a directory of 0.6.0 with %j", (pairs, files) => {
  expect(choosePairs(dataWith("seed", ...files), null)).toBe(pairs);
});
