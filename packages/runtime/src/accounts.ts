/** Looks up users and groups with `getent`, which also knows those of LDAP and other directories. */
import { runCommand } from "./run-program.ts";

export interface Account {
  uid: number;
  gid: number;
}

/** The IDs of the `nobody` user and its group on Linux. */
const nobody: Account = { uid: 65_534, gid: 65_534 };

/** A probe needs its account every second. */
const maxAgeMs = 60_000;
const found = new Map<string, { fields: string[]; at: number }>();

/** Without a group, the user's primary group. Never rejects. */
export async function findAccount(
  user: string,
  group: string | null,
): Promise<Account | { problem: string }> {
  if (user === "nobody" && group === null) return nobody;
  const ofUser = await lookUp("passwd", user);
  if (ofUser === null) return { problem: `user ${user} does not exist` };
  const gid = group === null ? ofUser[3] : (await lookUp("group", group))?.[2];
  return gid === undefined
    ? { problem: `group ${group} does not exist` }
    : { uid: Number(ofUser[2]), gid: Number(gid) };
}

async function lookUp(database: "passwd" | "group", name: string): Promise<string[] | null> {
  const key = `${database} ${name}`;
  const known = found.get(key);
  if (known && performance.now() - known.at < maxAgeMs) return known.fields;
  const { code, stdout } = await runCommand("getent", [database, name]);
  // A directory that does not answer has not removed the account.
  const fields = code === 0 ? stdout.split(":") : code === null ? known?.fields : undefined;
  if (fields) found.set(key, { fields, at: performance.now() });
  return fields ?? null;
}
