/** The parts that the requests about databases and their backups share. */
import * as z from "zod";
import { count, longValue, name } from "../../fleet/schema-parts.ts";

export const word = z.string().regex(/^\w[\w.-]{0,127}$/);
export const time = count.max(8.64e15);
export const target = { group: name, resource: name };

/** The session that another one waits for. It has no query text, so every role may see it. */
export const blocker = z.object({
  /** 0 for a prepared transaction. */
  pid: count,
  user: name.nullable(),
  application: name.nullable(),
  isIdle: z.boolean(),
  transactionS: count.nullable(),
  /** The identifier of a prepared transaction. */
  preparedAs: longValue.nullish(),
});
export type Blocker = z.infer<typeof blocker>;

/** The sessions that wait for one blocker, directly or behind each other. `waitS` is the longest wait. */
export const lockQueue = z.object({ blocker, database: name.nullable(), sessions: count, waitS: count });
export type LockQueue = z.infer<typeof lockQueue>;

/** The databases in which the owner's transactions are read-only, and the statement that has set that. Null is a configuration file. */
export const readOnly = z.object({ databases: z.array(name).max(5), total: count, by: longValue.nullable() });
export type ReadOnly = z.infer<typeof readOnly>;

/** What decides the settings that are proposed for a machine. */
export const tunable = z.object({
  memoryBytes: count,
  /** On the file system of the WAL. */
  freeBytes: count,
  /** The library pg_stat_statements is installed. */
  hasStatements: z.boolean(),
  /** Those of the settings that an admin has set. */
  chosen: z.array(name).max(100),
});
export type Tunable = z.infer<typeof tunable>;
