/** Runs one part of the test suite, or records why this machine cannot. */
import { errorMessage } from "../errors.ts";
import { interrupted } from "../interrupt.ts";
import { print, reportError } from "../steps.ts";
import { isAllowedSkip } from "./allowed-skips.ts";
import type { Part } from "./part.ts";
import { installPrograms } from "./programs.ts";
import type { TestRun } from "./test-run.ts";

export interface PartResult {
  name: string;
  /** A part has passed only if it ran tests, and skipped none but the allowed ones. */
  result: "passed" | "failed" | "skipped";
  seconds: number;
}

/** A part that throws has failed. In CI, so has one that skips anything but the allowed tests. */
export async function runPart(run: TestRun, part: Part, isCi: boolean): Promise<PartResult> {
  const { tally } = run;
  const begin = performance.now();
  print(`\n  ${part.title} (${part.name})`);
  try {
    if (await prepare(run, part)) await part.run(run);
  } catch (error) {
    if (!interrupted()) {
      reportError(error);
      tally.fail(part.name, errorMessage(error));
    }
  }
  const isUnexpected = (skip: string): boolean => !isAllowedSkip(part.name, skip);
  const isComplete = tally.passed > 0 && !tally.skipped.some(isUnexpected);
  const result = tally.failed.length > 0 ? "failed" : isComplete ? "passed" : "skipped";
  // After a failure, the tests that it has skipped would only bury it.
  if (isCi && result !== "failed") tally.failSkipped(isUnexpected);
  return { name: part.name, result, seconds: (performance.now() - begin) / 1000 };
}

/** Resolves with whether the part can run. */
async function prepare(run: TestRun, { name, needs, programs = {} }: Part): Promise<boolean> {
  const lab = needs && (await run.prepareMachine());
  if (needs !== undefined && !(lab?.possible && lab.tiers?.includes(needs))) {
    run.tally.skip(name, lab?.why ?? lab?.backTierRefused ?? "not possible here");
    return false;
  }
  // The lab also starts without some of its packages, and then omits their services.
  const missing = [...(lab?.missingPackages ?? []), ...(await installPrograms(programs))];
  if (missing.length > 0) run.tally.skip(name, `these packages are missing: ${missing.join(" ")}`);
  // The other parts can run without root, and skip each test whose program is missing.
  return missing.length === 0 || needs !== "back";
}
