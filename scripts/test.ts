/**
 * `npm test`: sets up the checkout, then runs the selected parts of the test suite. The last line is `N passed, N failed`,
 * followed by `, N skipped` if this machine cannot run some tests.
 */
import { spawnSync } from "node:child_process";
import fs from "node:fs";
import path from "node:path";
import { root } from "./bootstrap.mjs";
import { parseArgumentsOrHelp, requireNumbers } from "./lib/arguments.ts";
import { errorMessage } from "./lib/errors.ts";
import { interrupted, stopOnSignals, throwIfInterrupted } from "./lib/interrupt.ts";
import { setUpControllerBuilds, setUpPackages, setUpPrismaClient } from "./lib/setup.ts";
import { print, reportError, UserError } from "./lib/steps.ts";
import { Tally } from "./lib/tally.ts";
import { changedPart } from "./lib/test-run/changed.ts";
import { cpuName } from "./lib/test-run/cpu-name.ts";
import { fitsInto, ledgerName, readLedger } from "./lib/test-run/ledger.ts";
import type { Part } from "./lib/test-run/part.ts";
import { ciParts, quickParts } from "./lib/test-run/parts.ts";
import { installAtOnce } from "./lib/test-run/programs.ts";
import { type PartResult, runPart } from "./lib/test-run/run-part.ts";
import {
  dueSlices,
  ledgerFile,
  listSlices,
  recordSlice,
  staleSlices,
  testedCommit,
} from "./lib/test-run/slice-results.ts";
import { slices } from "./lib/test-run/slices.ts";
import { createRun } from "./lib/test-run/test-run.ts";
import { keepTimings, timingLine } from "./lib/test-run/timings.ts";

const listOf = (parts: readonly Part[]): string =>
  parts.map(({ name, title }) => `  ${name.padEnd(15)}  ${title}`).join("\n");

const usage = `Usage: npm test -- [options]

  --changed        check only what differs from the last commit, and run its nearest tests
  --ci             run the parts that CI adds to the quick check
  --stale MINUTES  run slices for about that long: failed ones first, then new ones, those whose code has changed, and the oldest
  --release        run the slices that this commit still needs for a release (under three hours)
  --long           run all slices: the long tests, at full size and with every version (several hours)
  --list           name the slices, with their latest results from ${ledgerName}
  --only LIST      run these parts or slices, comma separated
  --grep REGEX     run only the tests with a matching name (static checks and browser tests are not filtered)
  --keep           keep the data directories and logs, as a failed run does
  --help           show this help

The quick check:
${listOf(quickParts)}

With --ci:
${listOf(ciParts)}
`;

/** `.ci/run` sets this. A test that is skipped then fails, unless `allowed-skips.ts` lists it. */
const isCi = process.env.BULKHEAD_CI === "1";

interface Options {
  selected: readonly Part[];
  /** The run starts no further slice once about this time is up. */
  minutes: number;
  grep: string;
  keep: boolean;
  isLong: boolean;
  list: boolean;
}

async function readOptions(): Promise<Options> {
  const flag = { type: "boolean", default: false } as const;
  const options = {
    only: { type: "string" },
    stale: { type: "string" },
    grep: { type: "string", default: "" },
    changed: flag,
    ci: flag,
    release: flag,
    long: flag,
    list: flag,
    keep: flag,
  } as const;
  const { only, stale, changed, ci, release, long, ...rest } = parseArgumentsOrHelp(options, usage);
  // With --only, --long selects nothing, and runs a part of CI at full size.
  const choices = { only, stale, changed, ci, release, long: long && only === undefined };
  const given = Object.entries(choices).filter(([, value]) => value !== undefined && value !== false);
  if (given.length > 1)
    throw new UserError(
      `--${given[0]?.[0]} and --${given[1]?.[0]} both select tests.`,
      "Use one of them.",
      2,
    );
  if (stale !== undefined) {
    requireNumbers({ stale });
    return { ...rest, selected: await staleSlices(), minutes: Number(stale), isLong: true };
  }
  const usual = changed
    ? [changedPart]
    : release
      ? await dueSlices()
      : long
        ? slices
        : ci
          ? ciParts
          : quickParts;
  const selected = only === undefined ? usual : partsNamed(only.split(","));
  const isLong = long || selected.some((part) => slices.includes(part));
  return { ...rest, selected, minutes: Number.POSITIVE_INFINITY, isLong };
}

