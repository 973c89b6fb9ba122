/** Finds the test files beside the source that do more with `--long` than in CI. */
import fs from "node:fs";
import path from "node:path";
import { root } from "../../bootstrap.mjs";

const testFiles = ["{agents,apps,packages}/*/src/**/*.{test,fuzz}.ts", "scripts/*.test.ts"];

/** A file qualifies by its name, by a test with the tag, or by choosing its sizes from the environment. */
export function filesWithLongVariants(): string[] {
  return fs
    .globSync(testFiles, { cwd: root })
    .filter(
      (name) =>
        name.includes(".long.") ||
        /\btags: (\[[^\]]*)?"long"|\bBULKHEAD_LONG\b/.test(fs.readFileSync(path.join(root, name), "utf8")),
    )
    .sort();
}
