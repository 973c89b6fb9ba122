/** The manual's source files, and their names below `/manual`. */
import fs from "node:fs";
import path from "node:path";
import { root } from "../../bootstrap.mjs";

/** The pages for contributors stay in the repository. */
const forContributors = /^docs\/(internals\/|architecture\.md|contributing\.md)/;

/** Paths from the repository's root. */
export function manualSources(): string[] {
  return fs
    .globSync("docs/**/*.*", { cwd: root })
    .filter((source) => !forContributors.test(source))
    .sort();
}

/** `docs/reference/api.md` becomes `reference/api`, and `docs/README.md` becomes `index`. */
export function nameOf(source: string): string {
  return path
    .relative("docs", source)
    .replace(/README\.md$/, "index")
    .replace(/\.md$/, "");
}
