/** The queries for PostgreSQL 13 to 18. Columns that only some versions have are read through `to_jsonb`. */

import {
  droppedWalFile,
  type PostgresFacts,
  postgresSettings,
  type ReadOnly,
  type Waiter,
} from "@bulkhead/core/mscs";
import type { Execute } from "@bulkhead/runtime";
import type { Layout } from "../server/layout.ts";
import { hasWaitersSql, waitersSql } from "../server/locks.ts";
import { queryOrNull } from "../server/psql.ts";
import type { CatalogNeeds } from "./needs.ts";

export interface Database {
  oid: string;
  name: string;
  isOpen: boolean;
  /** Changes with every row that is inserted or deleted, including those of the catalogs. */
  writes: number;
  locales: string[];
  usesIcu: boolean | null;
  /** The version with which its default collation was recorded. Null before PostgreSQL 15. */
  collationVersion: string | null;
}

export interface ServerState
  extends Pick<PostgresFacts, "isPrimary" | "slots" | "commitModes" | "isArchivingFailing"> {
  /** The settings that a reload of the admin's files would not change. */
  fixed: Record<string, string>;
  databases: Database[];
  tablespaces: string[];
  invalidHbaLine: number | null;
  /** Only then is `clientsQuery` worth its cost. */
  mayHoldUpClients: boolean;
}

export interface ClientsState {
  waiters: Waiter[];
  readOnly: ReadOnly | null;
}

/** The settings that decide which files a server opens. */
export const fileSettings =
  /^(ssl|ssl_\w+_file|hba_file|ident_file|dynamic_library_path|\w+_preload_libraries|lc_(messages|monetary|numeric|time))$/;

/**
 * The setting that each database's owner gets, in PostgreSQL's order of precedence. Another role, or a superuser, may be read-only on
 * purpose. This session's own value hides the server's if it comes from a role or a database.
 */
const readOnlySql = `(WITH server AS MATERIALIZED (
  SELECT CASE WHEN source IN ('global', 'database', 'user', 'database user')
    THEN (SELECT ARRAY[setting, sourcefile] FROM pg_file_settings WHERE applied AND lower(name) = s.name ORDER BY seqno DESC LIMIT 1)
    ELSE ARRAY[setting, sourcefile] END AS found
  FROM pg_settings s WHERE name = 'default_transaction_read_only'
), assigned AS MATERIALIZED (
  SELECT setrole, setdatabase, split_part(item, '=', 2)::bool AS is_on FROM pg_db_role_setting, unnest(setconfig) item
  WHERE item LIKE 'default_transaction_read_only=%' AND setrole NOT IN (SELECT oid FROM pg_roles WHERE rolsuper)
), refusing AS (
  SELECT datname, CASE WHEN setrole <> 0
      THEN 'ALTER ROLE ' || datdba::regrole || CASE WHEN setdatabase <> 0 THEN ' IN DATABASE ' || quote_ident(datname) ELSE '' END
    WHEN setdatabase <> 0 THEN 'ALTER DATABASE ' || quote_ident(datname) WHEN is_on THEN 'ALTER ROLE ALL'
    WHEN found[2] LIKE '%/postgresql.auto.conf' THEN 'ALTER SYSTEM' END AS statement
  FROM server, pg_database d LEFT JOIN LATERAL (SELECT * FROM assigned WHERE setrole IN (0, datdba) AND setdatabase IN (0, d.oid)
    ORDER BY setrole = 0, setdatabase = 0 LIMIT 1) own ON true
  WHERE datallowconn AND NOT datistemplate AND coalesce(is_on, found[1]::bool)
    AND (datname <> 'postgres' OR NOT EXISTS (SELECT FROM pg_database WHERE NOT datistemplate AND datname <> 'postgres'))
) SELECT json_build_object('databases', (array_agg(datname ORDER BY datname))[:5], 'total', count(*),
  'by', (array_agg(statement ORDER BY datname))[1]) FROM refusing HAVING count(*) > 0)`;

export const clientsQuery: string = `SELECT json_build_object('waiters', ${waitersSql}, 'readOnly', ${readOnlySql})`;

