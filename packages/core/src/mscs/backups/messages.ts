/** The requests of `node.database` that concern backups and restores, and their answers. */
import * as z from "zod";
import { count, longValue, name, rows, sentence } from "../../fleet/schema-parts.ts";
import { target, time, word } from "../databases/message-parts.ts";

/** A position that the primary has just written to its WAL. */
const mark = z.object({
  /** The name of the restore point. */
  point: word,
  systemId: word,
  major: word,
  timeline: count,
  history: z.string().max(1_000_000),
  /** False if archiving it has failed, or has taken too long. */
  isArchived: z.boolean(),
  locales: rows(name),
});
export type Mark = z.infer<typeof mark>;

/** `at` is null for the end of the archive. `backup` is a label that the admin has chosen. */
const restore = { ...target, at: time.nullable(), backup: word.nullable().optional() };

/** Work that can take hours, and so runs in its own unit. Each kind can begin again after an interruption. */
const task = z.discriminatedUnion("kind", [
  // On the backup machine.
  // With `adopts`, the stanza takes this database on if it has belonged to another one, whose backups it keeps.
  z.object({ kind: z.literal("back-up"), stanza: word, adopts: z.boolean().optional() }),
  z.object({ kind: z.literal("install-server"), major: word }),
  z.object({ kind: z.literal("test-restore"), stanza: word, mark }),
  // On a node. `suffix` ends the name of the previous data.
  z.object({ kind: z.literal("prepare-restore"), ...restore }),
  z.object({ kind: z.literal("finish-restore"), ...target }),
  z.object({ kind: z.literal("discard-restore"), ...target }),
  z.object({ kind: z.literal("replace-data"), ...target, suffix: word, hasRestore: z.boolean() }),
]);
export type DatabaseTask = z.infer<typeof task>;

export const backupRequests = [
  z.object({ ask: z.literal("mark"), ...target }),
  /** A trial only proves that the node can read the repository and choose a backup. */
  z.object({ ask: z.literal("planRestore"), ...restore, isTrial: z.boolean().optional() }),
  /** Whether the node has room for this much data beside its own. */
  z.object({ ask: z.literal("room"), ...target, bytes: count }),
  /** `isCurrent`: the archive is known to continue to the present. */
  z.object({ ask: z.literal("restorable"), ...target, isCurrent: z.boolean() }),
  /** For a plan. `directory` is that of a new repository on this machine. */
  z.object({ ask: z.literal("backupCheck"), directory: longValue.nullable() }),
  /** It starts no program, so it can be asked often. */
  z.object({ ask: z.literal("backupStatus"), stanza: word }),
  /** Those in the repository that open with this one's key, and that no other database has. */
  z.object({ ask: z.literal("stanzas"), stanza: word }),
  /** Only the nodes know their data directory, which the backup machine needs for its timers. */
  z.object({ ask: z.literal("schedule"), stanza: word, dataDir: longValue }),
  /** Starts the task, unless it is running or has finished. */
  z.object({ ask: z.literal("task"), id: word, task }),
  z.object({ ask: z.literal("stopTask"), id: word }),
] as const;
export type BackupRequest = z.infer<(typeof backupRequests)[number]>;

/** The result of a staged restore. `lastCommitAt` is null if the archive has no commit before its time. */
const restored = z.object({ lastCommitAt: time.nullable(), bytes: count });
export type Restored = z.infer<typeof restored>;

const taskState = z.object({
  state: z.enum(["running", "done", "failed"]),
  message: sentence,
  restored: restored.optional(),
});
export type TaskState = z.infer<typeof taskState>;

const backupStatus = z.object({
  /** That of pgBackRest. */
  version: name.nullable(),
  /** The repository takes no more data, and has this much room left on its disk. */
  fullAtBytes: count.nullable(),
  /** When the machine's last backup ended, and why it has failed. */
  endedAt: time.nullable(),
  failure: sentence.nullable(),
});
export type BackupStatus = z.infer<typeof backupStatus>;

export const backupAnswers = {
  mark,
  planRestore: z.object({
    backup: name,
    backupAt: time,
    isDamaged: z.boolean(),
    bytes: count,
    /** With the WAL that is replayed. */
    expectedBytes: count,
    dataDir: longValue,
    /** Both are null if finding them takes too long. The options make pgBackRest restore the same data. */
    lastCommitAt: time.nullable(),
    copyOptions: longValue.nullable(),
    /** Both are null if the server has not listed them, for example because it is down. */
    slots: rows(name).nullable(),
    subscriptions: rows(z.object({ name, database: name })).nullable(),
  }),
  room: z.object({ shortage: sentence.nullable() }),
  restorable: z.object({ ranges: rows(z.object({ from: time, to: time.nullable() })) }),
  /** The version is the installed one, or else the one that would be installed. */
  backupCheck: z.object({
    version: name.nullable(),
    disk: z.object({ bytes: count, freeBytes: count }).nullable(),
  }),
  backupStatus,
  stanzas: z.object({ stanzas: rows(z.object({ name: word, lastBackupAt: time })) }),
  schedule: z.object({}),
  task: taskState,
  stopTask: z.object({}),
};
