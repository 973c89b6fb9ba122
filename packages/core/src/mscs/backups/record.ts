/** What the controller remembers about the backups that it has started, and when the next backup or restore test is due. */
import { backoffMs } from "../../fleet/index.ts";
import type { MscsGroup } from "../types.ts";
import { stanzaOf } from "./managed.ts";
import type { BackupReport } from "./report.ts";

export interface BackupFailure {
  at: number;
  message: string;
  job: string;
}

export interface BackupRecord {
  /** Identifies the repository. Another one starts a new record. */
  repository: string;
  /** When a restore or a cutover last replaced the data. Jobs that began earlier prove nothing about it. */
  replacedAt: number;
  /** The current data has no backup in this repository yet. */
  isBackupDue: boolean;
  /** It is due because the WAL has a gap, and not because the data is new. */
  hasGap?: boolean;
  /** A cutover, a restore or an upgrade has made this data, so it may take over a stanza that belongs to another database. */
  mayAdopt?: boolean;
  lastTest: { passedAt: number; durationMs: number; job: string } | null;
  /** The verdict of the last restore test, until one passes. */
  testFailure: BackupFailure | null;
  /** Any failure of the last job, including a machine that could not be reached. */
  lastFailure: BackupFailure | null;
  /** The number of jobs in a row that have failed. */
  failures: number;
  /** Nothing starts automatically before this time. */
  retryAt: number;
}

export interface BackupOutcome {
  job: string;
  startedAt: number;
  at: number;
  hasBackedUp: boolean;
  /** How long a restore test that passed has taken. */
  testMs: number | null;
  failure: { message: string; isTestVerdict: boolean } | null;
  isCanceled: boolean;
}

const [minuteMs, hourMs, dayMs] = [60_000, 3_600_000, 86_400_000];

/** Changes when the backups that were taken so far no longer count. */
export function repositoryIdOf(pair: string, group: MscsGroup): string {
  const { machine, directory, s3, encryptionKey } = group.backup ?? {};
  return JSON.stringify([stanzaOf(pair, group), machine, directory, s3?.endpoint, s3?.bucket, encryptionKey]);
}

export function newBackupRecord(repository: string, replacedAt = 0): BackupRecord {
  const results = { lastTest: null, testFailure: null, lastFailure: null };
  return { repository, replacedAt, isBackupDue: true, ...results, failures: 0, retryAt: 0 };
}

/** Recording the same job twice changes nothing. */
export function withBackupOutcome(record: BackupRecord, outcome: BackupOutcome): BackupRecord {
  const { job, startedAt, at, hasBackedUp, testMs, failure, isCanceled } = outcome;
  if (startedAt < record.replacedAt || record.lastFailure?.job === job) return record;
  const next = hasBackedUp ? { ...record, isBackupDue: false, hasGap: false, mayAdopt: false } : record;
  if (failure === null && isCanceled) return { ...next, retryAt: at + hourMs };
  if (failure === null) {
    const test = testMs !== null && {
      lastTest: { passedAt: at, durationMs: testMs, job },
      testFailure: null,
    };
    return { ...next, ...test, lastFailure: null, failures: 0, retryAt: 0 };
  }
  const lastFailure = { at, message: failure.message, job };
  // A test that has failed is expensive to repeat, and rarely passes without an admin.
  const firstMs = failure.isTestVerdict ? hourMs : minuteMs;
  const pauseMs = backoffMs(record.failures, { firstMs, maxMs: dayMs, factor: 4 });
  return {
    ...next,
    ...(failure.isTestVerdict && { testFailure: lastFailure }),
    lastFailure,
    failures: record.failures + 1,
    retryAt: at + pauseMs,
  };
}

/** Why the repository needs a backup now, or null. */
export function backupNeed({ result, isUnreachable, isUpgraded }: BackupReport): "gap" | "upgrade" | null {
  if (result === "foreign") return isUpgraded ? "upgrade" : null;
  return result === "wal-gap" && !isUnreachable ? "gap" : null;
}

/** A new need ends the pause after earlier failures, which the same outage has usually caused. Null if the record already has it. */
function withBackupNeed(record: BackupRecord, need: "gap" | "upgrade"): BackupRecord | null {
  const due = { ...record, isBackupDue: true, failures: 0, retryAt: 0 };
  if (need === "upgrade") return record.mayAdopt ? null : { ...due, mayAdopt: true, lastFailure: null };
  // New data has no WAL from an earlier backup.
  return record.hasGap || (record.isBackupDue && record.lastFailure === null)
    ? null
    : { ...due, hasGap: true };
}

/** The daily backups are not among these, because the backup machine's own timers take them. */
export function dueBackupWork(
  { isBackupDue, lastTest, testFailure, retryAt }: BackupRecord,
  testEveryDays: number,
  now: number,
): { hasBackup: boolean; hasTest: boolean } | null {
  const isProven =
    lastTest !== null && testFailure === null && now - lastTest.passedAt < testEveryDays * dayMs;
  const hasTest = testEveryDays > 0 && (isBackupDue || !isProven);
  return now >= retryAt && (isBackupDue || hasTest) ? { hasBackup: isBackupDue, hasTest } : null;
}

export interface BackupScheduleState {
  record: BackupRecord;
  /** Null until a node has reported the repository. */
  report: BackupReport | null;
  testEveryDays: number;
  now: number;
  /** The database has a primary, which is online, and so is the backup machine. */
  isReachable: boolean;
  /** A backup job is running, or a job is changing the pair. */
  isBusy: boolean;
}

export type BackupMove =
  | { kind: "wait" }
  | { kind: "store"; record: BackupRecord }
  /** With `checksFirst`, the repository may belong to another database, and must be read before anything is written to it. */
  | { kind: "start"; hasBackup: boolean; hasTest: boolean; checksFirst: boolean }
  | { kind: "set-timers" };

/** `isFirstBackupExpected`: the data has no backup yet, but nothing keeps it from getting one soon. */
export function nextBackupMove(state: BackupScheduleState): BackupMove & { isFirstBackupExpected: boolean } {
  const { record, report, testEveryDays, now, isReachable, isBusy } = state;
  const work = dueBackupWork(record, testEveryDays, now);
  // A repository of another database is waiting for a restore, and is left alone.
  const isReady = isReachable && (report?.result !== "foreign" || record.mayAdopt === true);
  const isFirstBackupExpected =
    record.isBackupDue && record.lastFailure === null && (isBusy || (work !== null && isReady));
  const need = isBusy || !report ? null : backupNeed(report);
  const needy = need && withBackupNeed(record, need);
  if (needy) return { kind: "store", record: needy, isFirstBackupExpected };
  if (isBusy || !isReady || (!work && record.isBackupDue)) return { kind: "wait", isFirstBackupExpected };
  if (!work) return { kind: "set-timers", isFirstBackupExpected };
  const checksFirst = !record.mayAdopt && (!report || report.result === "unreadable");
  return { kind: "start", ...work, checksFirst, isFirstBackupExpected };
}
