/** Finds the connections that keep state between transactions, which transaction pooling would hand to another client. */
import type { DatabaseAnswer } from "@bulkhead/core/mscs";
import { type Machine, runningLayout, type Target } from "../server/database.ts";
import { queryLocally } from "../server/sql.ts";

/**
 * An idle connection is in no transaction, so its advisory locks belong to the session. PostgreSQL does not show another session's other
 * state, so only the last statement can reveal it. PgBouncer sets the encoding, time zone and application name itself.
 */
const sessionStateSql = String.raw`WITH idle AS (
  SELECT pid, query FROM pg_stat_activity WHERE state = 'idle' AND client_addr IS NOT NULL)
SELECT json_build_object('connections', ARRAY(SELECT json_build_object('pid', pid, 'state', state) FROM (
  SELECT pid, 'advisory-lock' AS state FROM idle JOIN pg_locks USING (pid) WHERE locktype = 'advisory' AND granted
  UNION SELECT pid, state FROM idle JOIN (VALUES
    ('setting', 'SET\s+(SESSION\s+)?(search_path|schema|role|\w+_timeout)\M'),
    ('listen', 'LISTEN\M'),
    ('temporary-table', 'CREATE\s+TEMP(ORARY)?\s+TABLE\M(?!.*\mON\s+COMMIT\s+DROP\M)'),
    ('prepared-statement', 'PREPARE\M(?!\s+TRANSACTION\M)')
  ) signs (state, pattern) ON query ~* ('^\s*(/\*[^*]*\*/\s*)?' || pattern)
  ORDER BY 2, 1 LIMIT 4096) found));`;

export async function readSessionState(
  machine: Machine,
  target: Target,
): Promise<DatabaseAnswer<"sessionState">> {
  return queryLocally(machine.run, await runningLayout(machine, target), sessionStateSql);
}
