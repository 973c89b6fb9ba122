/**
 * Least privilege: the owner runs migrations, and the running controller uses a role that can append to the
 * audit log but not modify it (docs/guides/controller.md). Bulkhead creates that role automatically if the owner is
 * allowed to create roles.
 */
import type pg from "pg";
import { withClient } from "../connection/connect.ts";
import { withUser } from "../connection/settings.ts";
import { generatePassword, readPassword } from "../postgres/layout.ts";
import { findExcessPrivileges, grantPrivileges } from "./grants.ts";
import { ensureRole, type RoleState, readRoleState, removeAdminAttributes } from "./role.ts";

export interface RuntimeRoleOptions {
  /** The directory for the role's password file (mode 0600). */
  secretsDir: string;
  /** True for the embedded server, where a misconfigured role is repaired and a failed repair is an error. */
  isOurServer: boolean;
}

export interface RuntimeRole {
  /** The URL to connect with. It contains the password, so keep it out of logs and command lines. */
  url: string;
  name: string;
  /** Why the audit log is not fully protected, with the fix. Null if it is. */
  warning: string | null;
}

const passwordFile = "pg-app.password";
/**
 * The advisory lock that serializes controllers that start at the same time. It is an arbitrary number that
 * no other program uses.
 */
const roleLockId = 72_707_370;

/**
 * Call this after `migrate`, with the same URL. If the role is unavailable, it returns the owner's URL with a
 * warning.
 */
export async function prepareRuntimeRole(
  ownerUrl: string,
  options: RuntimeRoleOptions,
): Promise<RuntimeRole> {
  return await withClient(ownerUrl, async (owner) => {
    await owner.query("select pg_advisory_lock($1)", [roleLockId]);
    return await prepare(owner, ownerUrl, options);
  });
}

async function prepare(
  owner: pg.Client,
  ownerUrl: string,
  { secretsDir, isOurServer }: RuntimeRoleOptions,
): Promise<RuntimeRole> {
  const facts = await readRoleState(owner);
  const password = readPassword(secretsDir, passwordFile) || generatePassword(secretsDir, passwordFile);
  const url = withUser(ownerUrl, facts.role, password);
  const problem = await ensureRole(owner, facts, { url, password, isOurServer });
  if (problem !== null) {
    if (isOurServer) throw new Error(`The controller cannot use its database because ${problem}.`);
    return { url: ownerUrl, name: facts.owner, warning: ownerWarning(facts, problem) };
  }
  if (isOurServer) await removeAdminAttributes(owner, facts);
  await grantPrivileges(owner, facts);
  const excess = await findExcessPrivileges(owner, facts.role);
  return { url, name: facts.role, warning: excess && excessWarning(facts.role, excess) };
}

/** The URL for a role that another controller with the same `secrets/` has already prepared. */
export function runtimeUrl(ownerUrl: string, role: string, secretsDir: string): string {
  return withUser(ownerUrl, role, readPassword(secretsDir, passwordFile) || "unknown");
}

function ownerWarning({ owner, role }: RoleState, problem: string): string {
  return `The controller connects to the database as ${owner} because ${problem}. That role owns the audit log and can disable its protection. Run "alter role ${owner} createrole" once and restart, or create ${role} yourself (docs/guides/controller.md).`;
}

function excessWarning(role: string, excess: string): string {
  return `The controller's database role ${role} ${excess}. This weakens the protection of the audit log. Revoke these privileges (docs/guides/controller.md).`;
}
