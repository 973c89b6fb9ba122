/** Reads the status of a database's server, and the state that its connections keep. Each takes one run of psql. */
import type { DatabaseAnswer, DatabaseStatus } from "@bulkhead/core/mscs";
import { type ClientSession, RecentClients } from "@bulkhead/core/mscs/database-agent";
import { listedDatabasesMax } from "@bulkhead/core/mscs/database-text";
import { expectedDigest } from "../declared/files.ts";
import { usesCertificateSql } from "../server/certificate.ts";
import { type PairDatabase, runningLayout } from "../server/database.ts";
import { diskOf, type Machine } from "../server/machine.ts";
import { errorOf, literal, queryLocally, runLocally } from "../server/psql.ts";
import { sessionsSql } from "./clients.ts";

/** Adding up the sizes reads every file's metadata. It may take at most this share of the time. */
const sizeShare = 1 / 500;
const sizeTimeoutMs = 2000;

const listed = `SELECT oid, datname, datdba FROM pg_database
  WHERE NOT datistemplate ORDER BY datname LIMIT ${listedDatabasesMax}`;

// pg_file_settings parses all the files again, so it is read only if something is declared.
const overridesSql = (names: readonly string[]): string =>
  names.length === 0
    ? "'[]'::json"
    : `ARRAY(SELECT json_build_object('name', name, 'value', setting, 'by', statement) FROM (
      (SELECT DISTINCT ON (1) lower(name) AS name, setting, 'ALTER SYSTEM' AS statement FROM pg_file_settings
        WHERE sourcefile LIKE '%/postgresql.auto.conf' ORDER BY 1, seqno DESC)
      UNION ALL SELECT lower(split_part(item, '=', 1)), substr(item, strpos(item, '=') + 1),
          coalesce('ALTER ROLE ' || quote_ident(rolname) || coalesce(' IN DATABASE ' || quote_ident(datname), ''),
            'ALTER DATABASE ' || quote_ident(datname), 'ALTER ROLE ALL')
        FROM pg_db_role_setting LEFT JOIN pg_roles r ON r.oid = setrole LEFT JOIN pg_database d ON d.oid = setdatabase, unnest(setconfig) item
        WHERE rolname IS DISTINCT FROM 'bulkhead_replication'
    ) found WHERE name IN (${names.map(literal).join()}) ORDER BY name, statement LIMIT 100)`;

// PostgreSQL keeps the flag if a setting is added to a file and then removed again.
const pendingSql = `ARRAY(SELECT lower(name) FROM pg_settings WHERE CASE WHEN pending_restart
  THEN source = 'configuration file' OR lower(name) IN (SELECT lower(name) FROM pg_file_settings) END ORDER BY 1)`;

const statusSql = (names: readonly string[], usesCertificate: string): string => `WITH clients AS (
  SELECT xact_start, usename, datname, application_name FROM pg_stat_activity WHERE backend_type = 'client backend' AND pid <> pg_backend_pid())
SELECT jsonb_build_object(
  'version', split_part(current_setting('server_version'), ' ', 1),
  'isPrimary', NOT pg_is_in_recovery(),
  'startedAt', (extract(epoch FROM pg_postmaster_start_time()) * 1000)::bigint,
  'hasChecksums', current_setting('data_checksums') = 'on',
  'databases', ARRAY(SELECT json_build_object('name', datname, 'owner', pg_get_userbyid(datdba)) FROM (${listed}) d),
  'connections', (SELECT count(*) FROM clients),
  'connectionLimit', current_setting('max_connections')::int - current_setting('superuser_reserved_connections')::int,
  'transactions', (SELECT coalesce(sum(pg_stat_get_db_xact_commit(oid) + pg_stat_get_db_xact_rollback(oid)), 0) FROM pg_database),
  'oldestTransaction', (SELECT json_build_object('seconds', greatest(floor(extract(epoch FROM now() - xact_start)), 0),
      'user', usename, 'database', datname)
    FROM clients WHERE xact_start IS NOT NULL AND usename IS NOT NULL AND datname IS NOT NULL
      AND application_name <> 'bulkhead-agent' ORDER BY xact_start LIMIT 1),
  'lagBytes', (SELECT greatest(greatest(latest_end_lsn, flushed_lsn) - pg_last_wal_replay_lsn(), 0)
    FROM pg_stat_wal_receiver WHERE status = 'streaming'),
  'digest', nullif(current_setting('bulkhead.declared', true), ''),
  'hasFleetCertificate', ${usesCertificate},
  'pendingRestart', ${pendingSql},
  'sessions', ${sessionsSql},
  'overrides', ${overridesSql(names)});`;

const sizesSql = `SELECT jsonb_build_object('bytes', bytes,
  'tookMs', extract(epoch FROM clock_timestamp() - statement_timestamp()) * 1000)
FROM (SELECT coalesce(jsonb_object_agg(datname, pg_database_size(oid)), '{}') AS bytes FROM (${listed}) d) sizes;`;

type Row = Omit<DatabaseStatus, "dataDir" | "disk" | "databases" | "isCurrent" | "overrides"> & {
  databases: { name: string; owner: string }[];
  digest: string | null;
  sessions: ClientSession[];
  overrides: { name: string; value: string; by: string }[];
};

/** One for each database, for as long as the agent runs. */
export class StatusReader {
  readonly clients: RecentClients = new RecentClients();
  #sizes = { bytes: new Map<string, number | null>(), dueAtMs: Number.NEGATIVE_INFINITY };

  async read(machine: Machine, target: PairDatabase): Promise<DatabaseStatus> {
    const layout = await runningLayout(machine, target);
    const atMs = machine.clock.monotonicMs();
    const wantsSizes = atMs >= this.#sizes.dueAtMs;
    const sql = `${statusSql(Object.keys(target.settings), usesCertificateSql(machine, target))}\n${wantsSizes ? sizesSql : ""}`;
    const [result, disk] = await Promise.all([
      runLocally(machine.run, layout, { sql }),
      diskOf(machine, layout.data),
    ]);
    const [first, second] = result.stdout.split("\n");
    if (!first) throw new Error(`Cannot query PostgreSQL on ${machine.node}: ${errorOf(result)}`);
    const { digest, sessions, databases, overrides, ...row } = JSON.parse(first) as Row;
    if (wantsSizes) {
      const { bytes, tookMs } = second
        ? (JSON.parse(second) as { bytes: Record<string, number | null>; tookMs: number })
        : { bytes: {}, tookMs: sizeTimeoutMs };
      this.#sizes = { bytes: new Map(Object.entries(bytes)), dueAtMs: atMs + tookMs / sizeShare };
    }
    this.clients.add(sessions, atMs);
    return {
      ...row,
      dataDir: layout.data,
      disk,
      databases: databases.map((one) => ({ ...one, bytes: this.#sizes.bytes.get(one.name) ?? null })),
      isCurrent: digest === expectedDigest(machine, target),
      overrides: overrides
        .filter(({ name, value }) => value !== target.settings[name])
        .map(({ name, by }) => {
          // A part of an extension's setting can be a keyword, as in app.user.
          const setting = name.includes(".") ? `"${name}"` : name;
          return {
            name,
            by,
            reset: `${by} RESET ${setting};${by === "ALTER SYSTEM" ? " SELECT pg_reload_conf();" : ""}`,
          };
        }),
    };
  }
}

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

/** Transaction pooling would hand this state to another client. */
export async function readSessionState(
  machine: Machine,
  target: PairDatabase,
): Promise<DatabaseAnswer<"sessionState">> {
  return queryLocally(machine.run, await runningLayout(machine, target), sessionStateSql);
}
