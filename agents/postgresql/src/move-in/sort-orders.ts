/** Has the source and this node sort the same strings. Equal names and versions of a locale don't prove an equal order. */
import { type Execute, executeOk } from "@bulkhead/runtime";

/** Case, punctuation, digits and digraphs. Every encoding has these. */
const ascii =
  "a|A|b|B|z|Z|aa|ab|aB|Ab|a b|a-b|a_b|a.c|_a|-a|1|10|2|1-1|11|ch|ci|h|ll|lm|ss|v|w|wa|vb|~".split("|");
const strings = [...ascii, ..."ä|Ä|å|é|E|ñ|ö|ß|ı|č|ж|Ж|α|あ|ア|中|文|한|�|😀".split("|")];

export interface SortOrder {
  locale: string;
  /** Positions in the test strings, from 1. */
  order: number[];
}

/** Returns one row for the database's locale, and one for each of `collations` that the C library provides. */
export function sortOrdersSql(collations: string): string {
  const encoded = strings.map((text) => Buffer.from(text).toString("hex")).join();
  return `SELECT format($$SELECT jsonb_build_object('locale', %L, 'order', ARRAY(
    SELECT n FROM unnest('{${encoded}}'::text[]) WITH ORDINALITY AS t (hex, n) WHERE n <= ${ascii.length} OR getdatabaseencoding() = 'UTF8'
    ORDER BY convert_from(decode(hex, 'hex'), 'UTF8') COLLATE %s))$$, locale, name)
  FROM (SELECT datcollate::text AS locale, '"default"' AS name FROM pg_database d
      WHERE datname = current_database() AND coalesce(to_jsonb(d) ->> 'datlocprovider', 'c') = 'c'
    UNION SELECT collcollate, format('%s.%I', collnamespace::regnamespace, collname) FROM (${collations}) c
      WHERE collprovider = 'c' AND has_schema_privilege(collnamespace, 'USAGE')) used
  WHERE locale NOT IN ('C', 'POSIX') \\gexec`;
}

/** The locales in which this node sorts differently. Like PostgreSQL, `sort` uses the C library, and then the bytes. */
export async function otherOrders(run: Execute, orders: readonly SortOrder[]): Promise<string[]> {
  const differing = new Set<string>();
  for (const { locale, order } of new Map(orders.map((one) => [JSON.stringify(one), one])).values()) {
    const theirs = order.map((position) => strings[position - 1]).join("\n");
    const ours = await executeOk(run, ["env", `LC_ALL=${locale}`, "sort"], { stdin: `${theirs}\n` });
    if (ours.trimEnd() !== theirs) differing.add(locale);
  }
  return [...differing];
}
