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

/** Failed slices first, then those that never ran on a commit, then those whose code has `changed`, then the oldest. */
export function staleFirst<Slice extends { name: string }>(
  ledger: Ledger,
  slices: readonly Slice[],
  changed: ReadonlySet<string>,
): Slice[] {
  const keyOf = ({ name }: Slice): [number, number] => {
    const entry = ledger.get(name);
    if (entry === undefined) return [1, 0];
    const reasons = [entry.result === "failed", entry.commit.endsWith(dirtyMark), changed.has(name), true];
    const rank = reasons.indexOf(true);
    return [rank, Date.parse(entry.date)];
  };
  return slices.toSorted((a, b) => keyOf(a)[0] - keyOf(b)[0] || keyOf(a)[1] - keyOf(b)[1]);
}

/** A slice that failed or was skipped may have ended early. */
export function expectedMinutes(entry: LedgerEntry | undefined): number {
  return entry?.result === "passed" ? entry.minutes : Math.max(entry?.minutes ?? 0, usualMinutes);
}

/** Whether the run would end closer to its time with this slice than without it. */
export function fitsInto(minutesLeft: number, entry: LedgerEntry | undefined): boolean {
  return minutesLeft >= expectedMinutes(entry) / 2;
}

/** Whether the slice has passed on exactly this commit. */
export function hasPassedOn(commit: string, entry: LedgerEntry | undefined): boolean {
  return entry?.result === "passed" && commit.startsWith(entry.commit);
}
