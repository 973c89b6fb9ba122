/** Writes the settings, clients and source of a database to the files that its resource agent reads. */

import { hash } from "node:crypto";
import { existsSync } from "node:fs";
import { chown, open, readdir, rename, rm, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { type DeclaredDatabase, hasDeclarations, hbaLines, type Source } from "@bulkhead/core/mscs";
import { executeOk, makeDirectory, readOrNull, writeIfChanged } from "@bulkhead/runtime";
import type { Machine, Target } from "../server/database.ts";
import { type Connection, conninfo } from "../server/sql.ts";

type Declarations = Pick<DeclaredDatabase, "settings" | "clients">;

const sorted = (settings: Declarations["settings"]): [string, string][] =>
  Object.entries(settings).sort(([a], [b]) => (a < b ? -1 : 1));

const digestOf = ({ settings, clients }: Declarations): string =>
  hash("sha256", JSON.stringify([sorted(settings), hbaLines(clients)])).slice(0, 16);

/** A value in the syntax of postgresql.conf. */
export const quoted = (value: string): string => `'${value.replaceAll(/['\\]/g, "$&$&")}'`;

export function settingLines(settings: Declarations["settings"]): string[] {
  return sorted(settings).map(([name, value]) => {
    // The fleet file's parser has checked this, but one more line could set anything.
    if (!/^\w+(\.\w+)?$/.test(name) || /[\n\r\0]/.test(value))
      throw new Error(`The setting ${JSON.stringify(name)} cannot be written as one line.`);
    return `${name} = ${quoted(value)}`;
  });
}

/** The value of `bulkhead.declared` in a server that has loaded the files. Null if nothing was ever declared. */
export function expectedDigest({ directory }: Machine, target: Target): string | null {
  const hasFile = hasDeclarations(target) || existsSync(join(directory, target.id, "settings.conf"));
  return hasFile ? digestOf(target) : null;
}

export function sourceConnection({ hosts, port, user, tlsCaFile }: Source): Connection {
  const tls = tlsCaFile ? { gssencmode: "disable", sslmode: "verify-full", sslrootcert: tlsCaFile } : {};
  return { host: hosts.join(), port, user, dbname: "postgres", connect_timeout: 2, ...tls };
}

const textOf = (lines: readonly string[]): string => lines.map((line) => `${line}\n`).join("");

/** The target's secrets must be resolved. Returns true if a file has changed. */
export async function writeDeclaredFiles(machine: Machine, target: Target): Promise<boolean> {
  const at = (name: string): string => join(machine.directory, target.id, name);
  const { follow } = target.resource;
  const digest = expectedDigest(machine, target);
  const changes: boolean[] = [];
  if (follow) {
    if (/[\n\r]/.test(follow.password))
      throw new Error("The source's password has a line break. Set the secret again without it.");
    const entry = `*:*:*:${follow.user}:${follow.password.replaceAll(/[:\\]/g, "\\$&")}`;
    const source = conninfo({ ...sourceConnection(follow), passfile: at("pgpass") });
    changes.push(await writePrivate(machine, at("pgpass"), textOf([entry])));
    changes.push(await writeIfChanged(at("source"), textOf([source]), 0o644));
  } else {
    changes.push(existsSync(at("source")));
    for (const name of ["source", "pgpass"]) await rm(at(name), { force: true });
  }
  if (digest !== null) {
    const header = "# Written by Bulkhead. Make your changes in the fleet file.";
    const lines = [header, ...settingLines(target.settings), `bulkhead.declared = ${quoted(digest)}`];
    // The digest vouches for the clients too, so they come first.
    changes.push(await writeIfChanged(at("clients"), textOf(hbaLines(target.clients)), 0o644));
    changes.push(await writePrivate(machine, at("settings.conf"), textOf(lines)));
  }
  return changes.includes(true);
}

/** A database that has left the policy may still be running, so it keeps its other files. */
export async function removeUnusedPasswords(
  { directory }: Machine,
  targets: readonly Target[],
): Promise<void> {
  const entries = await readdir(directory, { withFileTypes: true }).catch(() => []);
  for (const entry of entries)
    if (entry.isDirectory() && !targets.some(({ id }) => id === entry.name))
      for (const name of ["pgpass", "source.json"])
        await rm(join(directory, entry.name, name), { force: true });
}

/** The file belongs to postgres before it gets its name, so the server never finds it unreadable. */
async function writePrivate({ run, node }: Machine, path: string, text: string): Promise<boolean> {
  if ((await readOrNull(path))?.toString() === text) return false;
  const account = await executeOk(run, ["getent", "passwd", "postgres"]).catch(() => {
    throw new Error(`${node} has no user postgres. Install PostgreSQL there.`);
  });
  const [, , uid, gid] = account.split(":");
  const temporary = `${path}.bulkhead`;
  await makeDirectory(dirname(path));
  await rm(temporary, { force: true });
  await writeFile(temporary, text, { mode: 0o600, flag: "wx", flush: true });
  await chown(temporary, Number(uid), Number(gid));
  await rename(temporary, path);
  const directory = await open(dirname(path), "r");
  try {
    await directory.sync();
  } finally {
    await directory.close();
  }
  return true;
}
