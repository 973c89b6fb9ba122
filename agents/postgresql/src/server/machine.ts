/** The machine on which the agent runs, as the code for databases and backups uses it. Tests replace its members. */

import { networkInterfaces } from "node:os";
import { declaredDirectory } from "@bulkhead/core/mscs";
import {
  type Clock,
  type Execute,
  executeOk,
  type Logger,
  readOrNull,
  replaceFile,
  unsandboxed,
} from "@bulkhead/runtime";
import { isHiddenBySandbox } from "./access.ts";
import { type layoutOf, socketDirectory } from "./layout.ts";

export interface MachinePaths {
  /** pgBackRest's configuration and keys, and one subdirectory of declared files for each database. */
  config: string;
  units: string;
  /** Belongs to postgres. It has pgBackRest's locks, and the restore tests of S3 repositories. */
  work: string;
  sockets: string;
}

export const defaultPaths: MachinePaths = {
  config: declaredDirectory,
  units: "/etc/systemd/system",
  work: "/var/lib/bulkhead-pgbackrest",
  sockets: socketDirectory,
};

export interface Machine {
  node: string;
  clock: Clock;
  log: Logger;
  run: Execute;
  /** The agent's private directory. */
  stateDir: string;
  paths: MachinePaths;
  /** The paths of two programs that were shipped with this one. */
  resourceAgent: string;
  taskProgram: string;
  layoutOf: typeof layoutOf;
}

/** A transient unit costs far more than a child process, so it is used only for paths that the sandbox hides. */
export function runnerFor({ run }: Machine, path: string | null | undefined): Execute {
  return path && isHiddenBySandbox(path) ? unsandboxed(run) : run;
}

/** A child process reads it, so that a dead disk cannot block the agent. */
export async function diskOf(machine: Machine, path: string): Promise<{ bytes: number; freeBytes: number }> {
  const text = await executeOk(runnerFor(machine, path), ["stat", "-f", "-c", "%S %b %f %a", "--", path], {
    timeoutMs: 4000,
  });
  const [size = 0, blocks = 0, free = 0, available = 0] = text.split(" ").map(Number);
  // Like df, this leaves out the blocks that are reserved for root.
  return { bytes: (blocks - free + available) * size, freeBytes: available * size };
}

/** With their prefix lengths. */
export const ownAddresses = (): string[] =>
  Object.values(networkInterfaces()).flatMap((rows = []) => rows.flatMap(({ cidr }) => cidr ?? []));

export async function postgresAccount(run: Execute): Promise<{ uid: number; gid: number }> {
  const entry = await executeOk(run, ["getent", "passwd", "postgres"]).catch(() => {
    throw new Error("This machine has no user postgres. Install PostgreSQL there.");
  });
  const [, , uid, gid] = entry.split(":");
  return { uid: Number(uid), gid: Number(gid) };
}

/** Only postgres can read the file, which a server or its archiver may do at any time. Resolves with true if it has changed. */
export async function writePrivate(run: Execute, path: string, text: string): Promise<boolean> {
  if ((await readOrNull(path))?.toString() === text) return false;
  await replaceFile(path, text, { mode: 0o600, isDurable: true, owner: await postgresAccount(run) });
  return true;
}
