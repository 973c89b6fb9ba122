import { expect, it } from "vitest";
import { importersOf, testsNear } from "./related-files.ts";

const imports = new Map([
  ["a/index.ts", ["a/pool.ts"]],
  ["b/direct.test.ts", ["a/pool.ts"]],
  ["b/indirect.test.ts", ["a/index.ts"]],
]);
const tests = [
  ...["a/other.test.ts", "a/deeper/pool.test.ts", "b/indirect.test.ts"].map((name) => ({
    name,
    isQuick: true,
  })),
  ...["a/pool.lab.test.ts", "a/slow.lab.test.ts", "b/direct.test.ts"].map((name) => ({
    name,
    isQuick: false,
  })),
];
const near = (file: string) => testsNear(file, tests, imports).map(({ name }) => name);

it("selects the tests beside a file and those that import it directly", () => {
  expect(near("a/pool.ts")).toEqual(["a/other.test.ts", "a/pool.lab.test.ts", "b/direct.test.ts"]);
});

it("runs a changed test alone", () => {
  expect(near("a/other.test.ts")).toEqual(["a/other.test.ts"]);
});

it("finds only the direct importers", () => {
  expect(importersOf(["a/pool.ts"], imports)).toEqual(["a/index.ts", "b/direct.test.ts"]);
});
