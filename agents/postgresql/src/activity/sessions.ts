/** Lists a server's sessions and its costliest statements, and cancels or terminates a session. Each takes one run of psql. */
import {
  type CostlyStatement,
  type DatabaseActivity,
  type DatabaseAnswer,
  type DatabaseSession,
  lockQueues,
  type SessionSignal,
  type Waiter,
} from "@bulkhead/core/mscs";
import { frameBytesMax } from "@bulkhead/protocol";
import { type PairDatabase, runningLayout } from "../server/database.ts";
import { waitersSql } from "../server/locks.ts";
import type { Machine } from "../server/machine.ts";
import { errorOf, queryLocally, runLocally } from "../server/psql.ts";

/** The first sessions get more of their query, so that a thousand fit into one answer. */
const textLength = (position: number): number => (position < 100 ? 1000 : 200);
const sessionBytesMax = frameBytesMax * 0.7;
const queuesMax = 20;

const epochMs = (column: string): string => `floor(extract(epoch FROM ${column}) * 1000)`;
const secondsSince = (column: string): string => `floor(abs(extract(epoch FROM now() - ${column})))`;

/** Any client can call itself bulkhead-agent, but only a local one is postgres. Replication and the server's own processes are left out. */
const isListed = `backend_type IN ('client backend', 'autovacuum worker')
  AND (application_name, usename, client_port) IS DISTINCT FROM ('bulkhead-agent', 'postgres', -1)`;

/** Each database has its own encoding, and one invalid byte would fail a conversion. */
const unconverted = "\\encoding SQL_ASCII";

const sessionsSql = (hasText: boolean): string => `SELECT json_build_object('waiters', ${waitersSql},
  'sessions', ARRAY(SELECT json_build_object('pid', pid, 'connectedAt', ${epochMs("backend_start")}, 'user', usename, 'database', datname,
      'application', nullif(application_name, ''), 'address', host(client_addr),
      'state', CASE WHEN state LIKE 'idle in%' THEN 'in-transaction' WHEN state IN ('active', 'fastpath function call') THEN 'running' ELSE 'idle' END,
      'stateS', coalesce(${secondsSince("state_change")}, 0), 'transactionS', ${secondsSince("xact_start")},
      'wait', CASE WHEN state = 'active' THEN wait_event_type || ': ' || wait_event END,
      'queryAt', ${epochMs("query_start")}, 'query', ${hasText ? "query" : "NULL"})
    FROM pg_stat_activity WHERE ${isListed} ORDER BY xact_start, state_change));`;

/** The extension's view shows all databases, so it is created only in `postgres`. That commit doesn't wait for the replica. The resource agent's checks are left out. */
const statementsSql = (hasText: boolean): string => String.raw`
SELECT EXISTS (SELECT FROM pg_settings WHERE name = 'pg_stat_statements.max') AS is_loaded,
  NOT EXISTS (SELECT FROM pg_extension WHERE extname = 'pg_stat_statements') AS is_missing \gset
\if :is_loaded
\if :is_missing
SET default_transaction_read_only = off;
SET synchronous_commit = local;
CREATE EXTENSION IF NOT EXISTS pg_stat_statements SCHEMA public;
\endif
SELECT extnamespace::regnamespace AS home FROM pg_extension WHERE extname = 'pg_stat_statements' \gset
SELECT to_json(ARRAY(SELECT json_build_object('user', rolname, 'database', datname, 'calls', calls, 'totalMs', round(total_exec_time),
    'share', least(total_exec_time / sum(total_exec_time) OVER (), 1), 'query', query)
  FROM :home.pg_stat_statements(${hasText}) LEFT JOIN pg_roles r ON r.oid = userid LEFT JOIN pg_database d ON d.oid = dbid
  WHERE total_exec_time > 0 AND (rolname, datname) IS DISTINCT FROM ('postgres', 'postgres') ORDER BY total_exec_time DESC LIMIT 10));
\endif
`;

/** As in ALTER ROLE, a connection string or a URL. A parameter such as $1 is no password. */
const passwordStart =
  /password(?=\s*(?:E|U&)?'|\s*\$[a-z_]*\$)|password\s*=(?!\s*\$\d)|:\/\/[^\s:/]*:(?=\S*@)/i;

/** The text ends where a password may begin, because the server may have cut it in the middle of one. */
function shownText(query: string | null, length: number): string | null {
  if (query === null) return null;
  const found = passwordStart.exec(query);
  const end = Math.min(found ? found.index + found[0].length : query.length, length);
  return end < query.length ? `${query.slice(0, end).toWellFormed()} …` : query;
}

export async function readActivity(
  machine: Machine,
  target: PairDatabase,
  hasText: boolean,
): Promise<DatabaseActivity> {
  const sql = [unconverted, sessionsSql(hasText), statementsSql(hasText)].join("\n");
  const options = ["client_min_messages=error"];
  const result = await runLocally(machine.run, await runningLayout(machine, target), { sql, options });
  const [first, second] = result.stdout.split("\n");
  if (!first) throw new Error(`Cannot query PostgreSQL on ${machine.node}: ${errorOf(result)}`);
  const { waiters, sessions } = JSON.parse(first) as {
    waiters: Waiter[];
    sessions: Omit<DatabaseSession, "blockedBy">[];
  };
  const blockers = new Map(waiters.map(({ pid, blocker }) => [pid, blocker.pid]));
  const blocking = new Set(blockers.values());
  const rank = ({ pid }: { pid: number }): number => (blocking.has(pid) ? Number(blockers.has(pid)) : 2);
  let bytes = 0;
  const statements = second ? (JSON.parse(second) as CostlyStatement[]) : null;
  return {
    queues: lockQueues(waiters).slice(0, queuesMax),
    sessions: sessions
      .toSorted((a, b) => rank(a) - rank(b))
      .map((one, at) => ({
        ...one,
        blockedBy: blockers.get(one.pid) ?? null,
        query: shownText(one.query, textLength(at)),
      }))
      .filter((one) => (bytes += Buffer.byteLength(JSON.stringify(one))) <= sessionBytesMax),
    sessionCount: sessions.length,
    statements: statements?.map((one) => ({ ...one, query: shownText(one.query, textLength(0)) })) ?? null,
    statementsError: result.code === 0 ? null : errorOf(result),
  };
}

/** A commit whose wait for the replica is interrupted takes effect, although a failover would lose it. */
const signalSql = ({ signal, pid, connectedAt, queryAt }: SessionSignal): string => `${unconverted}
SELECT coalesce((SELECT json_build_object('user', usename, 'database', datname, 'result', CASE
    WHEN wait_event = 'SyncRep' THEN 'committing'
    WHEN ${signal === "cancel"} AND (state LIKE 'idle%' OR ${epochMs("query_start")} <> ${queryAt ?? "NULL"}) THEN 'finished'
    WHEN pg_${signal}_backend(pid) THEN 'sent' ELSE 'gone' END)
  FROM pg_stat_activity WHERE pid = ${pid} AND ${epochMs("backend_start")} = ${connectedAt} AND ${isListed}),
  '{"result": "gone", "user": null, "database": null}');`;

export async function signalSession(
  machine: Machine,
  target: PairDatabase,
  signal: SessionSignal,
): Promise<DatabaseAnswer<"signal">> {
  return queryLocally(machine.run, await runningLayout(machine, target), signalSql(signal));
}
