/** Runs Vitest and Playwright, and counts their results. */
import fs from "node:fs";
import path from "node:path";
import { root } from "../../bootstrap.mjs";
import { findChromium } from "../chromium.ts";
import { attempt, type RunResult } from "../run.ts";
import { runtimeNode } from "../setup.ts";
import { print } from "../steps.ts";
import { progressIn } from "./progress.ts";
import type { TestRun } from "./test-run.ts";

export interface VitestOptions {
  env?: NodeJS.ProcessEnv;
  /** A script, with its arguments, through which Node runs Vitest. */
  wrapper?: string[];
  /** More arguments, such as the files to run. */
  args?: readonly string[];
  /** A regular expression for the names of the tests. `--grep` narrows it further. */
  names?: string;
  /** Runs only the tests with the tag `long`. */
  onlyTagged?: boolean;
  /** Runs at a low priority, and shows no progress. At the lowest, a busy machine would starve it. */
  inBackground?: boolean;
}

const reporter = (name: string): string => path.join(import.meta.dirname, `${name}-reporter.ts`);

/** Runs the projects of the root configuration whose names start with `name`. */
export function runProjects(run: TestRun, name: string, options: VitestOptions = {}): Promise<void> {
  const args = ["--config=vitest.config.ts", `--project=${name}*`, ...(options.args ?? [])];
  return vitest(run, name, { ...options, args });
}

/** Runs test files of the root configuration, whichever projects they belong to. */
export function runFiles(run: TestRun, files: readonly string[]): Promise<void> {
  return vitest(run, "files", { args: ["--config=vitest.config.ts", ...files] });
}

/** Runs the tests in a folder of `e2e/src`. */
export function runSuite(run: TestRun, folder: string, options: VitestOptions): Promise<void> {
  const args = [`--config=e2e/src/${folder}/vitest.config.ts`, ...(options.args ?? [])];
  return vitest(run, folder, { ...options, args });
}

async function vitest(run: TestRun, name: string, options: VitestOptions): Promise<void> {
  const { tally, isLong, grep } = run;
  const { args = [], names = "", env = {}, wrapper = [], onlyTagged = false, inBackground = false } = options;
  const directory = run.logDirectory(name);
  const file = path.join(directory, "report.json");
  const pattern = `^(?=.*(?:${grep}))(?=${names})`;
  const argv = [
    ...(inBackground ? ["nice", "-n", "10"] : []),
    runtimeNode(),
    ...wrapper,
    path.join(root, "node_modules/vitest/vitest.mjs"),
    "run",
    ...args,
    ...["verbose", reporter("progress"), reporter("json")].map((each) => `--reporter=${each}`),
    `--outputFile.json=${file}`,
    ...(isLong ? [] : ["--tags-filter=!long"]),
    ...(onlyTagged ? ["--tags-filter=long"] : []),
    ...(grep + names === "" ? [] : [`--testNamePattern=${pattern}`, "--passWithNoTests"]),
  ];
  const failedBefore = tally.failed.length;
  const result = await runLogged(argv, { directory, env, inBackground });
  const hasReport = tally.vitest(
    file,
    ({ tags, ancestorTitles, title }) =>
      (tags.includes("long") ? isLong : !onlyTagged) &&
      new RegExp(pattern).test([...ancestorTitles, title].join(" > ")),
  );
  if (!hasReport || (result.code !== 0 && tally.failed.length === failedBefore))
    tally.fail(name, `Vitest exited with ${result.code}: ${result.output.slice(-400)}`);
}

/** Runs the tests of `e2e/browser` that Playwright's arguments select. */
export async function runBrowser(
  run: TestRun,
  env: NodeJS.ProcessEnv,
  selection: readonly string[],
): Promise<void> {
  const { tally } = run;
  const chromium = await findChromium();
  if (chromium === null) return tally.skip("browser tests", "Chromium is missing and could not be installed");
  const directory = run.logDirectory("browser");
  const file = path.join(directory, "report.json");
  const argv = [
    runtimeNode(),
    path.join(root, "node_modules/@playwright/test/cli.js"),
    "test",
    "--config=e2e/playwright.config.ts",
    `--reporter=list,json,${reporter("browser")}`,
    `--output=${path.join(directory, "results")}`,
    ...selection,
  ];
  const failedBefore = tally.failed.length;
  const own = { CHROMIUM_PATH: chromium, PLAYWRIGHT_JSON_OUTPUT_NAME: file };
  const { code, output } = await runLogged(argv, { directory, env: { ...env, ...own }, inBackground: false });
  if (!tally.playwright(file) || (code !== 0 && tally.failed.length === failedBefore))
    tally.fail("browser tests", `Playwright exited with ${code}: ${output.slice(-400)}`);
}

async function runLogged(
  [file = "", ...args]: readonly string[],
  { directory, env, inBackground }: { directory: string; env: NodeJS.ProcessEnv; inBackground: boolean },
): Promise<RunResult> {
  const log = path.join(directory, "output.log");
  const held: string[] = [];
  const onLine = (line: string): void => {
    const progress = progressIn(line);
    if (progress === null) fs.appendFileSync(log, line === "" ? "" : `${line}\n`);
    else if (inBackground) held.push(progress);
    else print(progress);
  };
  const own = { BULKHEAD_TEST_LOGS: directory, NO_COLOR: "1", FORCE_COLOR: undefined };
  const result = await attempt(file, args, { cwd: root, env: { ...env, ...own }, onLine });
  if (result.code !== 0) print([...held, `    The tests' output is in ${log}`].join("\n"));
  return result;
}
