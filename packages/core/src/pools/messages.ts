/** The requests and responses of `node.pools` and `mscs.handover`. */
import * as z from "zod";
import { count, longValue, name, rows, sentence } from "../fleet/schema-parts.ts";

export const poolRequest = z.object({
  /** Names the session, and its unit. */
  id: z.string().regex(/^[\w-]{1,40}$/),
  /**
   * `open` begins a session, and `close` ends it. `resume` first waits for the server's port, and `release` doesn't. `watch` returns
   * those of the long transactions that are still open.
   */
  step: z.enum(["open", "pause", "resume", "release", "watch", "reconnect", "close"]),
  /** Null selects the usual one. */
  socket: longValue.nullable(),
  /** Only the databases on these addresses are touched. */
  addresses: rows(name),
  finishMs: count.max(60_000),
  maxPauseMs: count.max(600_000),
});
export type PoolRequest = z.infer<typeof poolRequest>;

export const poolReport = z.object({
  /** `held`: another program or the admin has paused it. */
  databases: rows(z.object({ name, state: z.enum(["pausable", "session-mode", "held"]) })),
  /** The server connections that clients take turns on. `pid` is the backend's process ID. */
  sharedServers: rows(z.object({ database: name, address: name, pid: count })).optional(),
  /** One of them has a `min_pool_size`. */
  hasMinimum: z.boolean().optional(),
  /** A wildcard entry points at these addresses. Its databases are listed only while they are in use. */
  hasWildcard: z.boolean().optional(),
  /** With `so_reuseport`: the number of processes that share its port. */
  processes: count.optional(),
  /** The lower of PgBouncer's `query_wait_timeout` and `query_timeout`. Zero means no limit. */
  waitLimitMs: count,
  /** The transactions that did not finish in time. `backend` is the database and the server's process ID. */
  transactions: rows(z.object({ backend: longValue, text: sentence })).optional(),
  /** The last pause, once it is over. `isExpired`: the machine's own timer has ended it. */
  pause: z.object({ ms: count, isExpired: z.boolean() }).optional(),
});
export type PoolReport = z.infer<typeof poolReport>;

/** The groups that an operation is about to stop, with their present and next nodes. Null once it has no more steps. */
export const handoverStops = rows(z.object({ group: name, from: name, to: name })).nullable();
export type HandoverStops = z.infer<typeof handoverStops>;
export type GroupStop = NonNullable<HandoverStops>[number];
