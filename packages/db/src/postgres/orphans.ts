/**
 * A killed controller may leave its postmaster running. The orphan is identified by its PID file and working
 * directory, and stopped. If the process that started it is still alive, the directory is in use instead.
 */

import { readFileSync, readlinkSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { processStat } from "@bulkhead/runtime/machine";
import { NoEmbeddedServer } from "../errors.ts";

const ownerFile = "bulkhead.owner";

/**
 * Records which process started the server, so that a later start can distinguish an orphan from a server in
 * use.
 */
export function recordOwner(dataDir: string): void {
  writeFileSync(join(dataDir, ownerFile), `${process.pid} ${startTime(process.pid) ?? ""}\n`, {
    mode: 0o600,
  });
}

/** Stops an orphaned server and removes a stale PID file. Throws if the directory is in use. */
export async function stopOrphan(dataDir: string, log: (line: string) => void): Promise<void> {
  const pid = Number(read(join(dataDir, "postmaster.pid"))?.split("\n")[0]);
  if (!Number.isInteger(pid) || pid <= 0 || !isAlive(pid)) return;
  if (!isPostmasterOf(pid, dataDir)) return rmSync(join(dataDir, "postmaster.pid"));
  const owner = runningOwner(dataDir);
  if (owner !== null) {
    throw new NoEmbeddedServer(
      `The database in ${dataDir} is in use by process ${owner}. Stop that controller first, or choose another --data directory.`,
    );
  }
  log(`stopping Postgres ${pid}, which was left running by a previous start`);
  await stopServer(pid);
}

/** Reads the port from the PID file. Returns null if no server is running there. */
export function portOfRunning(dataDir: string): number | null {
  const [pid, , , port] = (read(join(dataDir, "postmaster.pid")) ?? "").split("\n");
  return isAlive(Number(pid)) && isPostmasterOf(Number(pid), dataDir) ? Number(port) : null;
}

/**
 * Requests a fast shutdown, which closes all connections and flushes all data. After 20 s it escalates to an
 * immediate shutdown, and Postgres recovers from its WAL on the next start.
 */
export async function stopServer(pid: number): Promise<void> {
  signal(pid, "SIGINT");
  if (await waitForExit(pid, 20_000)) return;
  signal(pid, "SIGQUIT");
  if (await waitForExit(pid, 10_000)) return;
  throw new NoEmbeddedServer(`Postgres ${pid} did not stop. Run "kill -9 ${pid}" and start again.`);
}

async function waitForExit(pid: number, limitMs: number): Promise<boolean> {
  for (let waitedMs = 0; waitedMs < limitMs; waitedMs += 20) {
    if (!isAlive(pid)) return true;
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
  return !isAlive(pid);
}

function signal(pid: number, name: NodeJS.Signals): void {
  try {
    process.kill(pid, name);
  } catch {
    // The process exited after we checked for it.
  }
}

function runningOwner(dataDir: string): number | null {
  const [pid, started] = (read(join(dataDir, ownerFile)) ?? "").trim().split(" ");
  const owner = Number(pid);
  if (!Number.isInteger(owner) || owner <= 0 || owner === process.pid) return null;
  return startTime(owner) === started && started !== "" ? owner : null;
}

/** The process's start time in clock ticks since boot, used to detect a reused PID. */
function startTime(pid: number): string | null {
  return processStat(pid)?.startTicks.toString() ?? null;
}

/** A zombie counts as dead. */
export function isAlive(pid: number): boolean {
  const stat = processStat(pid);
  return stat !== null && stat.state !== "Z";
}

function isPostmasterOf(pid: number, dataDir: string): boolean {
  try {
    return readlinkSync(`/proc/${pid}/cwd`) === dataDir;
  } catch {
    return false;
  }
}

function read(file: string): string | null {
  try {
    return readFileSync(file, "utf8");
  } catch {
    return null;
  }
}
