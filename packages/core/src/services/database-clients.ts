/** Decides whether the clients of a running PostgreSQL can work: they may wait for a lock, or be unable to write. */
import { fixTo, type WrittenFix } from "../fixes/fix.ts";
import { defineMessages, escapeControls, formatList } from "../fleet/index.ts";
import { lockQueueText } from "../mscs/databases/lock-queues.ts";
import type { LockQueue, PostgresFacts, ReadOnly } from "../mscs/readiness/facts.ts";
import type { MscsGroup } from "../mscs/types.ts";
import type { Status } from "./service.ts";
import { explain, partlyDown } from "./status.ts";

const setting = "default_transaction_read_only";

function lockFix({ blocker, database }: LockQueue, id: string | null): WrittenFix | string {
  if (blocker.pid === 0)
    return `Let its transaction manager finish it. If none will, run COMMIT PREPARED or ROLLBACK PREPARED in psql${database === null ? "" : `, in the database ${escapeControls(database)}`}.`;
  return id === null
    ? `If that transaction can be rolled back, run in psql: SELECT pg_terminate_backend(${blocker.pid});`
    : fixTo("see its query, and to cancel or terminate it", { kind: "show", what: "activity", name: id });
}

const say = defineMessages({
  /** `id` is null on a shared disk, whose sessions Bulkhead doesn't list. */
  "lock-waits": (queue: LockQueue, id: string | null) => explain(lockQueueText(queue), lockFix(queue, id)),
  "read-only": ({ databases, total, by }: ReadOnly, node: string) => {
    const more = total > databases.length ? [`${total - databases.length} more`] : [];
    const reload = by === "ALTER SYSTEM" ? " SELECT pg_reload_conf();" : "";
    return explain(
      `writes to ${escapeControls(formatList([...databases, ...more]))} fail, because ${setting} is on`,
      by === null
        ? `Remove that setting from the fleet file, or from postgresql.conf on ${node}.`
        : `In psql on ${node}, run: ${escapeControls(by)} RESET ${setting};${reload}`,
    );
  },
});

/** `servers` are the latest facts from `node`, which runs the group. Null if nothing is in the clients' way. */
export function databaseClientsStatus(
  { id, group, node }: { id: string; group: MscsGroup; node: string },
  servers: readonly PostgresFacts[] = [],
): Status | null {
  for (const { resource, lockQueue, readOnly } of servers.filter((one) => one.group === group.name)) {
    if (readOnly) return partlyDown("read-only", say("read-only", readOnly, node));
    if (!lockQueue) continue;
    const isListed = group.resources.find(({ type }) => type === "replicatedPostgresql")?.name === resource;
    return partlyDown("lock-waits", say("lock-waits", lockQueue, isListed ? id : null));
  }
  return null;
}
