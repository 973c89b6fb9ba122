/** Turns the state of a group's backup into a problem or a risk. */
import { type Fix, fixTo, fixWith } from "../fixes/fix.ts";
import { backupPort, defineMessages, render } from "../fleet/index.ts";
import { bytes } from "../format/format.ts";
import {
  type BackupFailure,
  type BackupState,
  type BackupStatus,
  foreignFix,
  type MscsGroup,
  versionTrouble,
} from "../mscs/index.ts";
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
function managedFix(
  cluster: string,
  group: string,
  { state, otherStanza }: { state: BackupState["state"]; otherStanza: string | null },
): Fix {
  const backUp = { kind: "database", verb: "backUp", cluster, group } as const;
  if (state === "unreadable")
    return {
      fix: `Check the backup machine, and that the nodes reach it on TCP port ${backupPort}, or reach the S3 storage.`,
    };
  if (state === "foreign") return { fix: foreignFix(`${cluster}/${group}`, otherStanza) };
  if (state === "wal-gap")
    return {
      fix: "Bulkhead takes a new backup as soon as the primary reaches the repository. If this stays, check the backup machine.",
    };
  return fixWith`${backUp}. If that fails, its job names the cause.`;
}

export function backupProblems(
  pair: string,
  { name: group, backup }: MscsGroup,
  { state, message, otherStanza = null }: BackupState & { otherStanza?: string | null | undefined },
): Problem[] {
  const [code, usual = null] = problems[state] ?? [];
  const fix = backup?.machine ? managedFix(pair, group, { state, otherStanza }) : { fix: usual };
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
  "backup-failed": (
    cluster: string,
    group: string,
    { node, message }: { node: string; message: string },
  ) => ({
    message: `The last backup of ${cluster}/${group} has failed on ${node}. ${message}`,
    ...fixWith`Fix the cause, then ${{ kind: "database", verb: "backUp", cluster, group }}.`,
  }),
  "disk-full": (
    cluster: string,
    group: string,
    { node, freeBytes }: { node: string; freeBytes: number },
  ) => ({
    message: `The repository of ${cluster}/${group} takes no more backups or WAL, because only ${bytes(freeBytes)} are free on its disk on ${node}.`,
    ...fixWith`Free up space or enlarge the disk. Or lower backup.keepDays, then ${{ kind: "database", verb: "backUp", cluster, group }}.`,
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

/** The first cause only, because each makes the later ones happen. A failure from before `since` has been overcome. */
export function machineProblem(
  cluster: string,
  group: string,
  { machines, since }: { machines: readonly (BackupStatus & { node: string })[]; since: number },
): Problem | null {
  const problem = (code: ProblemCode, text: Fix & { message: string }): Problem =>
    createProblem(
      code,
      { kind: "mscs", name: cluster },
      { key: `${code} ${cluster}/${group}`, subject: { kind: "group", name: group }, ...text },
    );
  const versions = versionTrouble(machines);
  if (versions) {
    const { message, fix } = render(versions);
    return problem("backup-versions", {
      message: `The backups of ${cluster}/${group} don't work. ${message}`,
      fix,
    });
  }
  for (const { node, fullAtBytes, endedAt, failure } of machines) {
    if (fullAtBytes !== null)
      return problem(
        "backup-disk-full",
        render(say("disk-full", cluster, group, { node, freeBytes: fullAtBytes })),
      );
    if (failure !== null && (endedAt ?? 0) > since)
      return problem(
        "backup-failed",
        render(say("backup-failed", cluster, group, { node, message: failure })),
      );
  }
  return null;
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
