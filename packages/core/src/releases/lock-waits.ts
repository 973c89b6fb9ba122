/** A migration that waits for a lock on a table stops every later query of that table. */
import type { Message } from "../fleet/index.ts";
import type { LockWait } from "../mscs/index.ts";
import { sayRelease } from "./messages.ts";

/** Longer than `deadlock_timeout`, after which autovacuum gives way. */
export const lockTimeoutMs = 2_000;

export function lockWaitText({ isCanceled, queued, blocker }: LockWait): Message {
  return isCanceled ? sayRelease("lock-canceled", queued, blocker) : sayRelease("lock-awaited", blocker);
}
