/** Creates an application's user and database, or the user with which another pair follows this one. */

import type { DatabaseAnswer } from "@bulkhead/core/mscs";
import { sqlIdentifier } from "@bulkhead/core/mscs/database-agent";
import type { Execution } from "@bulkhead/runtime";
import { usesCertificateSql } from "./certificate.ts";
import { type PairDatabase, runningLayout } from "./database.ts";
import { readHbaRules, reportedLines } from "./hba-rules.ts";
import { changeRoles, scramVerifier, tryLogin } from "./logins.ts";
import type { Machine } from "./machine.ts";
import { errorOf, literal, queryLocally } from "./psql.ts";

export interface NewUser {
  name: string;
  password: string;
  isForReplication: boolean;
}

/**
 * PostgreSQL lets every user connect to a new database, so it stays closed until that is revoked. `pg_monitor` reads no table, and a pair that
 * follows this one needs it to check each database.
 */
const databaseOf = (user: string): string => `CREATE DATABASE ${user} OWNER ${user} ALLOW_CONNECTIONS false;
  BEGIN;
  REVOKE ALL ON DATABASE ${user} FROM PUBLIC;
  GRANT CONNECT ON DATABASE ${user} TO pg_monitor;
  ALTER DATABASE ${user} ALLOW_CONNECTIONS true;
  COMMIT;`;

/** It never changes an existing user, because the caller would learn that user's new password. */
export async function createUser(
  machine: Machine,
  target: PairDatabase,
  { name, password, isForReplication }: NewUser,
): Promise<DatabaseAnswer<"create">> {
  if (name.length > 63)
    throw new Error("PostgreSQL's names have at most 63 characters. Choose a shorter one.");
  if (/^(pg_|bulkhead_replication$)/.test(name))
    throw new Error(`The name ${name} is reserved. Choose another one.`);
  const layout = await runningLayout(machine, target);
  const found = await queryLocally<
    Record<"isPrimary" | "hasUser" | "hasDatabase" | "hasFleetCertificate", boolean>
  >(
    machine.run,
    layout,
    `WITH wanted AS (SELECT ${literal(name)}::name AS name)
    SELECT json_build_object('isPrimary', NOT pg_is_in_recovery(),
      'hasFleetCertificate', ${usesCertificateSql(machine, target)},
      'hasUser', EXISTS (SELECT FROM pg_roles, wanted WHERE rolname = name),
      'hasDatabase', EXISTS (SELECT FROM pg_database, wanted WHERE datname = name))`,
  );
  if (!found.isPrimary) throw new Error(`${machine.node} does not have the primary, so nothing was created.`);
  if (found.hasUser || (found.hasDatabase && !isForReplication))
    throw new Error(
      `The ${found.hasUser ? "user" : "database"} ${name} already exists. Choose another name.`,
    );
  const run = (sql: string): Promise<Execution> => changeRoles(machine, layout, sql);
  const hbaLines = reportedLines(await readHbaRules(machine, layout));
  const user = sqlIdentifier(name);
  const rights = isForReplication ? "LOGIN REPLICATION IN ROLE pg_monitor" : "LOGIN";
  const role = await run(`CREATE ROLE ${user} ${rights} PASSWORD ${literal(scramVerifier(password))}`);
  if (role.code !== 0) throw new Error(`Cannot create the user ${name}: ${errorOf(role)}.`);
  const database = isForReplication ? null : await run(databaseOf(user));
  if (database !== null && database.code !== 0) {
    // Otherwise the next attempt would find the name taken.
    await run(`DROP ROLE ${user}`);
    throw new Error(`Cannot create the database ${name}: ${errorOf(database)}.`);
  }
  const { hasFleetCertificate } = found;
  const login = {
    user: name,
    database: isForReplication ? "postgres" : name,
    password,
    isForReplication,
    hasFleetCertificate,
  };
  return { loginError: await tryLogin(machine, { target, layout }, login), hasFleetCertificate, hbaLines };
}
