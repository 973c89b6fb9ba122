/** Keeps backups and restores from filling a disk that others write to. */

import { statfs } from "node:fs/promises";
import { dirname } from "node:path";
import { render } from "@bulkhead/core/fleet";
import { refuseCopy, refuseWriting } from "@bulkhead/core/mscs";
import { type Execute, unsandboxed } from "@bulkhead/runtime";
import { asPostgres, isHiddenBySandbox, shell } from "../server/access.ts";

const watchMs = 250;

export class NoRoomError extends Error {}

/** A directory that doesn't exist yet will be on its parent's disk. */
async function diskOf(path: string): Promise<{ bytes: number; freeBytes: number }> {
  const disk = await statfs(path).catch((error: unknown) => {
    if (path === dirname(path)) throw error;
    return null;
  });
  return disk
    ? { bytes: disk.blocks * disk.bsize, freeBytes: disk.bavail * disk.bsize }
    : diskOf(dirname(path));
}

/** For the agent, whose sandbox shows another file system in place of some directories. */
export async function repositoryDisk(run: Execute, directory: string): ReturnType<typeof diskOf> {
  if (!isHiddenBySandbox(directory)) return diskOf(directory);
  const script = `path=$1; while [ ! -e "$path" ]; do path=$(dirname "$path"); done; stat -f -c '%b %a %S' "$path"`;
  const [blocks = 0, free = 0, size = 0] = (await shell(unsandboxed(run), script, [directory]))
    .split(" ")
    .map(Number);
  return { bytes: blocks * size, freeBytes: free * size };
}

/** Without its WAL. Zero if there is none. */
export async function sizeOfData(run: Execute, data: string): Promise<number> {
  const { stdout } = await asPostgres(run)("du", ["-sB1", "--exclude=pg_wal", "--", `${data}/`], {
    timeoutMs: 30_000,
  });
  return Number.parseInt(stdout, 10) || 0;
}

/** Why there is no room for a copy of that much data, or null. */
export async function shortageIn(directory: string, dataBytes: number): Promise<string | null> {
  const shortage = refuseCopy(directory, await diskOf(directory), dataBytes);
  return shortage && render(shortage);
}

export async function checkRoom(directory: string, dataBytes: number): Promise<void> {
  const shortage = await shortageIn(directory, dataBytes);
  if (shortage !== null) throw new NoRoomError(shortage);
}

/** Interrupts the programs of `work`, and rejects, once only the disk's reserve is left. */
export async function whileRoom<Result>(
  run: Execute,
  directory: string,
  work: (run: Execute) => Promise<Result>,
): Promise<Result> {
  const state = { stop: new AbortController(), error: null as Error | null };
  async function check(): Promise<void> {
    const shortage = refuseWriting(directory, await diskOf(directory));
    if (shortage === null) return;
    state.error ??= new NoRoomError(render(shortage));
    state.stop.abort();
    state.stop = new AbortController();
  }
  const finish = (): void => {
    if (state.error) throw state.error;
  };
  await check().then(finish);
  const timer = setInterval(() => void check(), watchMs);
  return work((program, args, options) =>
    run(program, args, { ...options, signal: state.stop.signal }),
  ).finally(() => {
    clearInterval(timer);
    finish();
  });
}
