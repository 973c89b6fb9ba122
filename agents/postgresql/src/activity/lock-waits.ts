/**
 * A lock timeout for a migration, enforced from outside its sessions. `PGOPTIONS` cannot carry one, because PgBouncer refuses a login
 * with that option. It does pass the application name on.
 */
import type { DatabaseAnswer, DatabaseRequest } from "@bulkhead/core/mscs";
import { type PairDatabase, runningLayout } from "../server/database.ts";
import type { Machine } from "../server/machine.ts";
import { literal, queryLocally } from "../server/psql.ts";

type Limit = Pick<Extract<DatabaseRequest, { ask: "limitLockWaits" }>, "application" | "limitMs">;

/**
 * A wait that holds no client up is left alone, such as that of CREATE INDEX CONCURRENTLY. PgBouncer leaves the name on a connection for
 * the next client that has none, so a session must also hold or want a table lock that no ordinary query takes.
 *
 * `waitstart` exists from PostgreSQL 14, and is null for a moment after a wait has begun. The cast to `name` shortens the application name
 * as the server does.
 */
const limitSql = ({ application, limitMs }: Limit): string => `WITH waiting AS (
  SELECT pid, query_start, backend_type, application_name = ${literal(application)}::name::text AS is_named, pg_blocking_pids(pid) AS blockers,
    pid IN (SELECT pid FROM pg_locks WHERE locktype = 'relation' AND pid IS NOT NULL
      AND mode IN ('ShareLock', 'ShareRowExclusiveLock', 'ExclusiveLock', 'AccessExclusiveLock')) AS locks_table
  FROM pg_stat_activity WHERE wait_event_type = 'Lock'
), own AS (
  SELECT pid, blockers, locks_table,
    (SELECT count(*) FROM waiting other
      WHERE NOT (other.is_named AND other.locks_table) AND other.backend_type = 'client backend' AND waiting.pid = ANY (other.blockers)) AS queued,
    (SELECT min(CASE WHEN to_jsonb(l) ? 'waitstart' THEN (to_jsonb(l) ->> 'waitstart')::timestamptz ELSE query_start END)
      FROM pg_locks l WHERE l.pid = waiting.pid AND NOT granted) AS since
  FROM waiting WHERE is_named AND cardinality(blockers) > 0 ORDER BY locks_table DESC LIMIT 100
)
SELECT json_build_object('waits', ARRAY(SELECT json_build_object(
  'queued', queued,
  'blocker', (SELECT json_build_object('pid', pid, 'user', usename, 'application', nullif(application_name, ''),
      'isIdle', coalesce(state LIKE 'idle%', false), 'transactionS', floor(abs(extract(epoch FROM now() - xact_start))))
    FROM unnest(blockers) AS pid LEFT JOIN pg_stat_activity USING (pid) ORDER BY xact_start LIMIT 1),
  'isCanceled', CASE WHEN locks_table AND queued > 0 AND now() - since >= ${limitMs} * interval '1 ms' THEN pg_cancel_backend(own.pid) ELSE false END
) FROM own));`;

export async function limitLockWaits(
  machine: Machine,
  target: PairDatabase,
  limit: Limit,
): Promise<DatabaseAnswer<"limitLockWaits">> {
  return queryLocally(machine.run, await runningLayout(machine, target), limitSql(limit));
}
