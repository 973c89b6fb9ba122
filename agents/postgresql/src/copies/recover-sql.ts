/** The statements that bring a table or a database from a copy into production. */
import { literal } from "../server/psql.ts";

/** The schema or the database in which the data arrives, out of the application's sight. */
export const scratch = "bulkhead_recovering";

/** Null if the copy has no such table. */
export const describeTable = (table: string): string => `SELECT coalesce((SELECT json_build_object(
  'oid', c.oid::text, 'schema', nspname, 'name', relname,
  'parent', (SELECT min(inhparent::regclass::text) FROM pg_inherits WHERE inhrelid = c.oid),
  'bytes', (SELECT coalesce(sum(pg_total_relation_size(relid)), pg_total_relation_size(c.oid)) FROM pg_partition_tree(c.oid)),
  'foreignKeys', ARRAY(SELECT conname FROM pg_constraint WHERE conrelid = c.oid AND contype = 'f' ORDER BY 1))
  FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace WHERE c.oid = to_regclass(${literal(table)}) AND relkind IN ('r', 'p')), 'null');`;

export interface CopiedTable {
  oid: string;
  schema: string;
  name: string;
  parent: string | null;
  bytes: number;
  foreignKeys: string[];
}

/** pg_dump cannot rename, so the table and its partitions change their schema in the copy. The schema's comment undoes that. */
export const moveAside = ({ oid }: CopiedTable): string => `BEGIN;
CREATE SCHEMA ${scratch} AUTHORIZATION postgres;
CREATE TEMPORARY TABLE moved AS SELECT oid, relname, relnamespace FROM pg_class
  WHERE oid = ${Number(oid)} OR oid IN (SELECT relid FROM pg_partition_tree(${Number(oid)}));
SELECT format('COMMENT ON SCHEMA ${scratch} IS %L',
  string_agg(format('ALTER TABLE ${scratch}.%I SET SCHEMA %s;', relname, relnamespace::regnamespace), '')) FROM moved \\gexec
SELECT format('ALTER TABLE %s SET SCHEMA ${scratch}', oid::regclass) FROM moved \\gexec
COMMIT;`;

export const moveBack = `SELECT obj_description(oid, 'pg_namespace') || 'DROP SCHEMA ${scratch}' FROM pg_namespace WHERE nspname = '${scratch}' \\gexec`;

export const dropScratchSchema = `DROP SCHEMA IF EXISTS ${scratch} CASCADE;`;

/** Whether production has the table's schema, and a relation or type of the new name in it. */
export const describePlace = ({ schema }: CopiedTable, as: string): string => `SELECT json_build_object(
  'hasSchema', EXISTS (SELECT FROM pg_namespace WHERE nspname = ${literal(schema)}),
  'isTaken', to_regclass(format('%I.%I', ${literal(schema)}, ${literal(as)})) IS NOT NULL);`;

/** In one transaction. Indexes, sequences and partitions are renamed after the table, and numbered if that name is taken. */
export const publishTable = ({ schema, name }: CopiedTable, as: string): string => `BEGIN;
CREATE TEMPORARY TABLE names AS SELECT ${literal(schema)}::name AS home, ${literal(name)}::name AS old, ${literal(as)}::name AS new;
DO $$
DECLARE part record; base text; free name; number int;
BEGIN
  FOR part IN SELECT oid, relname, relnamespace, names.* FROM pg_class, pg_temp.names WHERE relnamespace = '${scratch}'::regnamespace
      ORDER BY relname = old LOOP
    base := CASE WHEN starts_with(part.relname, part.old) THEN part.new || substr(part.relname, length(part.old) + 1) ELSE part.relname END;
    free := base; number := 0;
    WHILE part.relname <> part.old AND (free = part.new OR EXISTS (SELECT FROM pg_class WHERE relname = free AND oid <> part.oid
        AND relnamespace IN (part.relnamespace, quote_ident(part.home)::regnamespace))) LOOP
      number := number + 1;
      free := left(base::name, -length(number::text)) || number;
    END LOOP;
    IF free <> part.relname THEN EXECUTE format('ALTER TABLE %s RENAME TO %I', part.oid::regclass, free); END IF;
  END LOOP;
END $$;
SELECT format('ANALYZE ${scratch}.%I', new) FROM pg_temp.names \\gexec
SELECT format('ALTER TABLE %s SET SCHEMA %I', oid::regclass, home) FROM pg_class, pg_temp.names
  WHERE relnamespace = '${scratch}'::regnamespace AND relkind IN ('r', 'p', 'f') \\gexec
DROP SCHEMA ${scratch};
COMMIT;`;

/** The statements that create the scratch database like the current one, and that give it the same privileges. */
export const describeDatabase = `SELECT json_build_object('bytes', pg_database_size(oid),
  'create', format('CREATE DATABASE ${scratch} TEMPLATE template0 OWNER %s ENCODING %L LC_COLLATE %L LC_CTYPE %L %s;
    REVOKE ALL ON DATABASE ${scratch} FROM PUBLIC;', datdba::regrole, pg_encoding_to_char(encoding), datcollate, datctype,
    CASE fields ->> 'datlocprovider' WHEN 'c' THEN 'LOCALE_PROVIDER libc'
      WHEN 'i' THEN format('LOCALE_PROVIDER icu ICU_LOCALE %L', coalesce(fields ->> 'datlocale', fields ->> 'daticulocale'))
      WHEN 'b' THEN format('LOCALE_PROVIDER builtin BUILTIN_LOCALE %L', fields ->> 'datlocale') END),
  'grants', (SELECT coalesce(string_agg(format('GRANT %s ON DATABASE ${scratch} TO %s;', privilege_type,
    CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END), ''), '') FROM aclexplode(coalesce(datacl, acldefault('d', datdba)))))
  FROM pg_database d, to_jsonb(d) AS fields WHERE datname = current_database();`;

export const dropScratchDatabase = `DROP DATABASE IF EXISTS ${scratch} WITH (FORCE);`;

export const hasDatabase = (name: string): string =>
  `SELECT to_json(EXISTS (SELECT FROM pg_database WHERE datname = ${literal(name)}));`;

export const publishDatabase = (grants: string, as: string): string => `BEGIN; ${grants}
SELECT format('ALTER DATABASE ${scratch} RENAME TO %I', ${literal(as)}) \\gexec
COMMIT;`;
