/** Judges the runs of a worker's unit on the host that holds it: when to start it, when it counts as running, and when to give it up. */
import { backoffMs } from "../../fleet/index.ts";
import type { WorkerFailure } from "../types.ts";

/** A host gives a worker up after this many failures in a row. A retry has only one attempt. */
const FAILURES_MAX = 3;
/** After a failure, a service counts as running once it has been active this long, and as recovered after `RECOVERED_MS`. */
const STEADY_MS = 10_000;
const RECOVERED_MS = 60_000;
const BACKOFF = { firstMs: 10_000, maxMs: 300_000 };

export interface RunRecord {
  /** The failures since the last clean exit, recovery or retry. */
  failures: number;
  failure: WorkerFailure | null;
  /** How often in a row this host has given up. */
  rounds: number;
  /** Until then, the host doesn't offer to run the worker. */
  retryAt: number;
  activeSince: number | null;
  /** A start was requested, and no run has been seen since. */
  isStartPending: boolean;
  isRunning: boolean;
}

export const noRuns: RunRecord = {
  failures: 0,
  failure: null,
  rounds: 0,
  retryAt: Number.NEGATIVE_INFINITY,
  activeSince: null,
  isStartPending: false,
  isRunning: false,
};

export interface RunObservation {
  now: number;
  unit: string;
  /** `changing`: systemd is starting, stopping or about to restart the unit. */
  activity: "active" | "changing" | "inactive";
  /** How the service's runs ended since the last observation: with an error, or null for a clean exit. */
  exits: readonly (string | null)[];
}

const recovered = { failures: 0, failure: null, rounds: 0 } as const;

function withFailure(record: RunRecord, failure: WorkerFailure): RunRecord {
  return { ...record, failures: record.failures + 1, failure, activeSince: null, isRunning: false };
}

function withExits(before: RunRecord, { unit, activity, exits }: RunObservation): RunRecord {
  if (before.isStartPending && activity === "inactive" && exits.length === 0) {
    const text = `systemd did not start ${unit}; check its dependencies and conditions`;
    return withFailure(before, { cause: "not-started", text });
  }
  return exits.reduce<RunRecord>(
    (record, text) =>
      text === null ? { ...record, ...recovered } : withFailure(record, { cause: "exited", text }),
    before,
  );
}

function whileActive(record: RunRecord, { now, unit }: RunObservation): RunRecord {
  const activeSince = record.activeSince ?? now;
  const active = { ...record, activeSince, isStartPending: false };
  // An active timer says nothing about its service, so only a clean run ends a timer's failure.
  if (unit.endsWith(".timer")) return { ...active, isRunning: record.rounds === 0 };
  if (now - activeSince >= RECOVERED_MS) return { ...active, ...recovered, isRunning: true };
  return { ...active, isRunning: record.failure === null || now - activeSince >= STEADY_MS };
}

/** If the result has `isStartPending` and the unit is inactive, the caller must start it. */
export function judgeRuns(before: RunRecord, seen: RunObservation): RunRecord {
  const record = withExits(before, seen);
  if (record.failures >= (record.rounds === 0 ? FAILURES_MAX : 1)) {
    const retryAt = seen.now + backoffMs(record.rounds, BACKOFF);
    return { ...afterStop(record), failures: 0, rounds: record.rounds + 1, retryAt };
  }
  if (seen.activity === "active") return whileActive(record, seen);
  // `isRunning` lasts from a clean exit to the restart, so that a periodic restart is no outage.
  const isStartPending = seen.activity === "inactive" || (record.isStartPending && seen.exits.length === 0);
  return { ...record, activeSince: null, isStartPending };
}

/** The record once this host no longer runs the worker. A failure that the host did not give up on is forgotten. */
export function afterStop(record: RunRecord): RunRecord {
  const isGivingUp = record.rounds > 0 || record.failures >= FAILURES_MAX;
  return isGivingUp ? { ...record, activeSince: null, isStartPending: false, isRunning: false } : noRuns;
}
