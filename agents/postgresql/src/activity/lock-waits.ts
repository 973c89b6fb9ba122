/**
 * A lock timeout for a migration, enforced from outside its sessions. `PGOPTIONS` cannot carry one, because PgBouncer refuses a login
 * with that option. It does pass the application name on.
 */
import type { DatabaseAnswer, DatabaseRequest } from "@bulkhead/core/mscs";
import { type PairDatabase, runningLayout } from "../server/database.ts";
import { waitingSql } from "../server/locks.ts";
import type { Machine } from "../server/machine.ts";
import { literal, queryLocally } from "../server/psql.ts";

type Limit = Pick<Extract<DatabaseRequest, { ask: "limitLockWaits" }>, "application" | "limitMs">;

/**
 * A wait that holds no client up is left alone, such as that of CREATE INDEX CONCURRENTLY. PgBouncer leaves the name on a connection for
 * the next client that has none, so a session must also hold or want a table lock that no ordinary query takes.
 * The cast to `name` shortens the application name as the server does.
 */
const limitSql = ({ application, limitMs }: Limit): string => `WITH ${waitingSql}, named AS (
  SELECT *, application_name = ${literal(application)}::name::text AS is_named FROM waiting
), own AS (
  SELECT pid, blocker, locks_table, since,
    (SELECT count(*) FROM named other
      WHERE NOT (other.is_named AND other.locks_table) AND other.backend_type = 'client backend' AND named.pid = ANY (other.blockers)) AS queued
  FROM named WHERE is_named ORDER BY locks_table DESC LIMIT 100
)
SELECT json_build_object('waits', ARRAY(SELECT json_build_object('queued', queued, 'blocker', blocker,
  'isCanceled', CASE WHEN locks_table AND queued > 0 AND now() - since >= ${limitMs} * interval '1 ms' THEN pg_cancel_backend(pid) ELSE false END
) FROM own));`;

export async function limitLockWaits(
  machine: Machine,
  target: PairDatabase,
  limit: Limit,
): Promise<DatabaseAnswer<"limitLockWaits">> {
  return queryLocally(machine.run, await runningLayout(machine, target), limitSql(limit));
}
