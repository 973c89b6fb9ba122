/** Records and lists the results of slices, with the commits of this checkout. */
import path from "node:path";
import { root } from "../../bootstrap.mjs";
import { releases } from "../releases.ts";
import { attempt } from "../run.ts";
import { print } from "../steps.ts";
import { cpuName } from "./cpu-name.ts";
import { countsForRelease, dirtyMark, ledgerName, readLedger, writeLedger } from "./ledger.ts";
import type { PartResult } from "./run-part.ts";
import { slices } from "./slices.ts";

export const ledgerFile = path.join(root, ledgerName);

/** The lines of the output; none if git fails. */
async function git(...args: string[]): Promise<string[]> {
  const { code, stdout } = await attempt("git", args, { cwd: root });
  return code === 0 ? stdout.split("\n").filter((line) => line !== "") : [];
}

/** The commit, marked as dirty if any file but the ledger differs from it. */
export async function testedCommit(): Promise<string> {
  const [commit = "unknown"] = await git("rev-parse", "--short=8", "HEAD");
  const changes = await git("status", "--porcelain", "--untracked-files=all", "--", `:!${ledgerName}`);
  return changes.length === 0 ? commit : `${commit}${dirtyMark}`;
}

/** `commitAtStart` is that of the start of the run, which made the builds. */
export async function recordSlice(
  { name, result, seconds }: PartResult,
  commitAtStart: string,
): Promise<void> {
  const isSame = commitAtStart.endsWith(dirtyMark) || commitAtStart === (await testedCommit());
  const entry = {
    result,
    commit: isSame ? commitAtStart : `${commitAtStart}${dirtyMark}`,
    date: new Date().toISOString().replace(/\.\d+/, ""),
    minutes: Math.round(seconds / 6) / 10,
    cpu: cpuName(),
  };
  const names = slices.map((slice) => slice.name);
  writeLedger(ledgerFile, new Map(readLedger(ledgerFile)).set(name, entry), names);
  print(`    Recorded in ${ledgerName}: ${result} on ${entry.commit}.`);
}

/** Standard output has one line per slice, which begins with its name. */
export async function listSlices(): Promise<void> {
  const ledger = readLedger(ledgerFile);
  const [head = ""] = await git("rev-parse", "HEAD");
  const history = { head, sinceRelease: await git("rev-list", `${releases.at(-1)?.commit}..HEAD`) };
  const due = slices.filter((slice) => !countsForRelease(slice, ledger.get(slice.name), history));
  for (const slice of slices) {
    const entry = ledger.get(slice.name);
    const latest = entry ? `${entry.result.padEnd(7)} ${entry.date.slice(0, 10)}` : "never ran";
    const mark = due.includes(slice) ? "due" : "";
    console.log(`${slice.name.padEnd(22)}  ${latest.padEnd(18)}  ${mark.padEnd(3)}  ${slice.title}`);
  }
  print(`\n${due.length} of ${slices.length} slices are due before this commit can be released.`);
}
