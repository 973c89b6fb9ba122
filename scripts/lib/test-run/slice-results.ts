/** Compares the ledger with the commits of this checkout, to record, select and list slices. */
import path from "node:path";
import { root } from "../../bootstrap.mjs";
import { attempt } from "../run.ts";
import { print } from "../steps.ts";
import { cpuName } from "./cpu-name.ts";
import { exploredName } from "./explorations.ts";
import {
  dirtyMark,
  expectedMinutes,
  hasPassedOn,
  type Ledger,
  ledgerName,
  readLedger,
  staleFirst,
  writeLedger,
} from "./ledger.ts";
import type { Part } from "./part.ts";
import type { PartResult } from "./run-part.ts";
import { codeOf, isForRelease } from "./slice-schedule.ts";
import { slices } from "./slices.ts";

export const ledgerFile = path.join(root, ledgerName);

/** The lines of the output; none if git fails. */
async function git(...args: string[]): Promise<string[]> {
  const { code, stdout } = await attempt("git", args, { cwd: root });
  return code === 0 ? stdout.split("\n").filter((line) => line !== "") : [];
}

/** The commit, marked as dirty if any file but the records of results differs from it. */
export async function testedCommit(): Promise<string> {
  const [commit = "unknown"] = await git("rev-parse", "--short=8", "HEAD");
  const changes = await git(
    "status",
    "--porcelain",
    "--untracked-files=all",
    "--",
    `:!${ledgerName}`,
    `:!${exploredName}`,
  );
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

/** The slices whose code or tests differ from the commit of their latest result, or whose commit git doesn't know. */
async function changedSlices(ledger: Ledger): Promise<Set<string>> {
  const changed = new Set<string>();
  for (const slice of slices) {
    const commit = ledger.get(slice.name)?.commit;
    if (commit === undefined) continue;
    const { code } = await attempt("git", ["diff", "--quiet", commit, "--", ...codeOf(slice)], { cwd: root });
    if (code !== 0) changed.add(slice.name);
  }
  return changed;
}

export async function staleSlices(): Promise<Part[]> {
  const ledger = readLedger(ledgerFile);
  return staleFirst(ledger, slices, await changedSlices(ledger));
}

/** The slices that must still pass before this commit can be released. */
export async function dueSlices(): Promise<Part[]> {
  const [ledger, commit] = [readLedger(ledgerFile), await testedCommit()];
  const isDue = (name: string): boolean =>
    commit.endsWith(dirtyMark) || !hasPassedOn(commit, ledger.get(name));
  return slices.filter(({ name }) => isForRelease(name) && isDue(name));
}

/** Standard output has one line per slice, which begins with its name. */
export async function listSlices(): Promise<void> {
  const ledger = readLedger(ledgerFile);
  const [due, changed] = [await dueSlices(), await changedSlices(ledger)];
  for (const slice of slices) {
    const entry = ledger.get(slice.name);
    const latest = entry ? `${entry.result.padEnd(7)} ${entry.date.slice(0, 10)}` : "never ran";
    const mark = due.includes(slice) ? "due" : changed.has(slice.name) ? "changed" : "";
    console.log(`${slice.name.padEnd(28)}  ${latest.padEnd(18)}  ${mark.padEnd(7)}  ${slice.title}`);
  }
  const minutes = due.reduce((sum, { name }) => sum + expectedMinutes(ledger.get(name)), 0);
  print(
    `\nSlices that are due before this commit can be released: ${due.length}, about ${Math.round(minutes)} minutes.`,
  );
}
