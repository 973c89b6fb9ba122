/** The SQL that finds who waits for a lock, and for whom. The agent's check, the view of the activity and a release's migration share it. */

/**
 * The common table expressions that end in `waiting`, which has one row for each session that waits.
 *
 * Its blocker is the oldest transaction in its way, preferably one that isn't waiting itself. `locks_table`: it holds or wants a table lock
 * that no ordinary query takes. `waitstart` exists from PostgreSQL 14, and is null for a moment after a wait has begun.
 */
export const waitingSql = `activity AS MATERIALIZED (
  SELECT pid, datname, usename, application_name, backend_type, state, wait_event_type, wait_event, xact_start, query_start, state_change
  FROM pg_stat_activity
), locks AS MATERIALIZED (
  SELECT pid, locktype, mode, granted, virtualtransaction, transactionid,
    ROW(locktype, database, relation, page, tuple, virtualxid, transactionid, classid, objid, objsubid)::text AS object,
    CASE WHEN NOT granted THEN to_jsonb(l) END AS wait
  FROM pg_locks l
), prepared AS MATERIALIZED (
  SELECT DISTINCT ON (held.object) held.object, gid, owner, prepared
  FROM locks held JOIN locks own USING (virtualtransaction) JOIN pg_prepared_xacts ON transaction = own.transactionid
  WHERE held.pid IS NULL AND own.pid IS NULL ORDER BY held.object, prepared
), blocked AS MATERIALIZED (
  SELECT pid, datname, application_name, backend_type, locktype, object, pg_blocking_pids(pid) AS blockers,
    CASE WHEN wait ? 'waitstart' THEN (wait ->> 'waitstart')::timestamptz ELSE query_start END AS since,
    pid IN (SELECT pid FROM locks WHERE locktype = 'relation' AND pid IS NOT NULL
      AND mode IN ('ShareLock', 'ShareRowExclusiveLock', 'ExclusiveLock', 'AccessExclusiveLock')) AS locks_table
  FROM activity JOIN locks USING (pid) WHERE wait_event_type = 'Lock' AND NOT granted
), ranked AS MATERIALIZED (
  SELECT pid, row_number() OVER (ORDER BY wait_event_type IS NOT DISTINCT FROM 'Lock', xact_start) AS rank
  FROM (SELECT pid, wait_event_type, xact_start FROM activity UNION ALL SELECT 0, NULL, '-infinity') candidates
), waiting AS (
  SELECT w.*, json_build_object('pid', r.pid, 'user', coalesce(b.usename, owner), 'application', nullif(b.application_name, ''),
      'isIdle', coalesce(b.state LIKE 'idle%', false), 'preparedAs', gid,
      'transactionS', floor(abs(extract(epoch FROM now() - coalesce(b.xact_start, prepared))))) AS blocker,
    CASE WHEN b.wait_event IS DISTINCT FROM 'SyncRep' THEN concat(r.pid, ' ', coalesce(b.xact_start, b.state_change, prepared)) END AS blocker_key
  FROM blocked w
    JOIN (SELECT blocked.pid, min(rank) AS rank FROM blocked, unnest(blockers) AS other JOIN ranked ON ranked.pid = other GROUP BY 1) first USING (pid)
    JOIN ranked r USING (rank) LEFT JOIN activity b ON b.pid = r.pid LEFT JOIN prepared p ON r.pid = 0 AND p.object = w.object
)`;

export const hasWaitersSql = "EXISTS (SELECT FROM pg_stat_get_activity(NULL) WHERE wait_event_type = 'Lock')";

/**
 * An array of core's `Waiter`. It reads the lock tables only if a session waits. CREATE INDEX CONCURRENTLY waits for older transactions by
 * design, and a release watches its own migration.
 */
export const waitersSql: string = `CASE WHEN ${hasWaitersSql} THEN ARRAY(WITH ${waitingSql}
  SELECT json_build_object('pid', pid, 'database', datname, 'waitS', coalesce(floor(abs(extract(epoch FROM now() - since))), 0),
    'isClient', backend_type = 'client backend' AND locktype <> 'virtualxid'
      AND NOT (locks_table AND application_name LIKE 'bulkhead-migration-%'),
    'blocker', blocker, 'blockerKey', blocker_key)
  FROM waiting) ELSE '{}' END`;
