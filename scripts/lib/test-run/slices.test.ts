import { globSync } from "node:fs";
import path from "node:path";
import { expect, it } from "vitest";
import { root } from "../../bootstrap.mjs";
import { ciParts, quickParts } from "./parts.ts";
import { slices } from "./slices.ts";

const parts = [...new Set([...quickParts, ...ciParts, ...slices])];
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
