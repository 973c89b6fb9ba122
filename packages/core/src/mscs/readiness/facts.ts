/**
 * A node's report on its ability to start the groups and to fence its peer. `checks/prerequisites.ts` evaluates both
 * reports together.
 */
import * as z from "zod";
import { count, longValue, name, rows, sentence } from "../../fleet/schema-parts.ts";

/** A missing prerequisite on this node. `text` and `fix` are sentences without the final period. */
const missingPrerequisite = z.object({
  /** The group that needs it, or null if it is needed for fencing. */
  group: name.nullable(),
  text: sentence,
  fix: sentence,
});
export type MissingPrerequisite = z.infer<typeof missingPrerequisite>;

/** A resource that runs as its own user on a shared disk. */
const service = z.object({
  group: name,
  resource: name,
  user: name,
  uid: count,
  gid: count,
  /** Major version of the installed server, or null if the version does not matter. */
  version: name.nullable(),
  /** The data directory, or null if the disk is not mounted on this node. */
  data: z.object({ path: longValue, uid: count, version: name.nullable() }).nullable(),
});
export type ServiceFact = z.infer<typeof service>;

/** Each rule's file and line, and a digest of it without its passwords. Null if the node cannot see the file. */
const accessRules = rows(z.object({ at: name, digest: name })).nullable();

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
const readOnly = z.object({ databases: z.array(name).max(5), total: count, by: longValue.nullable() });
export type ReadOnly = z.infer<typeof readOnly>;

/** A node's side of a PostgreSQL resource. It contains no password, and nothing that is derived from one. */
const postgres = z.object({
  group: name,
  resource: name,
  /** On a shared disk: the server runs on this node. */
  isPrimary: z.boolean(),
  /** The versions of the server and of the collation libraries that its databases use. */
  versions: z.record(name, name),
  /** The results of `reportedSetting`. */
  settings: z.record(name, longValue),
  /** The settings that come from a shared disk, and so apply on either node. */
  sharedSettings: rows(name),
  rules: z.object({ hba: accessRules, replication: accessRules, ident: accessRules }),
  /** `authorities` has the issuers in its chain, each as `NAME_DIGEST:KEY_ID`. The key ID may be empty. */
  certificate: z.object({ issuer: longValue, authorities: rows(name), isSelfSigned: z.boolean() }).nullable(),
  /** The CAs in ssl_ca_file, or null if they are not compared. */
  clientAuthorities: rows(name).nullable(),
  requirements: rows(
    z.object({ kind: z.enum(["library", "locale", "tablespace"]), name: longValue, isPresent: z.boolean() }),
  ),
  /** Errors in this node's files, regardless of the other node. */
  faults: rows(z.object({ text: sentence, fix: sentence })),
  /** The databases that cannot be queried. */
  unchecked: rows(name),
  /** The databases that have unlogged tables. */
  unloggedIn: rows(name),
  /** Permanent slots other than Bulkhead's. */
  slots: rows(z.object({ name, isActive: z.boolean(), isFailover: z.boolean(), isSynced: z.boolean() })),
  /** The values of synchronous_commit for roles and databases. */
  commitModes: rows(z.object({ scope: longValue, value: longValue })),
  isArchivingFailing: z.boolean(),
  /** The indexes that were built with another collation version. `names` has the first few. */
  outdatedIndexes: rows(z.object({ database: name, names: rows(longValue), total: count })).exactOptional(),
  /** What keeps the clients of a primary from working: the longest queue that has lasted, and databases that take no writes. */
  lockQueue: lockQueue.exactOptional(),
  readOnly: readOnly.exactOptional(),
});
export type PostgresFacts = z.infer<typeof postgres>;

export const readiness = z.object({
  lacks: rows(missingPrerequisite),
  services: rows(service),
  /** Paths in arguments and parameters, which a resource may or may not need. */
  mentions: rows(z.object({ group: name, resource: name, path: longValue, isPresent: z.boolean() })),
  /** The pair has addresses to hold during a move, but this node has no nft. The text is the fix. */
  nftFix: sentence.exactOptional(),
  /** The pair uses watchdog fencing, and this node's watchdog is the kernel's own. */
  hasSoftdog: z.boolean().exactOptional(),
  /** Only in status reports. */
  postgres: rows(postgres).exactOptional(),
  /** The PostgreSQL resources without facts, because the agent's sandbox hides this path. */
  hiddenPostgres: rows(z.object({ group: name, resource: name, path: longValue })).exactOptional(),
});
export type Readiness = z.infer<typeof readiness>;
