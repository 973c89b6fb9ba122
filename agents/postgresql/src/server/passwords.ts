/** Changes a user's password. `packages/core/src/mscs/databases/passwords.ts` explains its two logins. */

import { formatList } from "@bulkhead/core/fleet";
import { alternateOf, alternateSuffix, type DatabaseAnswer, type DatabaseRequest } from "@bulkhead/core/mscs";
import { sqlIdentifier } from "@bulkhead/core/mscs/database-agent";
import { usesCertificateSql } from "./certificate.ts";
import { type PairDatabase, runningLayout } from "./database.ts";
import { hbaLineOf, readHbaRules, reportedLines, rulesLacking } from "./hba-rules.ts";
import type { Layout } from "./layout.ts";
import { changeRoles, scramVerifier, tryLogin } from "./logins.ts";
import type { Machine } from "./machine.ts";
import { errorOf, literal, queryLocally } from "./psql.ts";

type Change = Omit<Extract<DatabaseRequest, { ask: "setPassword" }>, "ask">;

interface User {
  isPrivileged: boolean;
  canLogIn: boolean;
  isForReplication: boolean;
  isExpired: boolean;
  connectionLimit: number;
  validUntil: string;
  /** The one of its name, or else one that it owns. */
  database: string | null;
  /** Null if there is no role of that name. `foreign`: it is not a member of the user. */
  alternate: "own" | "foreign" | null;
  /** The logins that have a password. */
  usable: string[];
}

interface Found {
  isPrimary: boolean;
  hasFleetCertificate: boolean;
  user: User | null;
}

async function readUser(
  machine: Machine,
  target: PairDatabase,
  name: string,
): Promise<Omit<Found, "user"> & User & { layout: Layout }> {
  const layout = await runningLayout(machine, target);
  const { user, ...server } = await queryLocally<Found>(
    machine.run,
    layout,
    `SELECT json_build_object('isPrimary', NOT pg_is_in_recovery(), 'hasFleetCertificate', ${usesCertificateSql(machine, target)},
      'user', (SELECT json_build_object('isPrivileged', u.rolsuper OR u.rolname = 'bulkhead_replication', 'canLogIn', u.rolcanlogin,
        'isForReplication', u.rolreplication, 'connectionLimit', u.rolconnlimit,
        'validUntil', coalesce(u.rolvaliduntil, 'infinity'), 'isExpired', coalesce(u.rolvaliduntil < now(), false),
        'database', (SELECT datname FROM pg_database WHERE datname = u.rolname OR datdba = u.oid ORDER BY datname <> u.rolname, datname LIMIT 1),
        'alternate', CASE WHEN NOT a.rolsuper AND pg_has_role(a.oid, u.oid, 'MEMBER') THEN 'own' WHEN a.oid IS NOT NULL THEN 'foreign' END,
        'usable', ARRAY(SELECT rolname FROM pg_authid WHERE oid IN (u.oid, a.oid) AND rolpassword IS NOT NULL))
      FROM pg_authid u LEFT JOIN pg_authid a ON a.rolname::text = u.rolname || ${literal(alternateSuffix)} WHERE u.rolname::text = ${literal(name)}))`,
  );
  if (!server.isPrimary) throw new Error(`${machine.node} does not have the primary.`);
  if (user === null) throw new Error(`There is no user ${name}.`);
  return { ...server, ...user, layout };
}

/** The alternate acts as the user, so that the user owns whatever it creates. A login gets only its own role's settings, so those are copied. */
function alternateSql(name: string, login: string, { alternate, connectionLimit, validUntil }: User): string {
  const [user, role] = [name, login].map(sqlIdentifier);
  const [userId, roleId] = [name, login].map((one) => `${literal(sqlIdentifier(one))}::regrole`);
  return `${alternate === null ? `CREATE ROLE ${role} IN ROLE ${user};` : ""}
    ALTER ROLE ${role} LOGIN CONNECTION LIMIT ${connectionLimit} VALID UNTIL ${literal(validUntil)};
    DELETE FROM pg_db_role_setting WHERE setrole = ${roleId};
    INSERT INTO pg_db_role_setting SELECT setdatabase, ${roleId}, setconfig FROM pg_db_role_setting WHERE setrole = ${userId};
    ALTER ROLE ${role} SET role = ${literal(name)};`;
}

