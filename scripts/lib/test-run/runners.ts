/** Runs Vitest and Playwright, and counts their results. */
import fs from "node:fs";
import path from "node:path";
import { root } from "../../bootstrap.mjs";
import { findChromium } from "../chromium.ts";
import { attempt } from "../run.ts";
import { runtimeNode } from "../setup.ts";
import { print } from "../steps.ts";
import type { TestRun } from "./test-run.ts";

export interface VitestOptions {
  env?: NodeJS.ProcessEnv;
  /** A script, with its arguments, through which Node runs Vitest. */
  wrapper?: string[];
}

interface VitestCall extends VitestOptions {
  name: string;
  args: string[];
  /** Runs at a low priority, and prints its output only at the end. At the lowest, a busy machine would starve it. */
  inBackground?: boolean;
}

/** Runs the projects of the root configuration whose names start with `name`. */
export function runProjects(run: TestRun, name: string, { inBackground = false } = {}): Promise<void> {
  const progress = inBackground
    ? []
    : [`--reporter=${path.join(import.meta.dirname, "progress-reporter.ts")}`];
  const args = ["--config=vitest.config.ts", `--project=${name}*`, "--reporter=minimal", ...progress];
  return vitest(run, { name, args, inBackground });
}

/** Runs the tests in a folder of `e2e/src`, and prints each one with its duration. */
export function runSuite(run: TestRun, folder: string, options: VitestOptions): Promise<void> {
  const args = [`--config=e2e/src/${folder}/vitest.config.ts`, "--reporter=verbose"];
  return vitest(run, { name: folder, args, ...options });
}

async function vitest(
  { tally, work, isLong, grep }: TestRun,
  { name, args, env = {}, wrapper = [], inBackground = false }: VitestCall,
): Promise<void> {
  const file = path.join(fs.mkdtempSync(path.join(work, "vitest-")), "report.json");
  const argv = [
    ...wrapper,
    path.join(root, "node_modules/vitest/vitest.mjs"),
    "run",
    ...args,
    `--reporter=${path.join(import.meta.dirname, "json-reporter.ts")}`,
    `--outputFile.json=${file}`,
    ...(isLong ? [] : ["--tags-filter=!long"]),
    ...(grep === "" ? [] : [`--testNamePattern=${grep}`]),
  ];
  const options = { cwd: root, inherit: !inBackground, env };
  const { code, output } = await (inBackground
    ? attempt("nice", ["-n", "10", runtimeNode(), ...argv], options)
    : attempt(runtimeNode(), argv, options));
  if (inBackground && code !== 0) print(output);
  const failedBefore = tally.failed.length;
  const hasReport = tally.vitest(
    file,
    ({ tags, fullName }) => (isLong || !tags.includes("long")) && new RegExp(grep).test(fullName),
  );
  if (!hasReport || (code !== 0 && tally.failed.length === failedBefore))
    tally.fail(name, `Vitest exited with ${code}`);
}

/** Runs the tests of `e2e/browser` that Playwright's arguments select, or all of them. */
export async function runBrowser(
  { tally, work }: TestRun,
  env: NodeJS.ProcessEnv,
  selection: string[] = [],
): Promise<void> {
  const chromium = await findChromium();
  if (chromium === null) return tally.skip("browser tests", "Chromium is missing and could not be installed");
  const file = path.join(fs.mkdtempSync(path.join(work, "playwright-")), "report.json");
  const program = path.join(root, "node_modules/@playwright/test/cli.js");
  const args = [program, "test", "--config=e2e/playwright.config.ts", "--reporter=list,json", ...selection];
  const { code } = await attempt(runtimeNode(), args, {
    cwd: root,
    inherit: true,
    env: { ...env, CHROMIUM_PATH: chromium, PLAYWRIGHT_JSON_OUTPUT_NAME: file },
  });
  const failedBefore = tally.failed.length;
  if (!tally.playwright(file) || (code !== 0 && tally.failed.length === failedBefore))
    tally.fail("browser tests", `Playwright exited with ${code}`);
}
