/** Turns the state of a group's backup into a problem or a risk. */
import { type Fix, fixTo, fixWith } from "../fixes/fix.ts";
import { backupPort, defineMessages, render } from "../fleet/index.ts";
import type { BackupFailure, BackupState, MscsGroup } from "../mscs/index.ts";
import { createProblem, type Problem, type ProblemCode } from "../problems/index.ts";
import { createRisk } from "./create.ts";
import type { Risk } from "./risk.ts";

const problems: Partial<Record<BackupState["state"], [ProblemCode, string]>> = {
  none: ["backup-missing", "Take a backup, and schedule it."],
  foreign: [
    "backup-missing",
    "Use this database's own stanza. After a major upgrade, run pgbackrest stanza-upgrade, and take a backup.",
  ],
  old: ["backup-old", "Check the job that takes the backups, or raise backup.maxAgeHours."],
  failed: ["backup-unusable", "Read the backup's log, fix the cause, and take a new backup."],
  "wal-gap": ["backup-unusable", "Check archive_command on both nodes, and take a new backup."],
  unreadable: ["backup-unreadable", "Check the repository, and that both nodes can read it."],
};

/** For the backups that Bulkhead takes. */
function managedFix(cluster: string, group: string, state: BackupState["state"]): Fix {
  const backUp = { kind: "database", verb: "backUp", cluster, group } as const;
  if (state === "unreadable")
    return {
      fix: `Check the backup machine, and that the nodes reach it on TCP port ${backupPort}, or reach the S3 storage.`,
    };
  if (state === "foreign")
    return {
      fix: "To get that database back, use bulkhead database restore. To back up this one instead, set a new backup.stanza.",
    };
  return fixWith`${backUp}. If that fails, its job names the cause.`;
}

export function backupProblems(
  pair: string,
  { name: group, backup }: MscsGroup,
  { state, message }: BackupState,
): Problem[] {
  const [code, usual = null] = problems[state] ?? [];
  const fix = backup?.machine ? managedFix(pair, group, state) : { fix: usual };
  const subject = { kind: "group", name: group } as const;
  const key = `${code} ${pair}/${group}`;
  return code ? [createProblem(code, { kind: "mscs", name: pair }, { key, subject, message, ...fix })] : [];
}

const say = defineMessages({
  "no-backup": (pair: string, group: string, canBeManaged: boolean) => ({
    message: `${pair}/${group} has no known backup, so one wrong command could lose its data on both nodes.`,
    evidence: [
      "Its archive_command names no stanza of pgBackRest, and the fleet file names no other source.",
    ],
    ...(canBeManaged
      ? fixWith`${{ kind: "database", verb: "setUp", cluster: pair, group }}. If you use your own tool, set backup.command on the group.`
      : { fix: "Set up pgBackRest. For another tool, set backup.command on the group." }),
  }),
  "restore-unproven": (cluster: string, group: string, failure: string | null) => ({
    message: `No test has shown that the backup of ${cluster}/${group} can be restored.`,
    evidence: [failure ?? "No restore test has finished yet."],
    ...fixTo("test it", { kind: "database", verb: "testRestore", cluster, group }),
  }),
  "restore-test-failed": (cluster: string, group: string, failure: string) => ({
    message: `The last backup of ${cluster}/${group} could not be restored in a test. ${failure}`,
    ...fixWith`Fix the cause, then ${{ kind: "database", verb: "backUp", cluster, group }}, which also tests the new backup.`,
  }),
  "not-checked": (pair: string, group: string, failure: string) => ({
    message: `The backup of ${pair}/${group} was not checked.`,
    evidence: [failure],
    fix: "Remove the cause, and check again.",
  }),
});

/** `failure`: why the latest check gave no result. */
export function backupRisks(
  pair: string,
  { name: service, resources }: MscsGroup,
  { backup, failure }: { backup: BackupState | null; failure: string | null },
): Risk[] {
  const scope = { place: { kind: "mscs", name: pair }, service } as const;
  const canBeManaged = resources.some(({ type }) => type === "replicatedPostgresql");
  if (backup?.state === "unconfigured")
    return [createRisk("no-backup", scope, say("no-backup", pair, service, canBeManaged))];
  if (failure === null) return [];
  return [createRisk("not-checked", { ...scope, key: "backup" }, say("not-checked", pair, service, failure))];
}

export function restoreTestProblem(cluster: string, group: string, { at, message }: BackupFailure): Problem {
  return createProblem(
    "restore-test-failed",
    { kind: "mscs", name: cluster },
    {
      key: `restore-test-failed ${cluster}/${group}`,
      subject: { kind: "group", name: group },
      since: at,
      ...render(say("restore-test-failed", cluster, group, message)),
    },
  );
}

/** `failure` is null if the backup has never been tested. */
export function unprovenRestoreRisk(pair: string, service: string, failure: string | null): Risk {
  const scope = { place: { kind: "mscs", name: pair }, service } as const;
  return createRisk("restore-unproven", scope, say("restore-unproven", pair, service, failure));
}
