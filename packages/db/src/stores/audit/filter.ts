/**
 * Converts an audit log filter to a SQL condition. People and objects match by any of their names and
 * addresses.
 */
import { type AuditFilter, auditJson } from "@bulkhead/core/audit";
import { canonicalAddress } from "@bulkhead/core/fleet";
import type { ScopeFilter } from "@bulkhead/core/people";
import type pg from "pg";
import { toDate } from "../../client.ts";
import { withinSql } from "../audit-scope.ts";

export interface Condition {
  /** Refers to the columns of "AuditEvent". */
  sql: string;
  values: unknown[];
}

export async function conditionOf(pool: pg.Pool, filter: AuditFilter & ScopeFilter): Promise<Condition> {
  const values: unknown[] = [];
  const given = (value: unknown, cast: string) => `$${values.push(value)}::${cast}`;
  const like = (column: string, patterns: readonly string[]) =>
    `"${column}" ilike any(${given(patterns, "text[]")})`;
  const parts = ["true"];
  if (filter.from !== undefined) parts.push(`"at" >= ${given(toDate(filter.from), "timestamptz")}`);
  if (filter.until !== undefined) parts.push(`"at" <= ${given(toDate(filter.until), "timestamptz")}`);
  if (filter.outcome) parts.push(`"outcome" = ${given(filter.outcome, "text")}`);
  if (filter.person) {
    const { names, ids } = await identitiesOf(pool, filter.person);
    const byId = ids.map((id) => `strpos("body", ${given(`"actor":{"id":${auditJson(id)},`, "text")}) > 0`);
    parts.push(`(${[like("actorName", names.map(patternOf)), ...byId].join(" or ")})`);
  }
  if (filter.object) {
    const { names, cluster } = await objectsOf(pool, filter.object);
    parts.push(like("objectName", names.map(patternOf)));
    if (cluster) parts.push(`"body" ilike ${given(partOf(`"cluster":${auditJson(cluster)}`), "text")}`);
  }
  if (filter.action) parts.push(like("action", actionForms(filter.action).map(patternOf)));
  if (filter.text) {
    // Match both the literal text and its JSON-escaped form.
    const spellings = [...new Set([filter.text, inJson(filter.text)])];
    parts.push(`"body" ilike any(${given(spellings.map(partOf), "text[]")})`);
  }
  if (filter.within) parts.push(withinSql(filter.within, given));
  return { sql: parts.join(" and "), values };
}

const inJson = (text: string): string => auditJson(text).slice(1, -1);

/** Either user input, in which `*` is a wildcard, or an exact name. */
interface Name {
  text: string;
  isExact?: boolean;
}

const exactly = (text: string): Name => ({ text, isExact: true });

function actionForms(action: string): Name[] {
  const forms = action.includes(".") ? [action] : [action, `${action}.*`, `*.${action}`];
  return forms.map((text) => ({ text }));
}

const plain = (text: string): string => text.replace(/[\\%_]/g, "\\$&");
const patternOf = ({ text, isExact }: Name): string =>
  isExact ? plain(text) : plain(text).replaceAll("*", "%");
const partOf = (text: string): string => `%${plain(text)}%`;

interface Identities {
  names: Name[];
  ids: string[];
}

/**
 * Resolves a name, email address or ID to the other two and to the person's API tokens. For a deleted
 * account, the ID is taken from the sign-in events in the log.
 */
async function identitiesOf(pool: pg.Pool, person: string): Promise<Identities> {
  const { rows } = await pool.query<{ id: string; name: string; email: string }>(
    `select "id", "name", "email" from "User" where "email" ilike $1 or "name" ilike $1 or "id" = $2`,
    [patternOf({ text: person }), person],
  );
  const left = rows.length === 0 && person.includes("@") ? await signedInAs(pool, person) : [];
  const users = [...rows.map(({ id }) => id), ...left];
  const tokens = await pool.query<{ id: string }>('select "id" from "ApiToken" where "userId" = any($1)', [
    users,
  ]);
  return {
    names: [{ text: person }, ...rows.flatMap(({ name, email }) => [exactly(name), exactly(email)])],
    ids: [...new Set([person, ...users, ...tokens.rows.map(({ id }) => id)])],
  };
}

async function signedInAs(pool: pg.Pool, email: string): Promise<string[]> {
  const { rows } = await pool.query<{ id: string }>(
    `select distinct "body"::json -> 'actor' ->> 'id' as "id" from "AuditEvent"
     where "outcome" = 'done' and "action" = 'session.sign-in' and "actorName" ilike $1`,
    [patternOf({ text: email })],
  );
  return rows.map(({ id }) => id);
}

/**
 * Resolves an address to its current owner, from the applied plan or the node's own report. `web:web-2` means
 * host web-2 in cluster web.
 */
async function objectsOf(pool: pg.Pool, object: string): Promise<{ names: Name[]; cluster: string | null }> {
  const address = canonicalAddress(object);
  if (address === null) {
    const [name = object, cluster = null] = object.split(":", 2).toReversed();
    return { names: [{ text: name }], cluster };
  }
  const claims = await pool.query<{ use: string }>('select "use" from "AddressClaim" where "address" = $1', [
    address,
  ]);
  const nodes = await pool.query<{ name: string }>(
    `select "name" from "Node" where "inventory" -> 'addresses' @> $1::jsonb`,
    [JSON.stringify([{ address }])],
  );
  const holders = [...claims.rows.map(({ use }) => use), ...nodes.rows.map(({ name }) => name)];
  const names = new Set([object, address, ...holders.flatMap(holderNames)]);
  return { names: [...names].map(exactly), cluster: null };
}

/** The object's name is the last word of a claim. A resource is written as PAIR/GROUP/RESOURCE. */
function holderNames(use: string): string[] {
  const name = use.split(" ").at(-1) ?? "";
  const [, group, resource] = name.split("/");
  return group && resource ? [group, `${group}/${resource}`] : [name];
}