function partsNamed(names: readonly string[]): Part[] {
  const all = [...quickParts, ...ciParts, ...slices];
  const unknown = names.filter((name) => !all.some((part) => part.name === name));
  if (unknown.length > 0)
    throw new UserError(
      `Unknown part "${unknown.join(", ")}" in --only.`,
      "--help names the parts, and --list the slices.",
      2,
    );
  return all.filter(({ name }) => names.includes(name));
}

async function setUp(selected: readonly Part[]): Promise<void> {
  // The other builds would take longer than the checks of a change.
  const isChange = selected.includes(changedPart);
  if (!isChange) process.env.BULKHEAD_TEST_BUILT = "1";
  const checkout = setUpPackages().then(isChange ? setUpPrismaClient : setUpControllerBuilds);
  const upcoming = isCi ? [...selected, ...ciParts] : selected;
  const isWholeStage = selected === quickParts || selected === ciParts;
  const system = isWholeStage
    ? installAtOnce(upcoming.map(({ programs = {} }) => programs))
    : Promise.resolve();
  // After a failure, apt must still finish.
  await Promise.allSettled([checkout, system]);
  await Promise.all([checkout, system]);
}

async function main(): Promise<number> {
  const { selected, minutes, grep, keep, isLong, list } = await readOptions();
  if (list) {
    await listSlices();
    return 0;
  }
  const run = createRun({ isLong, grep });
  const ofSetUp = new Tally();
  const tallies = [ofSetUp];
  const cleanUp = async () => {
    for (const system of run.systems) await system.stop(60_000);
    // Overlayfs leaves its work directories with mode 000, which only root can delete.
    if (process.getuid?.() !== 0) spawnSync("chmod", ["-R", "u+rwX", run.work]);
    if (keep || tallies.some(({ failed }) => failed.length > 0))
      print(`\n  Data and logs are in ${run.work}.`);
    else fs.rmSync(run.work, { recursive: true, force: true });
  };
  stopOnSignals(cleanUp);
  process.chdir(root);
  // After a plain `su`, root's PATH lacks the directories of programs such as nft and losetup.
  process.env.PATH = `${process.env.PATH ?? "/usr/bin:/bin"}:/usr/sbin:/sbin`;
  // Agents, CLIs and controllers start hundreds of times: compile their code only once.
  process.env.NODE_COMPILE_CACHE ??= path.join(run.work, "compiled");
  process.env.BULKHEAD_TEST_DATABASE = path.join(run.work, "database");
  if (isLong) process.env.BULKHEAD_LONG = "1";
  print("\nBulkhead: tests\n");
  const started: Promise<PartResult>[] = [];
  try {
    const commit = await testedCommit();
    await setUp(selected);
    for (const part of selected) {
      throwIfInterrupted();
      const isSlice = slices.includes(part);
      const latest = isSlice ? readLedger(ledgerFile).get(part.name) : undefined;
      // The first one always runs, or a slice that is longer than the usual run never would.
      if (started.length > 0 && !fitsInto(minutes - performance.now() / 60_000, latest)) break;
      const tally = new Tally();
      tallies.push(tally);
      const result = runPart({ ...run, tally }, part, isCi);
      started.push(result);
      // The long tests need the whole machine.
      if (isLong || !part.isBesideNext) await Promise.all(started);
      // Some of a slice's tests say nothing about the slice.
      if (isSlice && grep === "" && !interrupted()) await recordSlice(await result, commit);
    }
  } catch (error) {
    if (interrupted()) throw error;
    reportError(error);
    ofSetUp.fail("setup", errorMessage(error));
  }
  const results = await Promise.all(started);
  throwIfInterrupted();
  const durations = [
    ...results.map(({ name, seconds }) => timingLine(seconds, name)),
    timingLine(performance.now() / 1000, `in all, on ${cpuName()}`),
  ].join("\n");
  print(`\n${durations}`);
  if (!selected.includes(changedPart))
    print(`\n  The timing reports are in ${keepTimings(path.join(run.work, "logs"), durations)}.`);
  await cleanUp();
  print("");
  const total = new Tally();
  for (const tally of tallies) total.add(tally);
  total.print();
  return total.failed.length === 0 ? 0 : 1;
}

main().then(
  (code) => !interrupted() && process.exit(code),
  (error) => !interrupted() && process.exit(reportError(error)),
);
