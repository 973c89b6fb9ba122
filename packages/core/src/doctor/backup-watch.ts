/** Decides which of a database's backup troubles are problems. One cause often shows in several places, and is reported only once. */
import { serviceId } from "../fleet/index.ts";
import {
  type BackupRecord,
  type BackupReport,
  type BackupState,
  type BackupStatus,
  backupState,
  type MscsGroup,
} from "../mscs/index.ts";
import type { Problem } from "../problems/index.ts";
import { backupProblems, machineProblem, restoreTestProblem } from "./backups.ts";

export interface WatchedBackup {
  pair: string;
  group: MscsGroup;
  report: BackupReport | null;
  now: number;
  /** The rest is only for the backups that Bulkhead takes. */
  record: BackupRecord | null;
  machines: readonly (BackupStatus & { node: string })[];
  /** A stanza in the same repository that has newer backups, while this database has none. */
  otherStanza: string | null;
  /** The first backup was under way a moment ago. */
  isFirstBackupExpected: boolean;
}

/** A repository reports these until its first backup. */
const beforeFirstBackup: readonly BackupState["state"][] = ["none", "wal-gap", "unreadable", "unconfigured"];

const isSettingUp = ({ isFirstBackupExpected, record }: WatchedBackup): boolean =>
  isFirstBackupExpected && record?.lastFailure === null && !record.hasGap;

/** Null without a report, and while the state only says that the first backup has not finished. */
export function shownBackupState(watched: WatchedBackup): BackupState | null {
  const { pair, group, report, record, now } = watched;
  if (!report) return null;
  const backup = backupState({ ...group, name: serviceId(pair, group.name) }, report, now);
  const isUsual =
    beforeFirstBackup.includes(backup.state) || (backup.state === "foreign" && record?.mayAdopt);
  return isUsual && record?.isBackupDue && isSettingUp(watched) ? null : backup;
}

function machineProblemOf({ pair, group, machines, report, record }: WatchedBackup): Problem | null {
  // Every backup into the stanza of another database fails, and that has its own problem.
  const since =
    report?.result === "foreign" ? Number.MAX_VALUE : Math.max(report?.at ?? 0, record?.replacedAt ?? 0);
  return machineProblem(pair, group.name, { machines, since });
}

/** A gap and damaged pages outlast their cause. The other states only follow from a machine's trouble. */
export function watchedBackupProblems(watched: WatchedBackup): Problem[] {
  const { pair, group, otherStanza, record } = watched;
  const [backup, cause] = [shownBackupState(watched), machineProblemOf(watched)];
  const isShown = backup && !(cause && ["none", "old", "unreadable"].includes(backup.state));
  return [
    ...(cause ? [cause] : []),
    ...(isShown ? backupProblems(pair, group, { ...backup, otherStanza }) : []),
    ...(record?.testFailure ? [restoreTestProblem(pair, group.name, record.testFailure)] : []),
  ];
}

/** The primary's failure to archive is expected, or has a problem that names its cause. */
export function explainsArchivingFailure(watched: WatchedBackup): boolean {
  if (!watched.record) return false;
  const cause = machineProblemOf(watched)?.code;
  return (
    isSettingUp(watched) ||
    shownBackupState(watched)?.state === "wal-gap" ||
    cause === "backup-versions" ||
    cause === "backup-disk-full"
  );
}
