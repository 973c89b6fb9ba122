/** Finds the sessions at the head of the waits for locks, and decides when such a queue is a problem. */
import { escapeControls } from "../../fleet/index.ts";
import { duration, plural } from "../../format/format.ts";
import type { Blocker, LockQueue } from "../readiness/facts.ts";

/** A session that waits for a lock. */
export interface Waiter {
  pid: number;
  database: string | null;
  waitS: number;
  /** False for work that waits by design, such as CREATE INDEX CONCURRENTLY. The sessions behind it still count. */
  isClient: boolean;
  /** It may be waiting too. */
  blocker: Blocker;
  /** Identifies the blocker's transaction. Null while that commits, because a commit that waits for the replica is a stall. */
  blockerKey: string | null;
}

/** Shorter waits are part of a busy database's work. */
const lastingS = 10;
/** Longer than the time between two samples. */
const memoryMs = 15_000;

/** The longest first. */
function keyedQueues(waiters: readonly Waiter[]): { key: string | null; queue: LockQueue }[] {
  const byPid = new Map(waiters.map((waiter) => [waiter.pid, waiter]));
  const headOf = (waiter: Waiter): Waiter => {
    // The waits form a cycle until PostgreSQL has detected a deadlock.
    const seen = new Set<Waiter>();
    let head = waiter;
    for (let next: Waiter | undefined = head; next && !seen.has(next); next = byPid.get(next.blocker.pid))
      seen.add((head = next));
    return head;
  };
  const queues = new Map<string, { key: string | null; queue: LockQueue }>();
  for (const waiter of waiters.filter(({ isClient }) => isClient)) {
    const { blocker, blockerKey: key } = headOf(waiter);
    const id = `${blocker.pid} ${key}`;
    const { sessions = 0, waitS = 0, database = waiter.database } = queues.get(id)?.queue ?? {};
    const queue = { blocker, database, sessions: sessions + 1, waitS: Math.max(waitS, waiter.waitS) };
    queues.set(id, { key, queue });
  }
  return [...queues.values()].sort(
    (a, b) => b.queue.sessions - a.queue.sessions || b.queue.waitS - a.queue.waitS,
  );
}

export const lockQueues = (waiters: readonly Waiter[]): LockQueue[] =>
  keyedQueues(waiters).map(({ queue }) => queue);

/** Clients with a timeout give up and try again, so no single wait is long. A queue therefore lasts while one transaction is at its head. */
export class LastingQueues {
  readonly #heads = new Map<string, { sinceMs: number; seenMs: number }>();

  /** Returns the longest queue of this sample that has lasted. */
  observe(waiters: readonly Waiter[], atMs: number): LockQueue | undefined {
    for (const [key, { seenMs }] of this.#heads) if (atMs - seenMs > memoryMs) this.#heads.delete(key);
    const queues = keyedQueues(waiters).flatMap(({ key, queue }) => {
      if (key === null) return [];
      const sinceMs = Math.min(this.#heads.get(key)?.sinceMs ?? atMs, atMs - queue.waitS * 1000);
      this.#heads.set(key, { sinceMs, seenMs: atMs });
      return { ...queue, waitS: Math.floor((atMs - sinceMs) / 1000) };
    });
    return queues.find(({ waitS }) => waitS >= lastingS);
  }

  /** A queue was seen lately, so the next sample should come soon. */
  get isWatching(): boolean {
    return this.#heads.size > 0;
  }
}

/** Clients choose these names. */
export function blockerText({ pid, user, application, isIdle, transactionS, preparedAs }: Blocker): string {
  const facts = [
    user && `user ${user}`,
    application && `application "${application}"`,
    transactionS !== null &&
      `${pid === 0 ? "prepared" : "in a transaction"} for ${duration(transactionS * 1000)}`,
    isIdle && "idle",
  ].filter(Boolean);
  const prepared =
    typeof preparedAs === "string" ? `the prepared transaction "${preparedAs}"` : "a prepared transaction";
  return escapeControls(
    `${pid === 0 ? prepared : `PostgreSQL process ${pid}`}${facts.length > 0 ? ` (${facts.join(", ")})` : ""}`,
  );
}

/** Without a final period. */
export function lockQueueText({ blocker, database, sessions, waitS }: LockQueue): string {
  const where = database === null ? "" : ` in ${escapeControls(database)}`;
  return `${plural(sessions, "session")}${where} ${sessions === 1 ? "has" : "have"} been waiting for a lock for ${duration(waitS * 1000)}, blocked by ${blockerText(blocker)}`;
}