// pg_stat_archiver does not count a command that hangs or is not found, so a minute without progress is a failure too. Dropped WAL counts as archived there.
export const serverQuery: string = `SELECT json_build_object(
  'isPrimary', NOT pg_is_in_recovery(),
  'fixed', (SELECT json_object_agg(name, setting) FROM pg_settings
    WHERE (name = ANY ('{${[...postgresSettings.keys()].join()}}') OR name ~ '${fileSettings.source}')
      AND (context = 'postmaster' OR source = 'command line' OR sourcefile = current_setting('config_file'))),
  'databases', ARRAY(SELECT json_build_object('oid', oid::text, 'name', datname, 'isOpen', datallowconn AND datconnlimit <> -2,
      'writes', pg_stat_get_db_tuples_inserted(oid) + pg_stat_get_db_tuples_deleted(oid),
      'locales', ARRAY[datcollate, datctype], 'usesIcu', to_jsonb(d) ->> 'datlocprovider' = 'i',
      'collationVersion', to_jsonb(d) ->> 'datcollversion')
    FROM pg_database d ORDER BY datname),
  'tablespaces', ARRAY(SELECT path FROM pg_tablespace, pg_tablespace_location(oid) path WHERE path LIKE '/%' ORDER BY 1),
  'slots', ARRAY(SELECT json_build_object('name', slot_name, 'isActive', active, 'isFailover', j @> '{"failover": true}',
      'isSynced', j @> '{"synced": true, "invalidation_reason": null}')
    FROM pg_replication_slots s, to_jsonb(s) j WHERE NOT temporary AND slot_name <> 'bulkhead' ORDER BY slot_name LIMIT 100),
  'commitModes', ARRAY(SELECT json_build_object('value', split_part(item, '=', 2),
      'scope', coalesce(nullif(concat_ws(' in ', 'role ' || rolname, 'database ' || datname), ''), 'all roles'))
    FROM pg_db_role_setting LEFT JOIN pg_roles r ON r.oid = setrole LEFT JOIN pg_database d ON d.oid = setdatabase, unnest(setconfig) item
    WHERE item LIKE 'synchronous_commit=%' AND rolname IS DISTINCT FROM 'bulkhead_replication' ORDER BY rolname, datname LIMIT 100),
  'isArchivingFailing', CASE WHEN current_setting('archive_mode') = 'always' OR current_setting('archive_mode') = 'on' AND NOT pg_is_in_recovery()
    THEN (pg_stat_file('pg_wal/${droppedWalFile}', true)).size IS NOT NULL OR EXISTS (SELECT FROM pg_stat_archiver, pg_ls_archive_statusdir() WHERE name LIKE '%.ready'
      AND (last_failed_time > coalesce(last_archived_time, '-infinity')
        OR greatest(modification, last_archived_time, pg_postmaster_start_time()) < now() - interval '1 min'))
    ELSE false END,
  'mayHoldUpClients', NOT pg_is_in_recovery() AND (${hasWaitersSql} OR current_setting('default_transaction_read_only')::bool
    OR EXISTS (SELECT FROM pg_db_role_setting WHERE setconfig::text LIKE '%default_transaction_read_only=%')),
  'invalidHbaLine', (SELECT min(line_number) FROM pg_hba_file_rules WHERE type IS NULL))`;

// OIDs below 16384 belong to PostgreSQL itself, language 13 is C, and collation 100 is the database's default.
const outdatedDefault = `UNION SELECT 100 FROM pg_database
  WHERE datname = current_database() AND datcollversion <> pg_database_collation_actual_version(oid)`;
/** Defines `used` collations, and the `outdated` indexes. `hasVersion`: the database records the version of its default collation. */
export const withOutdatedIndexes = (hasVersion: boolean): string => `WITH used AS (SELECT * FROM pg_collation
  WHERE oid IN (SELECT refobjid FROM pg_depend WHERE refclassid = 'pg_collation'::regclass AND objid >= 16384)),
outdated AS (SELECT indexrelid::regclass::text AS name FROM pg_index WHERE indexrelid >= 16384 AND indcollation::oid[] && ARRAY(
  SELECT oid FROM used WHERE collversion <> pg_collation_actual_version(oid) ${hasVersion ? outdatedDefault : ""}))`;
const catalogQuery = (hasVersion: boolean): string => `${withOutdatedIndexes(hasVersion)}
SELECT json_build_object(
  'libraries', ARRAY(SELECT DISTINCT probin FROM pg_proc WHERE oid >= 16384 AND prolang = 13),
  'locales', ARRAY(SELECT DISTINCT unnest(ARRAY[collcollate, collctype]) FROM used WHERE collprovider = 'c'),
  'outdated', json_build_object('total', (SELECT count(*) FROM outdated), 'names', ARRAY(SELECT name FROM outdated ORDER BY 1 LIMIT 5)),
  'usesIcu', EXISTS (SELECT FROM used WHERE collprovider = 'i'))`;

export interface Catalog extends CatalogNeeds {
  /** The indexes that were built with another collation version. */
  outdated: { total: number; names: string[] };
}

export function queryCatalog(
  run: Execute,
  layout: Layout,
  { name, collationVersion }: Database,
): Promise<Catalog | null> {
  return queryOrNull(run, layout, [name, catalogQuery(Boolean(collationVersion))]);
}
