/** The requests of the command `node.database`, and their answers. */
import * as z from "zod";
import { count, longValue, name, rows, sentence, tunable } from "../../fleet/schema-parts.ts";
import { backupAnswers, backupRequests } from "../backups/messages.ts";
import { blocker, lockQueue } from "../readiness/facts.ts";
import { mscsPolicy } from "../types.ts";
import { target, time, word } from "./message-parts.ts";
import { settingNamePattern } from "./setting-names.ts";

/** Process IDs are reused, so the start times say which session and query are meant. A null `queryAt` is any query. */
const sessionSignal = z.object({
  signal: z.enum(["cancel", "terminate"]),
  pid: count.max(2 ** 31 - 1),
  connectedAt: time,
  queryAt: time.nullable(),
});
export type SessionSignal = z.infer<typeof sessionSignal>;

export const databaseRequest = z.discriminatedUnion("ask", [
  z.object({ ask: z.literal("status"), ...target }),
  /** `policy` is the planned one. The source's password is sealed. */
  z.object({ ask: z.literal("check"), ...target, policy: mscsPolicy }),
  z.object({ ask: z.literal("restartReplica"), ...target }),
  /** Both need agent level 2. The first stops the replica for it, and the second says how far that is. */
  z.object({ ask: z.literal("enableChecksums"), ...target }),
  z.object({ ask: z.literal("checksums"), ...target }),
  /** The new password is sealed. */
  z.object({ ask: z.literal("create"), ...target, name: word, isForReplication: z.boolean() }),
  /**
   * Both need agent level 2. `login` is `name` or its alternate, and gets the sealed password. With `inUse`, the other login keeps its
   * password until `retirePassword`, because an application connects with it to that database.
   */
  z.object({ ask: z.literal("setPassword"), ...target, name, login: name, inUse: name.nullable() }),
  z.object({ ask: z.literal("retirePassword"), ...target, name, login: name }),
  z.object({ ask: z.literal("sessionState"), ...target }),
  /** Cancels a statement of these sessions that has waited `limitMs` for a lock, if others wait behind it. Needs agent level 2. */
  z.object({ ask: z.literal("limitLockWaits"), ...target, application: z.string().max(256), limitMs: count }),
  /** Both need agent level 2. Without `hasText`, no query text leaves the server. */
  z.object({ ask: z.literal("activity"), ...target, hasText: z.boolean() }),
  z.object({ ask: z.literal("signal"), ...target, ...sessionSignal.shape }),
  /** Needs agent level 2. */
  z.object({ ask: z.literal("tunable"), ...target }),
  z.object({ ask: z.literal("source"), ...target }),
  /** Compares the node with its declared source. Needs agent level 2. */
  z.object({ ask: z.literal("compare"), ...target, before: z.enum(["copy", "cutover"]) }),
  z.object({ ask: z.literal("cutOver"), ...target }),
  ...backupRequests,
]);
export type DatabaseRequest = z.infer<typeof databaseRequest>;

/** The server uses the certificate from the fleet's CA. An agent before level 2 leaves it out. */
const hasFleetCertificate = z.boolean().exactOptional();

/** One node's server. It has no query text and no value of a setting, so every role may see it. */
const status = z.object({
  version: name,
  isPrimary: z.boolean(),
  startedAt: time,
  /** Data checksums. An agent of release 0.6.0 does not report them. */
  hasChecksums: z.boolean().optional(),
  dataDir: longValue,
  disk: z.object({ bytes: count, freeBytes: count }),
  /** The first 1,000 by name. `bytes` is null if it took too long to read. */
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
  hasFleetCertificate,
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

/** The idle connections that keep state between transactions. */
const sessionState = z.object({
  connections: rows(
    z.object({
      pid: count,
      state: z.enum(["advisory-lock", "setting", "listen", "temporary-table", "prepared-statement"]),
    }),
  ),
});

/** It has no query text, because a role that is limited to the application's cluster reads it. */
const lockWait = z.object({
  isCanceled: z.boolean(),
  /** The other sessions that wait behind it. */
  queued: count,
  blocker,
});
export type LockWait = z.infer<typeof lockWait>;

const session = z.object({
  pid: count,
  connectedAt: time,
  /** Null for autovacuum. */
  user: name.nullable(),
  database: name.nullable(),
  application: name.nullable(),
  address: name.nullable(),
  state: z.enum(["running", "in-transaction", "idle"]),
  /** How long it has been in that state. */
  stateS: count,
  transactionS: count.nullable(),
  /** What a running query waits for, in PostgreSQL's words, such as `Lock: relation`. */
  wait: name.nullable(),
  /** The process that it waits for directly. 0 is a prepared transaction. */
  blockedBy: count.nullable(),
  queryAt: time.nullable(),
  /** The running query, or else the last one. Null for a role that may not read it. */
  query: sentence.nullable(),
});
export type DatabaseSession = z.infer<typeof session>;

const statement = z.object({
  user: name.nullable(),
  database: name.nullable(),
  calls: count,
  totalMs: count,
  /** Its part of the time of all statements, from 0 to 1. */
  share: z.number().min(0).max(1),
  query: sentence.nullable(),
});
export type CostlyStatement = z.infer<typeof statement>;

const activity = z.object({
  /** The longest first. */
  queues: rows(lockQueue),
  /** Blockers come first, and idle sessions last. There are `sessionCount`, which can be more than are listed. */
  sessions: rows(session),
  sessionCount: count,
  /** Those with the most execution time since the statistics were reset. Null if pg_stat_statements is not loaded, or with `statementsError`. */
  statements: rows(statement).nullable(),
  statementsError: sentence.nullable(),
});
export type DatabaseActivity = z.infer<typeof activity>;

/** `loginError` is null if the user could log in at the group's address. An agent before level 2 sends no `hbaLines`. */
const testedLogin = z.object({
  loginError: sentence.nullable(),
  hbaLines: rows(longValue).exactOptional(),
  hasFleetCertificate,
});

const nothing = z.object({});

export const databaseAnswers = {
  status,
  check: z.object({ findings: rows(finding) }),
  restartReplica: nothing,
  enableChecksums: nothing,
  /** `error` is that of the last attempt since the node has booted. */
  checksums: z.object({ isRunning: z.boolean(), percent: count.nullable(), error: sentence.nullable() }),
  create: testedLogin,
  setPassword: testedLogin.extend({ database: name, isForReplication: z.boolean() }),
  retirePassword: nothing,
  sessionState,
  limitLockWaits: z.object({ waits: rows(lockWait) }),
  activity,
  /** `committing`: its commit waits for the replica. `finished`: it no longer runs that query. */
  signal: z.object({
    result: z.enum(["sent", "gone", "finished", "committing"]),
    user: name.nullable(),
    database: name.nullable(),
  }),
  tunable,
  source,
  compare: z.object({
    findings: rows(finding),
    settings: z.record(z.string().regex(settingNamePattern).max(128), longValue),
    clients: rows(longValue).nullable(),
  }),
  cutOver: nothing,
  ...backupAnswers,
} satisfies Record<DatabaseRequest["ask"], z.ZodType>;

export type DatabaseAnswer<Ask extends DatabaseRequest["ask"]> = z.infer<(typeof databaseAnswers)[Ask]>;
