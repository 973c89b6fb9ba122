/** Replaces one of the admin's files, but only with a text that its own program accepts. */
import { existsSync, realpathSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { errorText } from "@bulkhead/core/fleet";
import type { RunCommand } from "@bulkhead/runtime";
import { succeed } from "./step.ts";

export interface Replacement {
  path: string;
  text: string;
  /** Rejects if the file at this path would not work. */
  check(candidate: string): Promise<unknown>;
}

/** Resolves with a sentence that names the old file's copy. */
export async function replaceFile(run: RunCommand, { path, text, check }: Replacement): Promise<string> {
  const real = realpathSync(path);
  const candidate = `${real}.bulkhead-new`;
  let kept = `${real}.before-bulkhead`;
  for (let number = 2; existsSync(kept); number += 1) kept = `${real}.before-bulkhead-${number}`;
  try {
    // A copy has the owner, the mode and the SELinux label of the original.
    await succeed(run, ["cp", "--archive", real, candidate]);
    writeFileSync(candidate, text, { flush: true });
    await check(candidate);
    await succeed(run, ["cp", "--archive", real, kept]);
    renameSync(candidate, real);
  } catch (error) {
    throw new Error(`${path} was left as it is:\n${errorText(error).replaceAll(candidate, path)}`);
  } finally {
    rmSync(candidate, { force: true });
  }
  return `The old ${path} is kept as ${kept}.`;
}
