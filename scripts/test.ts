/**
 * `npm test`: sets up the checkout, then runs the selected parts of the test suite. The last line is `N passed, N failed`,
 * followed by `, N skipped` if this machine cannot run some tests.
 */
import { spawnSync } from "node:child_process";
import fs from "node:fs";
import path from "node:path";
import { root } from "./bootstrap.mjs";
import { parseArgumentsOrHelp } from "./lib/arguments.ts";
import { errorMessage } from "./lib/errors.ts";
import { interrupted, stopOnSignals, throwIfInterrupted } from "./lib/interrupt.ts";
import { setUpControllerBuilds, setUpPackages } from "./lib/setup.ts";
import { print, reportError, UserError } from "./lib/steps.ts";
import type { Part } from "./lib/test-run/part.ts";
import { ciParts, quickParts } from "./lib/test-run/parts.ts";
import { slices } from "./lib/test-run/slices.ts";
import { TestRun } from "./lib/test-run/test-run.ts";

const listOf = (parts: readonly Part[], indent = "  "): string =>
  parts.map(({ name, title }) => `${indent}${name.padEnd(21)}  ${title}`).join("\n");

const usage = `Usage: npm test -- [options]

  --ci          run the parts that CI adds to the quick check
  --long        run all slices: the long tests, at full size and with every version (several hours)
  --list        name the slices of --long
  --only LIST   run these parts or slices, comma separated
  --grep REGEX  run only the tests with a matching name (static checks and browser tests are not filtered)
  --keep        keep the data directories and logs, as a failed run does
  --help        show this help

The quick check:
${listOf(quickParts)}

With --ci:
${listOf(ciParts)}
`;

interface Options {
  selected: readonly Part[];
  grep: string;
  keep: boolean;
  long: boolean;
  list: boolean;
}

function readOptions(): Options {
  const flag = { type: "boolean", default: false } as const;
  const options = {
    only: { type: "string" },
    grep: { type: "string", default: "" },
    ci: flag,
    long: flag,
    list: flag,
    keep: flag,
  } as const;
  const { only, ci, long, ...rest } = parseArgumentsOrHelp(options, usage);
  if (only === undefined) return { ...rest, long, selected: long ? slices : ci ? ciParts : quickParts };
  const usual = [...quickParts, ...ciParts];
  const all = [...new Set([...usual, ...slices])];
  const names = only.split(",");
  const unknown = names.filter((name) => !all.some((part) => part.name === name));
  if (unknown.length > 0)
    throw new UserError(
      `Unknown part "${unknown.join(", ")}" in --only.`,
      "--help names the parts, and --list the slices.",
      2,
    );
  const selected = all.filter(({ name }) => names.includes(name));
  return { ...rest, selected, long: long || selected.some((part) => !usual.includes(part)) };
}

/** A part that throws has failed, and the next one still runs. Resolves with its line in the summary. */
async function runPart(run: TestRun, part: Part): Promise<string> {
  const begin = performance.now();
  print(`\n  ${part.title} (${part.name})`);
  try {
    const lab = part.needs && (await run.prepareMachine());
    if (part.needs === undefined || (lab?.possible && lab.tiers?.includes(part.needs))) await part.run(run);
    else run.tally.skip(part.name, lab?.why ?? lab?.backTierRefused ?? "not possible here");
  } catch (error) {
    if (interrupted()) return "";
    reportError(error);
    run.tally.fail(part.name, errorMessage(error));
  }
  return `  ${`${Math.round((performance.now() - begin) / 1000)} s`.padStart(7)}  ${part.name}`;
}

async function main(): Promise<number> {
  const { selected, grep, keep, long, list } = readOptions();
  if (list) {
    console.log(listOf(slices, ""));
    return 0;
  }
  const run = new TestRun({ isLong: long, grep });
  const cleanUp = async () => {
    await run.system?.stop(60_000);
    // Overlayfs leaves its work directories with mode 000, which only root can delete.
    if (process.getuid?.() !== 0) spawnSync("chmod", ["-R", "u+rwX", run.work]);
    if (keep || run.tally.failed.length > 0) print(`\n  Data and logs are in ${run.work}.`);
    else fs.rmSync(run.work, { recursive: true, force: true });
  };
  stopOnSignals(cleanUp);
  process.chdir(root);
  // After a plain `su`, root's PATH lacks the directories of programs such as nft and losetup.
  process.env.PATH = `${process.env.PATH ?? "/usr/bin:/bin"}:/usr/sbin:/sbin`;
  // Agents, CLIs and controllers start hundreds of times: compile their code only once.
  process.env.NODE_COMPILE_CACHE ??= path.join(run.work, "compiled");
  process.env.BULKHEAD_TEST_DATABASE = path.join(run.work, "database");
  process.env.BULKHEAD_TEST_BUILT = "1";
  if (long) process.env.BULKHEAD_LONG = "1";
  print("\nBulkhead: tests\n");
  const started: Promise<string>[] = [];
  try {
    await setUpPackages();
    await setUpControllerBuilds();
    for (const part of selected) {
      throwIfInterrupted();
      started.push(runPart(run, part));
      // The long tests need the whole machine.
      if (long || !part.isBesideNext) await Promise.all(started);
    }
  } catch (error) {
    if (interrupted()) throw error;
    reportError(error);
    run.tally.fail("setup", errorMessage(error));
  }
  const durations = await Promise.all(started);
  throwIfInterrupted();
  print(`\n${durations.join("\n")}`);
  await cleanUp();
  print("");
  run.tally.print();
  return run.tally.failed.length === 0 ? 0 : 1;
}

main().then(
  (code) => !interrupted() && process.exit(code),
  (error) => !interrupted() && process.exit(reportError(error)),
);
