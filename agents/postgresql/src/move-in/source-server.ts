/** Reads what only the running source knows, from each of its servers. */

import type { Source, SourceServer, SourceSession } from "@bulkhead/core/mscs";
import { type SourceAnswer, type SourceHost, sqlIdentifier } from "@bulkhead/core/mscs/database-agent";
import type { Execution } from "@bulkhead/runtime";
import { sourceConnection } from "../declared/files.ts";
import { type Machine, runnerFor } from "../server/machine.ts";
import { type Connection, errorOf, runRemotely } from "../server/psql.ts";
import { icuSql, type SettingRow, settingsIn, settingsSql, withAssignments } from "../server/settings.ts";
import { adminSql } from "./source-data.ts";

/** Runs SQL on the source. `connection` overrides the declared one. */
export type AskSource = (connection: Connection, sql: string) => Promise<Execution>;

/** `source` has its password resolved. */
export function sourceAsker(machine: Machine, programs: string, source: Source): AskSource {
  const run = runnerFor(machine, source.tlsCaFile);
  return (connection, sql) => {
    const login = { programs, password: source.password };
    return runRemotely(run, { ...login, connection: { ...sourceConnection(source), ...connection } }, sql);
  };
}

type Row = Omit<SourceHost, "server"> &
  Pick<SourceServer, "glibc" | "icu" | "showsAllSettings" | "slots"> & { sessions: SourceSession[] };

// Any user may run this. It sees the clients' addresses only with pg_monitor, and the settings' files only with a grant.
const hostSql = `${settingsSql};
SET search_path = pg_catalog; SET statement_timeout = '3s';
SELECT current_setting('server_version_num')::int >= 150000 AS has_versions,
  has_function_privilege('pg_show_all_file_settings()', 'EXECUTE') AS reads_files \\gset
SELECT jsonb_build_object('major', current_setting('server_version_num')::int / 10000, 'isPrimary', NOT pg_is_in_recovery(),
  'mayReplicate', (SELECT rolreplication OR rolsuper FROM pg_roles WHERE rolname = session_user),
  'maxSenders', current_setting('max_wal_senders')::int,
  'freeSenders', current_setting('max_wal_senders')::int - (SELECT count(*) FROM pg_stat_replication),
  'tablespaces', ARRAY(SELECT spcname FROM pg_tablespace WHERE spcname !~ '^pg_' ORDER BY 1 LIMIT 10),
  'ownSlot', coalesce(current_setting('primary_slot_name', true), ''),
  'admin', ${adminSql},
  'icu', ${icuSql},
  'glibc', coalesce(
\\if :has_versions
    (SELECT pg_database_collation_actual_version(oid) FROM pg_database WHERE datlocprovider = 'c' AND datcollate !~* '^(C|POSIX)([.]|$)' LIMIT 1),
\\endif
    (SELECT pg_collation_actual_version(oid) FROM pg_collation WHERE collprovider = 'c' AND collcollate !~* '^(C|POSIX)([.]|$)' LIMIT 1)),
  'showsAllSettings', pg_has_role('pg_read_all_settings', 'USAGE'),
  'slots', ARRAY(SELECT jsonb_build_object('name', slot_name, 'isLogical', slot_type = 'logical')
    FROM pg_replication_slots WHERE NOT temporary AND slot_name <> 'bulkhead' ORDER BY slot_name),
  'sessions', ARRAY(SELECT DISTINCT jsonb_build_object('user', usename, 'database', datname, 'isSuperuser', rolsuper,
      'address', CASE WHEN is_remote THEN host(client_addr) END,
      'hasTls', coalesce(is_remote AND ssl, false), 'hasCertificate', client_dn IS NOT NULL)
    FROM pg_stat_activity JOIN pg_roles ON pg_roles.oid = usesysid LEFT JOIN pg_stat_ssl USING (pid),
      LATERAL (SELECT NOT (client_addr << '127.0.0.0/8' OR client_addr = '::1') AS is_remote) place
    WHERE datname IS NOT NULL AND coalesce(backend_type IN ('client backend', 'walsender'), true) LIMIT 1000));
\\if :reads_files
SELECT coalesce(jsonb_agg(jsonb_build_array(name, setting) ORDER BY seqno), '[]') FROM pg_show_all_file_settings() WHERE name LIKE '%.%';
\\endif`;

/** The primary's slots are without those of the listed standbys, which end with the source. */
export async function readSourceHosts(ask: AskSource, hosts: readonly string[]): Promise<SourceAnswer[]> {
  const answers = await Promise.all(hosts.map((host) => readHost(ask, host)));
  const standbySlots = answers.flatMap(({ facts }) => (facts && !facts.isPrimary ? facts.ownSlot : []));
  for (const { facts } of answers)
    if (facts) facts.server.slots = facts.server.slots.filter(({ name }) => !standbySlots.includes(name));
  return answers;
}

async function readHost(ask: AskSource, host: string): Promise<SourceAnswer> {
  const result = await ask({ host }, hostSql);
  const [first, second, files] = result.stdout.split("\n");
  if (result.code !== 0 || !first || !second) return { host, facts: null, error: errorOf(result) };
  const { glibc, icu, showsAllSettings, slots, sessions, ...facts } = JSON.parse(second) as Row;
  const { settings: listed, loadedPrefixes } = settingsIn(JSON.parse(first) as SettingRow[]);
  const masked = listed.filter(({ origin }) => ["database", "user", "database user"].includes(origin));
  if (masked.length > 0 && facts.isPrimary && facts.mayReplicate) {
    // A physical replication connection has neither its role's nor a database's settings.
    const statements = masked.map(({ name }) => `SHOW ${sqlIdentifier(name)};`).join("\n");
    const shown = await ask({ host, replication: "true" }, statements);
    if (shown.code !== 0) return { host, facts: null, error: errorOf(shown) };
    const values = shown.stdout.split("\n");
    for (const [index, setting] of masked.entries())
      Object.assign(setting, { value: values[index] ?? "", amount: null, origin: "configuration file" });
  }
  const settings = withAssignments(listed, JSON.parse(files || "[]") as [string, string][]);
  const server = { glibc, icu, settings, loadedPrefixes, showsAllSettings, slots, sessions };
  return { host, facts: { ...facts, server } };
}
