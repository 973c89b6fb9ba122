/**
 * An exploration is deterministic, so it has the same result until its inputs change. A committed file has the digest of the inputs with
 * which each one last passed, because CI starts without a cache.
 */
import { createHash } from "node:crypto";
import fs from "node:fs";
import path from "node:path";
import { root } from "../../bootstrap.mjs";
import { print } from "../steps.ts";
import { runProjects } from "./runners.ts";
import type { TestRun } from "./test-run.ts";

export const exploredName = "scripts/explored.json";

/** The code that the test can reach, without comments and types, and the versions of Node and of all packages. */
export async function digestOfInputs(file: string): Promise<string> {
  const { build } = await import("esbuild");
  const { outputFiles } = await build({
    entryPoints: [path.resolve(root, file)],
    absWorkingDir: root,
    bundle: true,
    write: false,
    minifyWhitespace: true,
    format: "esm",
    platform: "node",
    external: ["vitest"],
    logLevel: "error",
  });
  const hash = createHash("sha256").update(fs.readFileSync(path.join(root, "package-lock.json")));
  for (const { contents } of outputFiles) hash.update(contents);
  return hash.digest("hex");
}

export async function runExplorations(run: TestRun): Promise<void> {
  const { exploration } = await import("../../../vitest.config.ts");
  const record = path.join(root, exploredName);
  const passed = JSON.parse(fs.readFileSync(record, "utf8")) as Record<string, string>;
  const current: Record<string, string> = {};
  for (const file of exploration) current[file] = await digestOfInputs(file);
  // The record says nothing about the long variants.
  const changed = exploration.filter((file) => run.isLong || current[file] !== passed[file]);
  for (const file of exploration.filter((each) => !changed.includes(each)))
    run.tally.record(`${file} has passed with these inputs`, true);
  if (changed.length === 0) return;
  await runProjects(run, "exploration", { args: changed, inBackground: true });
  if (run.grep !== "" || run.tally.failed.length + run.tally.skipped.length > 0) return;
  fs.writeFileSync(record, `${JSON.stringify(current, null, 2)}\n`);
  print(`    Recorded in ${exploredName}. Commit it, and CI won't repeat these explorations.`);
}