const otherLogin = ({ name, login }: Pick<Change, "name" | "login">): string =>
  login === name ? `${name}${alternateSuffix}` : name;

const removalSql = (change: Pick<Change, "name" | "login">, { alternate }: User): string =>
  change.login === change.name && alternate !== "own"
    ? ""
    : `ALTER ROLE ${sqlIdentifier(otherLogin(change))} PASSWORD NULL;`;

function refusalOf({ name, login }: Change, user: User): string | null {
  if (user.isPrivileged) return "Bulkhead changes no password of a superuser, or of its own user.";
  if (name.endsWith(alternateSuffix))
    return `${name} is the alternate login of ${name.slice(0, -alternateSuffix.length)}. Name that user.`;
  if (!user.canLogIn) return `${name} may not log in.`;
  if (user.isExpired) return `The passwords of ${name} have expired. Change its VALID UNTIL first.`;
  if (login === name) return null;
  if (login !== alternateOf(name)) return `${login} is not the alternate login of ${name}.`;
  return user.alternate === "foreign"
    ? `The role ${login} exists, and is no login of ${name}. Rename it.`
    : null;
}

export async function setPassword(
  machine: Machine,
  target: PairDatabase,
  change: Change & { password: string },
): Promise<DatabaseAnswer<"setPassword">> {
  const { name, login, inUse, password } = change;
  const user = await readUser(machine, target, name);
  const { layout, hasFleetCertificate } = user;
  const refusal = refusalOf(change, user);
  if (refusal !== null) throw new Error(refusal);
  const rules = await readHbaRules(machine, layout);
  const lacking =
    inUse === null ? [] : rulesLacking(rules, { from: otherLogin(change), to: login, database: inUse });
  const lines = lacking.map((rule) => `"${hbaLineOf(rule)}"`);
  if (lines.length > 0)
    throw new Error(
      `The application would log in as ${login}, which lacks a line. Add ${formatList(lines)} to ${target.clients.length > 0 ? "the database's clients" : "pg_hba.conf on both nodes, and reload them"}.`,
    );
  const sql = `BEGIN;
    ${login === name ? "" : alternateSql(name, login, user)}
    ALTER ROLE ${sqlIdentifier(login)} PASSWORD ${literal(scramVerifier(password))};
    ${inUse === null ? removalSql(change, user) : ""}
    COMMIT;`;
  const result = await changeRoles(machine, layout, sql);
  if (result.code !== 0) throw new Error(`PostgreSQL has not confirmed the change: ${errorOf(result)}.`);
  const database = inUse ?? user.database ?? "postgres";
  const isForReplication = user.isForReplication && inUse === null && user.database === null;
  const tried = { user: login, database, password, isForReplication, hasFleetCertificate };
  return {
    loginError: await tryLogin(machine, { target, layout }, tried),
    hbaLines: reportedLines(rules),
    hasFleetCertificate,
    database,
    isForReplication,
  };
}

/** Safe to repeat. A restore, or a failover to an asynchronous replica, may have undone the new password. */
export async function retirePassword(
  machine: Machine,
  target: PairDatabase,
  change: Pick<Change, "name" | "login">,
): Promise<void> {
  const user = await readUser(machine, target, change.name);
  if (!user.usable.includes(change.login)) throw new Error(`${change.login} has no password any more.`);
  const result = await changeRoles(machine, user.layout, removalSql(change, user));
  if (result.code !== 0) throw new Error(`PostgreSQL has not confirmed the change: ${errorOf(result)}.`);
}
