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

export const backupRequests = [
  z.object({ ask: z.literal("mark"), ...target }),
  z.object({ ask: z.literal("planRestore"), ...target, at: time.nullable() }),
  /** Only the nodes know their data directory, which the backup machine needs for its timers. */
  z.object({ ask: z.literal("schedule"), stanza: word, dataDir: longValue }),
  /** Starts the task, unless it is running or has finished. */
  z.object({ ask: z.literal("task"), id: word, task }),
  z.object({ ask: z.literal("stopTask"), id: word }),
] as const;
export type BackupRequest = z.infer<(typeof backupRequests)[number]>;

const taskState = z.object({ state: z.enum(["running", "done", "failed"]), message: sentence });
export type TaskState = z.infer<typeof taskState>;

export const backupAnswers = {
  mark,
  planRestore: z.object({ backup: name, backupAt: time, bytes: count, dataDir: longValue }),
  schedule: z.object({}),
  task: taskState,
  stopTask: z.object({}),
};
