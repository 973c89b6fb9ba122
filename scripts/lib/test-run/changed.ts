/** `npm test -- --changed`: checks the files that differ from the last commit, and runs their nearest tests. */
import fs from "node:fs";
import path from "node:path";
import { fileURLToPath } from "node:url";
import { root } from "../../bootstrap.mjs";
import { run as runProgram } from "../run.ts";
import { setUpControllerBuilds, setUpPostgres } from "../setup.ts";
import { print } from "../steps.ts";
import type { Part } from "./part.ts";
import { type Imports, importersOf, type TestFile, testsNear } from "./related-files.ts";
import { runFiles } from "./runners.ts";
import { checkFiles, shellCheck } from "./static-checks.ts";
import type { TestRun } from "./test-run.ts";

export const changedPart: Part = {
  name: "changed",
  title: "What differs from the last commit",
  programs: shellCheck,
  run: checkChanges,
};

async function checkChanges(run: TestRun): Promise<void> {
  const changed = await changedFiles();
  if (changed.length === 0) return print("    Nothing differs.");
  const [imports, tests] = await Promise.all([readImports(), testFiles()]);
  const near = new Map(changed.map((file) => [file, testsNear(file, tests, imports)]));
  const selected = [...new Set([...near.values()].flat())];
  const existing = changed.filter((name) => fs.existsSync(path.join(root, name)));
  const untested = existing.filter((name) => near.get(name)?.length === 0);
  print(`    Changed files: ${changed.length}. Test files: ${selected.length}.`);
  if (untested.length > 0) print(`    No test runs for: ${untested.join(", ")}`);
  await Promise.all([checkFiles(run, existing, importersOf(changed, imports)), runTests(run, selected)]);
}

async function runTests(run: TestRun, tests: readonly TestFile[]): Promise<void> {
  if (tests.length === 0) return;
  await setUpPostgres();
  // The builds take longer than all else, so quick tests get by with earlier ones.
  const wasBuilt = fs.existsSync(path.join(root, "agents/node/dist"));
  if (!wasBuilt || tests.some(({ isQuick }) => !isQuick)) await setUpControllerBuilds();
  await runFiles(
    run,
    tests.map(({ name }) => name),
  );
}

/** Includes new and deleted files, and both names of a renamed one. */
async function changedFiles(): Promise<string[]> {
  const status = ["status", "--porcelain", "-z", "--untracked-files=all", "--no-renames"];
  const entries = (await runProgram("git", status, { cwd: root })).split("\0");
  return [...new Set(entries.filter((entry) => entry !== "").map((entry) => entry.slice(3)))];
}

async function readImports(): Promise<Imports> {
  const { sourceFiles } = await import("@bulkhead/tidy/source");
  const resolved = (name: string, target: string): string[] => {
    if (target.startsWith(".")) return [path.join(path.dirname(name), target)];
    try {
      return target.startsWith("@bulkhead/")
        ? [path.relative(root, fileURLToPath(import.meta.resolve(target)))]
        : [];
    } catch {
      // The type check reports an import that leads nowhere.
      return [];
    }
  };
  return new Map(
    sourceFiles().map(({ name, imports }) => [name, imports.flatMap(({ target }) => resolved(name, target))]),
  );
}

/** The tests that need no lab, except the long ones. */
async function testFiles(): Promise<TestFile[]> {
  const { projects } = await import("../../../vitest.config.ts");
  const found = new Map<string, TestFile>();
  for (const { name: project, include } of projects)
    for (const name of fs.globSync(include, { cwd: root, exclude: ["**/node_modules", "**/*.long.test.ts"] }))
      if (!found.has(name)) found.set(name, { name, isQuick: project.startsWith("unit") });
  return [...found.values()];
}
