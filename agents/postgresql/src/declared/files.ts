/** Writes the settings, clients and source of a database to the files that its resource agent reads. */

import { hash } from "node:crypto";
import { existsSync } from "node:fs";
import { readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import {
  type DeclaredDatabase,
  hasDeclarations,
  hbaLines,
  type Source,
  settingLines,
} from "@bulkhead/core/mscs";
import { writeIfChanged } from "@bulkhead/runtime";
import type { PairDatabase } from "../server/database.ts";
import { type Machine, writePrivate } from "../server/machine.ts";
import { type Connection, conninfo } from "../server/psql.ts";

type Declarations = Pick<DeclaredDatabase, "settings" | "clients">;

export const sortedSettings = (settings: Declarations["settings"]): [string, string][] =>
  Object.entries(settings).sort(([a], [b]) => (a < b ? -1 : 1));

const digestOf = ({ settings, clients }: Declarations): string =>
  hash("sha256", JSON.stringify([sortedSettings(settings), hbaLines(clients)])).slice(0, 16);

/** The value of `bulkhead.declared` in a server that has loaded the files. Null if nothing was ever declared. */
export function expectedDigest({ paths }: Machine, target: PairDatabase): string | null {
  const hasFile = hasDeclarations(target) || existsSync(join(paths.config, target.id, "settings.conf"));
  return hasFile ? digestOf(target) : null;
}

export function sourceConnection({ hosts, port, user, tlsCaFile, requireTls = true }: Source): Connection {
  const tls = tlsCaFile
    ? { gssencmode: "disable", sslmode: "verify-full", sslrootcert: tlsCaFile }
    : requireTls
      ? { sslmode: "require" }
      : {};
  return { host: hosts.join(), port, user, dbname: "postgres", connect_timeout: 2, ...tls };
}

const textOf = (lines: readonly string[]): string => lines.map((line) => `${line}\n`).join("");

/** The target's secrets must be resolved. Returns true if a file has changed. */
export async function writeDeclaredFiles(machine: Machine, target: PairDatabase): Promise<boolean> {
  const at = (name: string): string => join(machine.paths.config, target.id, name);
  const { follow } = target.resource;
  const digest = expectedDigest(machine, target);
  const changes: boolean[] = [];
  if (follow) {
    if (/[\n\r]/.test(follow.password))
      throw new Error("The source's password has a line break. Set the secret again without it.");
    const entry = `*:*:*:${follow.user}:${follow.password.replaceAll(/[:\\]/g, "\\$&")}`;
    const source = conninfo({ ...sourceConnection(follow), passfile: at("pgpass") });
    changes.push(await writePrivate(machine.run, at("pgpass"), textOf([entry])));
    changes.push(await writeIfChanged(at("source"), textOf([source]), 0o644));
  } else {
    changes.push(existsSync(at("source")));
    for (const name of ["source", "pgpass"]) await rm(at(name), { force: true });
  }
  if (digest !== null) {
    const header = "# Written by Bulkhead. Make your changes in the fleet file.";
    const lines = settingLines([...sortedSettings(target.settings), ["bulkhead.declared", digest]]);
    // The digest vouches for the clients too, so they come first.
    changes.push(await writeIfChanged(at("clients"), textOf(hbaLines(target.clients)), 0o644));
    changes.push(await writePrivate(machine.run, at("settings.conf"), `${header}\n${lines}`));
  }
  return changes.includes(true);
}

/** A database that has left the policy may still be running, so it keeps its other files. */
export async function removeUnusedPasswords(
  { paths }: Machine,
  targets: readonly PairDatabase[],
): Promise<void> {
  const entries = await readdir(paths.config, { withFileTypes: true }).catch(() => []);
  for (const entry of entries)
    if (entry.isDirectory() && !targets.some(({ id }) => id === entry.name))
      for (const name of ["pgpass", "source.json"])
        await rm(join(paths.config, entry.name, name), { force: true });
}
