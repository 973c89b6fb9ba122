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

/** What is brought from a copy into production, and its name there. Without `table`, it is the whole database. */
const recovery = z.object({ database: longValue, table: longValue.nullable(), as: longValue });
export type Recovery = z.infer<typeof recovery>;

/** Work that can take hours, and so runs in its own unit. Each kind can begin again after an interruption. */
const task = z.discriminatedUnion("kind", [
  // On the backup machine.
  // With `adopts`, the stanza takes this database on if it has belonged to another one, whose backups it keeps.
  z.object({ kind: z.literal("back-up"), stanza: word, adopts: z.boolean().optional() }),
  // With `like`, also the packages of extensions that this other version has.
  z.object({ kind: z.literal("install-server"), major: word, like: word.optional() }),
  z.object({ kind: z.literal("test-restore"), stanza: word, mark }),
  z.object({
    kind: z.literal("prepare-copy"),
    stanza: word,
    at: time.nullable(),
    major: word,
    locales: rows(name),
  }),
  // On a node. `suffix` ends the name of the previous data.
  z.object({ kind: z.literal("prepare-restore"), ...restore }),
  z.object({ kind: z.literal("finish-restore"), ...target }),
  z.object({ kind: z.literal("discard-restore"), ...target }),
  z.object({ kind: z.literal("replace-data"), ...target, suffix: word, hasRestore: z.boolean() }),
  // The copy's password is sealed.
  z.object({ kind: z.literal("recover"), ...target, ...recovery.shape, port: count }),
  z.object({ kind: z.literal("analyze"), ...target }),
  z.object({ kind: z.literal("prepare-upgrade"), ...target, major: word, suffix: word }),
  // `prepared` is the ID of the node's `prepare-upgrade`, which has recorded where the old version is.
  z.object({
    kind: z.enum(["rehearse-upgrade", "convert", "switch-version", "undo-upgrade", "finish-upgrade"]),
    prepared: word,
    isPrimary: z.boolean(),
  }),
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
  /** The version of PostgreSQL that the database had at that time. */
  z.object({ ask: z.literal("planCopy"), stanza: word, at: time.nullable() }),
  /** Starts the copy that the task `prepared` has made, unless it is running. */
  z.object({ ask: z.literal("serveCopy"), stanza: word, prepared: word, expiresAt: time }),
  z.object({ ask: z.literal("copy"), stanza: word, hasPassword: z.boolean() }),
  z.object({ ask: z.literal("removeCopy"), stanza: word }),
  z.object({ ask: z.literal("planUpgrade"), ...target, major: word }),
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

/** A running copy. A null `at` is the end of the archive. */
const copy = z.object({
  at: time.nullable(),
  lastCommitAt: time.nullable(),
  expiresAt: time,
  major: word,
  host: longValue,
  port: count,
  password: word.nullable(),
});
export type DatabaseCopy = z.infer<typeof copy>;

/** Both are null if the server has not listed them, for example because it is down. */
const dependents = {
  slots: rows(name).nullable(),
  subscriptions: rows(z.object({ name, database: name })).nullable(),
};

const upgradeFacts = z.object({
  major: word,
  /** Its settings are in Debian's /etc/postgresql/VERSION/NAME. */
  isDebianCluster: z.boolean(),
  hasTablespaces: z.boolean(),
  /** A path that the new version needs, and that exists. */
  occupied: longValue.nullable(),
  /** Why there is no room for a second copy of the data. */
  shortage: sentence.nullable(),
  ...dependents,
});
export type UpgradeFacts = z.infer<typeof upgradeFacts>;

export const backupAnswers = {
  planCopy: z.object({ major: word }),
  serveCopy: z.object({}),
  copy: z.object({ copy: copy.nullable() }),
  removeCopy: z.object({}),
  planUpgrade: upgradeFacts,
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
    ...dependents,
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
