/** A migration that waits for a lock on a table stops every later query of that table. */
import { escapeControls, type Message } from "../fleet/index.ts";
import type { LockWait } from "../mscs/index.ts";
import { sayRelease } from "./messages.ts";

/** Longer than `deadlock_timeout`, after which autovacuum gives way. */
export const lockTimeoutMs = 2_000;

export function lockWaitText({ isCanceled, queued, blocker }: LockWait): Message {
  const { user, application } = blocker;
  const names = {
    user: user && escapeControls(user),
    application: application && escapeControls(application),
  };
  const who = sayRelease("blocker", { ...blocker, ...names });
  return isCanceled ? sayRelease("lock-canceled", queued, who) : sayRelease("lock-awaited", who);
}
