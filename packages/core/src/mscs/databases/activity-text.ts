/** The words that the command line and the console use for a database's sessions. */
import { duration } from "../../format/format.ts";
import type { DatabaseActivity, DatabaseSession } from "./messages.ts";

export function sessionStateText({ state, wait, blockedBy }: DatabaseSession): string {
  if (blockedBy !== null) return `blocked by ${blockedBy === 0 ? "a prepared transaction" : blockedBy}`;
  if (state === "running") return wait === null ? "running" : `running (${wait})`;
  return state === "idle" ? "idle" : "idle in a transaction";
}

/** Leaves out the idle sessions, except those that hold a lock for which another one waits. */
export function busySessions({ sessions }: DatabaseActivity): DatabaseSession[] {
  const blockers = new Set(sessions.map(({ blockedBy }) => blockedBy));
  return sessions.filter(({ state, pid }) => state !== "idle" || blockers.has(pid));
}

/** A statement's time is often below a millisecond. */
export const statementTime = (ms: number): string =>
  ms < 1000 ? `${Number(ms.toPrecision(3))} ms` : duration(ms);

/** Why no statements are listed. */
export function noStatementsText({ statementsError }: DatabaseActivity): string {
  return statementsError === null
    ? "To see the statements that cost most, add pg_stat_statements to the setting shared_preload_libraries."
    : `Cannot read pg_stat_statements: ${statementsError}.`;
}

export const signalEffects = {
  cancel: "The query fails with an error, and its transaction is rolled back. The client stays connected.",
  terminate: "The client is disconnected. Its open transaction is rolled back, and its locks are released.",
} as const;
