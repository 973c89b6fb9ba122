import { existsSync, globSync, readFileSync } from "node:fs";
import path from "node:path";
import { expect, it } from "vitest";
import { root } from "../../bootstrap.mjs";
import { filesWithLongVariants } from "./long-variants.ts";
import { ciParts, quickParts } from "./parts.ts";
import { codeOfSlices } from "./slice-schedule.ts";
import { slices } from "./slices.ts";

const parts = [...quickParts, ...ciParts, ...slices];
const covered = parts.flatMap(({ covers = [] }) => covers);
const files = globSync(["src/**/*.test.ts", "browser/*.spec.ts"], { cwd: path.join(root, "e2e") });
const isIn = (file: string, place: string) => file === place || path.dirname(file) === place;

it("runs every end-to-end test in some part", () => {
  expect(files.filter((file) => !covered.some((place) => isIn(file, place)))).toEqual([]);
});

it("names only tests that exist", () => {
  expect(covered.filter((place) => !files.some((file) => isIn(file, place)))).toEqual([]);
});

it("gives each part its own name", () => {
  expect(new Set(parts.map(({ name }) => name)).size).toBe(parts.length);
});

it("finds each kind of long variant, and no other file", () => {
  const found = filesWithLongVariants();
  for (const name of [
    "apps/lab/src/lab.long.test.ts",
    "agents/node/src/bundle.test.ts",
    "packages/spec/src/names.fuzz.ts",
  ])
    expect(found).toContain(name);
  expect(found).not.toContain("packages/core/src/mscs/replication/decide.test.ts");
});

it("leaves the choice of a size to the test file, where the slices look for it", () => {
  const helpers = globSync("{agents,apps,packages}/*/src/**/*.ts", { cwd: root }).filter(
    (name) =>
      !/\.(test|fuzz)\.ts$/.test(name) &&
      readFileSync(path.join(root, name), "utf8").includes("BULKHEAD_LONG"),
  );
  // Its test reads the variable too.
  expect(helpers).toEqual(["agents/wlbs/src/testing/faults/high-load-scenario.ts"]);
});

it("knows the code of every slice, by paths that exist", () => {
  expect(slices.filter(({ name }) => !codeOfSlices.some(([names]) => names.test(name)))).toEqual([]);
  const paths = codeOfSlices.flatMap(([, each]) => each);
  expect(paths.filter((place) => !existsSync(path.join(root, place)))).toEqual([]);
});
