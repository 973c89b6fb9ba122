/** The requests of the command `node.database`, and their answers. */
import * as z from "zod";
import { count, longValue, name, rows, sentence } from "../../fleet/schema-parts.ts";
import { mscsPolicy } from "../types.ts";

const word = z.string().regex(/^\w[\w.-]{0,127}$/);
const time = count.max(8.64e15);
const target = { group: name, resource: name };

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

/** Work that can take hours, and so runs in its own unit. Each kind can begin again after an interruption. */
const task = z.discriminatedUnion("kind", [
  // On the backup machine.
  z.object({ kind: z.literal("back-up"), stanza: word }),
  z.object({ kind: z.literal("install-server"), major: word }),
  z.object({ kind: z.literal("test-restore"), stanza: word, mark }),
  // On a node. `at` is null for the end of the archive, and `suffix` ends the name of the previous data.
  z.object({ kind: z.literal("prepare-restore"), ...target, at: time.nullable() }),
  z.object({ kind: z.literal("finish-restore"), ...target }),
  z.object({ kind: z.literal("discard-restore"), ...target }),
  z.object({ kind: z.literal("replace-data"), ...target, suffix: word, hasRestore: z.boolean() }),
]);
export type DatabaseTask = z.infer<typeof task>;

export const databaseRequest = z.discriminatedUnion("ask", [
  z.object({ ask: z.literal("status"), ...target }),
  /** `policy` is the planned one. The source's password is sealed. */
  z.object({ ask: z.literal("check"), ...target, policy: mscsPolicy }),
  z.object({ ask: z.literal("restartReplica"), ...target }),
  /** The new password is sealed. */
  z.object({ ask: z.literal("create"), ...target, name: word, isForReplication: z.boolean() }),
  z.object({ ask: z.literal("mark"), ...target }),
  z.object({ ask: z.literal("planRestore"), ...target, at: time.nullable() }),
  z.object({ ask: z.literal("sessionState"), ...target }),
  z.object({ ask: z.literal("source"), ...target }),
  z.object({ ask: z.literal("cutOver"), ...target }),
  /** Only the nodes know their data directory, which the backup machine needs for its timers. */
  z.object({ ask: z.literal("schedule"), stanza: word, dataDir: longValue }),
  /** Starts the task, unless it is running or has finished. */
  z.object({ ask: z.literal("task"), id: word, task }),
  z.object({ ask: z.literal("stopTask"), id: word }),
]);
export type DatabaseRequest = z.infer<typeof databaseRequest>;

/** One node's server. It has no query text and no value of a setting, so every role may see it. */
const status = z.object({
  version: name,
  isPrimary: z.boolean(),
  startedAt: time,
  dataDir: longValue,
  disk: z.object({ bytes: count, freeBytes: count }),
  /** The 100 first by name. `bytes` is null if it took too long to read. */
  databases: rows(z.object({ name, owner: name, bytes: count.nullable() })),
  connections: count,
  /** Without those that are reserved for superusers. */
  connectionLimit: count,
  /** Since the statistics were reset. */
  transactions: count,
  oldestTransaction: z.object({ seconds: count, user: name, database: name }).nullable(),
  /** How much of its source's WAL a standby has not replayed. Null unless it is streaming. */
  lagBytes: count.nullable(),
  /** The server has loaded the settings and clients of the node's policy. */
  isCurrent: z.boolean(),
  pendingRestart: rows(name),
  /** Declared settings that have another value, and the statement that removes it. */
  overrides: rows(z.object({ name, by: longValue, reset: longValue })),
});
export type DatabaseStatus = z.infer<typeof status>;

const source = z.object({
  /** `refused`: nothing listens there. `listening`: something does, but it is not known to take writes. */
  hosts: rows(z.object({ host: longValue, state: z.enum(["writable", "listening", "refused", "silent"]) })),
  /** The end of the node's WAL. */
  position: count,
  /** The last record that the node has is the source's shutdown checkpoint. */
  hasShutdown: z.boolean(),
  lastCommitAt: time.nullable(),
});
export type SourceFacts = z.infer<typeof source>;

const finding = z.object({ isError: z.boolean(), message: sentence, fix: sentence });
export type DatabaseFinding = z.infer<typeof finding>;

const taskState = z.object({ state: z.enum(["running", "done", "failed"]), message: sentence });
export type TaskState = z.infer<typeof taskState>;

/** The idle connections that keep state between transactions. */
const sessionState = z.object({
  connections: rows(
    z.object({
      pid: count,
      state: z.enum(["advisory-lock", "setting", "listen", "temporary-table", "prepared-statement"]),
    }),
  ),
});

const nothing = z.object({});

export const databaseAnswers = {
  status,
  check: z.object({ findings: rows(finding) }),
  restartReplica: nothing,
  /** `loginError` is null if the new user could log in at the group's address. */
  create: z.object({ loginError: sentence.nullable() }),
  mark,
  planRestore: z.object({ backup: name, backupAt: time, bytes: count, dataDir: longValue }),
  sessionState,
  source,
  cutOver: nothing,
  schedule: nothing,
  task: taskState,
  stopTask: nothing,
} satisfies Record<DatabaseRequest["ask"], z.ZodType>;

export type DatabaseAnswer<Ask extends DatabaseRequest["ask"]> = z.infer<(typeof databaseAnswers)[Ask]>;
