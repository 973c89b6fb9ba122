/** The ledger of each slice's latest result, and what follows from it: which slices run next, and which a release still needs. */
import fs from "node:fs";
import { errorMessage } from "../errors.ts";
import { UserError } from "../steps.ts";
import type { PartResult } from "./run-part.ts";

export const ledgerName = "scripts/ledger.json";

export interface LedgerEntry {
  result: PartResult["result"];
  /** Ends in `-dirty` if the tested files were not those of the commit. */
  commit: string;
  /** When the slice ended. */
  date: string;
  minutes: number;
  cpu: string;
}

export type Ledger = ReadonlyMap<string, LedgerEntry>;

export const dirtyMark = "-dirty";

/** The average duration of a slice. */
const usualMinutes = 7;

export function readLedger(file: string): Ledger {
  try {
    return new Map(Object.entries(JSON.parse(fs.readFileSync(file, "utf8")) as Record<string, LedgerEntry>));
  } catch (error) {
    throw new UserError(
      `Cannot read ${file}: ${errorMessage(error)}.`,
      "After a merge conflict, check out either version of it.",
    );
  }
}

/** Keeps only the slices in `names`, each on one line, so that git can merge the results of two clones. */
export function writeLedger(file: string, ledger: Ledger, names: readonly string[]): void {
  const lines = names
    .filter((name) => ledger.has(name))
    .toSorted()
    .map((name) => `  ${JSON.stringify(name)}: ${JSON.stringify(ledger.get(name))}`);
  fs.writeFileSync(`${file}.new`, `{\n${lines.join(",\n")}\n}\n`);
  fs.renameSync(`${file}.new`, file);
}

/** Failed slices first, then those that never ran on a commit, then the oldest. */
export function staleFirst<Slice extends { name: string }>(
  ledger: Ledger,
  slices: readonly Slice[],
): Slice[] {
  const keyOf = ({ name }: Slice): [number, number] => {
    const entry = ledger.get(name);
    if (entry === undefined) return [1, 0];
    const rank = entry.result === "failed" ? 0 : entry.commit.endsWith(dirtyMark) ? 1 : 2;
    return [rank, Date.parse(entry.date)];
  };
  return slices.toSorted((a, b) => keyOf(a)[0] - keyOf(b)[0] || keyOf(a)[1] - keyOf(b)[1]);
}

/** Whether the run would end closer to its time with this slice than without it. */
export function fitsInto(minutesLeft: number, entry: LedgerEntry | undefined): boolean {
  // A slice that failed or was skipped may have ended early.
  const expected = entry?.result === "passed" ? entry.minutes : Math.max(entry?.minutes ?? 0, usualMinutes);
  return minutesLeft >= expected / 2;
}

export interface History {
  /** The commit to be released. */
  head: string;
  /** Its ancestors after the previous release, and itself. */
  sinceRelease: readonly string[];
}

/** An upgrade must have passed on the released commit itself, and any other slice since the previous release. */
export function countsForRelease(
  { isUpgrade = false }: { isUpgrade?: boolean },
  entry: LedgerEntry | undefined,
  { head, sinceRelease }: History,
): boolean {
  const commits = isUpgrade ? [head] : sinceRelease;
  return entry?.result === "passed" && commits.some((commit) => commit.startsWith(entry.commit));
}
