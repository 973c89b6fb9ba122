/** Reads the roles and the catalog of every database, from a source or from this node's copy of it. */

import type { Collation, DatabaseCatalog, SourceData, SourceDatabase } from "@bulkhead/core/mscs";
import type { Execution } from "@bulkhead/runtime";
import { errorOf } from "../server/psql.ts";
import { type SortOrder, sortOrdersSql } from "./sort-orders.ts";

export type AskDatabase = (database: string, sql: string) => Promise<Execution>;

const connectionsMax = 4;
const prelude =
  "SET search_path = pg_catalog; SET statement_timeout = '7s'; SET standard_conforming_strings = on;";

export const adminSql =
  "(SELECT jsonb_build_object('isSuperuser', rolsuper, 'canLogIn', rolcanlogin) FROM pg_roles WHERE rolname = 'postgres')";

// Columns that only some versions have are read through to_jsonb. A connection limit of -2 marks a half-dropped database.
const clusterSql = `${prelude}
SELECT has_table_privilege('pg_authid', 'SELECT') AS reads_passwords \\gset
SELECT jsonb_build_object('admin', ${adminSql},
  'roles', ARRAY(SELECT jsonb_build_object('name', rolname, 'password',
\\if :reads_passwords
      CASE WHEN rolpassword IS NULL THEN 'none' WHEN rolpassword LIKE 'md5%' THEN 'md5' ELSE 'scram' END) FROM pg_authid
\\else
      NULL) FROM pg_roles
\\endif
    WHERE rolcanlogin ORDER BY rolname),
  'globalSettings', ARRAY(SELECT lower(split_part(item, '=', 1)) FROM pg_db_role_setting, unnest(setconfig) item
    WHERE setrole = 0 AND setdatabase = 0),
  'databases', ARRAY(SELECT jsonb_build_object('name', datname, 'isTemplate', datname = 'template1',
      'collation', jsonb_build_object('provider', coalesce(j ->> 'datlocprovider', 'c'),
          'locale', coalesce(j ->> 'datlocale', j ->> 'daticulocale', datcollate), 'systemLocales', ARRAY[datcollate, datctype])
        || CASE WHEN j ? 'datcollversion' THEN jsonb_build_object('recorded', j -> 'datcollversion') ELSE '{}' END)
    FROM pg_database d, to_jsonb(d) j WHERE datallowconn AND datconnlimit <> -2 ORDER BY datname));`;

// OIDs below 16384 belong to PostgreSQL itself. pg_depend omits the collations that are built in.
const usedCollations = `SELECT * FROM pg_collation WHERE collprovider <> 'd' AND oid IN (
  SELECT refobjid FROM pg_depend WHERE refclassid = 'pg_collation'::regclass AND objid >= 16384
  UNION SELECT attcollation FROM pg_attribute WHERE attrelid >= 16384)`;

// Language 13 is C. A dictionary's option names a file without its suffix.
const catalogSql = `${prelude}
SELECT jsonb_build_object(
  'unlogged', ARRAY(SELECT jsonb_build_object('name', oid::regclass::text, 'isSequence', relkind = 'S') FROM pg_class c
    WHERE relpersistence = 'u' AND relkind IN ('r', 'S') ORDER BY relkind DESC, relname),
  'extensions', ARRAY(SELECT jsonb_build_object('name', extname, 'version', extversion) FROM pg_extension ORDER BY extname),
  'files', ARRAY(SELECT probin FROM pg_proc WHERE oid >= 16384 AND prolang = 13
    UNION SELECT '$sharedir/tsearch_data/' || part[2] || CASE part[1] WHEN 'afffile' THEN '.affix' WHEN 'stopwords' THEN '.stop'
        WHEN 'synonyms' THEN '.syn' WHEN 'rules' THEN '.rules' ELSE CASE tmplname WHEN 'thesaurus' THEN '.ths' ELSE '.dict' END END
      FROM pg_ts_dict d JOIN pg_ts_template t ON t.oid = dicttemplate,
        regexp_matches(dictinitoption, '\\m(dictfile|afffile|stopwords|synonyms|rules) = ''(\\w+)''', 'g') part
      WHERE d.oid >= 16384 AND tmplname IN ('ispell', 'simple', 'snowball', 'synonym', 'thesaurus', 'unaccent', 'xsyn_template')),
  'collations', ARRAY(SELECT DISTINCT jsonb_build_object('provider', collprovider, 'recorded', collversion,
      'locale', coalesce(j ->> 'colllocale', j ->> 'colliculocale', collcollate),
      'systemLocales', CASE collprovider WHEN 'c' THEN ARRAY[collcollate, collctype]::text[] ELSE '{}' END)
    FROM (${usedCollations}) c, to_jsonb(c) j));`;

type Cluster = Omit<SourceData, "databases"> & {
  databases: { name: string; isTemplate: boolean; collation: Collation }[];
};

/** With `sorts`, the server also sorts the test strings in each locale that it uses. */
export async function readSourceData(
  ask: AskDatabase,
  { sorts }: { sorts: boolean },
): Promise<{ data: SourceData; orders: SortOrder[] }> {
  const result = await ask("postgres", clusterSql);
  if (result.code !== 0)
    throw new Error(`The source's roles and databases cannot be read: ${errorOf(result)}`);
  const cluster = JSON.parse(result.stdout) as Cluster;
  const sql = sorts ? `${catalogSql}\n${sortOrdersSql(usedCollations)}` : catalogSql;
  const databases: SourceDatabase[] = [];
  const orders: SortOrder[] = [];
  for (let start = 0; start < cluster.databases.length; start += connectionsMax) {
    const reading = cluster.databases.slice(start, start + connectionsMax).map(async (database) => {
      const answer = await ask(database.name, sql);
      if (answer.code !== 0) return { ...database, catalog: null, error: errorOf(answer) };
      const [catalog = "", ...rest] = answer.stdout.trim().split("\n");
      orders.push(...rest.map((line) => JSON.parse(line) as SortOrder));
      return { ...database, catalog: JSON.parse(catalog) as DatabaseCatalog, error: null };
    });
    databases.push(...(await Promise.all(reading)));
  }
  return { data: { ...cluster, databases }, orders };
}
