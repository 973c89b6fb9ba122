/** Turns the state of a group's backup into a problem or a risk. */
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
  return code
    ? [
        createProblem(
          code,
          { kind: "mscs", name: pair },
          { key: `${code} ${pair}/${group}`, subject, message, fix },
        ),
      ]
    : [];
}

/** `failure`: why the latest check gave no result. */
export function backupRisks(
  pair: string,
  service: string,
  { backup, failure }: { backup: BackupState | null; failure: string | null },
): Risk[] {
  const place = { kind: "mscs", name: pair } as const;
  if (backup?.state === "unconfigured")
    return [
      createRisk("no-backup", place, {
        service,
        message: `${pair}/${service} has no known backup, so one wrong command could lose its data on both nodes.`,
        evidence: [
          "Its archive_command names no stanza of pgBackRest, and the fleet file names no other source.",
        ],
        fix: "Set up pgBackRest. For another tool, set backup.command on the group.",
      }),
    ];
  if (failure === null) return [];
  const message = `The backup of ${pair}/${service} was not checked.`;
  return [
    createRisk("not-checked", place, {
      service,
      key: "backup",
      message,
      evidence: [failure],
      fix: "Remove the cause, and check again.",
    }),
  ];
}
