/** Reads the lines of a running server's pg_hba.conf that hold for TCP. */
import type { Layout } from "./layout.ts";
import type { Machine } from "./machine.ts";
import { queryLocally } from "./psql.ts";

export interface HbaRule {
  type: string;
  databases: string[];
  users: string[];
  /** A network has its prefix length. */
  from: string;
  method: string;
}

const rulesSql = `SELECT to_json(ARRAY(SELECT json_build_object('type', type, 'databases', database, 'users', user_name,
    'address', address, 'netmask', netmask, 'method', auth_method)
  FROM pg_hba_file_rules WHERE type LIKE 'host%' AND error IS NULL))`;

const prefixLengthOf = (netmask: string): number =>
  netmask
    .split(/[.:]/)
    .map((part) => Number.parseInt(part || "0", netmask.includes(":") ? 16 : 10).toString(2))
    .join("")
    .replaceAll("0", "").length;

export async function readHbaRules(machine: Machine, layout: Layout): Promise<HbaRule[]> {
  const rows = await queryLocally<(Omit<HbaRule, "from"> & { address: string; netmask: string | null })[]>(
    machine.run,
    layout,
    rulesSql,
  );
  return rows.map(({ address, netmask, ...rule }) => ({
    ...rule,
    from: netmask === null ? address : `${address}/${prefixLengthOf(netmask)}`,
  }));
}

/** Without the options, which can have a password. */
export const hbaLineOf = ({ type, databases, users, from, method }: HbaRule): string =>
  `${type} ${databases.join()} ${users.join()} ${from} ${method}`;

/** Empty if they are too long, because the answer that has them must arrive. */
export function reportedLines(rules: readonly HbaRule[]): string[] {
  const lines = rules.map(hbaLineOf);
  return lines.length <= 1000 && lines.every(({ length }) => length <= 500) ? lines : [];
}

/** The rules that hold for the login `from` but not for `to`, as `to` needs them. */
export function rulesLacking(
  rules: readonly HbaRule[],
  { from, to, database }: Record<"from" | "to" | "database", string>,
): HbaRule[] {
  const holdingFor = (login: string): HbaRule[] =>
    rules.filter(
      ({ users, databases }) =>
        users.some((name) => name === "all" || name === login) &&
        databases.some((name) => name === "all" || (name === "sameuser" ? login : name) === database),
    );
  const present = holdingFor(to);
  return holdingFor(from)
    .filter((rule) => !present.some((other) => other.from === rule.from && other.method === rule.method))
    .map((rule) => ({ ...rule, databases: [database], users: [to] }));
}
