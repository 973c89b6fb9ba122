/** Turns the state of a group's backup into a problem or a risk. */
import { defineMessages } from "../fleet/index.ts";
import type { BackupState } from "../mscs/index.ts";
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

export function backupProblems(pair: string, group: string, { state, message }: BackupState): Problem[] {
  const [code, fix = null] = problems[state] ?? [];
  const subject = { kind: "group", name: group } as const;
  const key = `${code} ${pair}/${group}`;
  return code ? [createProblem(code, { kind: "mscs", name: pair }, { key, subject, message, fix })] : [];
}

const say = defineMessages({
  "no-backup": (pair: string, group: string) => ({
    message: `${pair}/${group} has no known backup, so one wrong command could lose its data on both nodes.`,
    evidence: [
      "Its archive_command names no stanza of pgBackRest, and the fleet file names no other source.",
    ],
    fix: "Set up pgBackRest. For another tool, set backup.command on the group.",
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
  service: string,
  { backup, failure }: { backup: BackupState | null; failure: string | null },
): Risk[] {
  const scope = { place: { kind: "mscs", name: pair }, service } as const;
  if (backup?.state === "unconfigured")
    return [createRisk("no-backup", scope, say("no-backup", pair, service))];
  if (failure === null) return [];
  return [createRisk("not-checked", { ...scope, key: "backup" }, say("not-checked", pair, service, failure))];
}
