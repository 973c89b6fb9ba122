/** The memory that a machine's servers can use. */
import { totalmem } from "node:os";
import { readTextOrEmpty } from "./files.ts";

/** A container sees its host's memory, and has its own limit at the root of its control groups. */
export async function usableMemoryBytes(): Promise<number> {
  const limit = Number(await readTextOrEmpty("/sys/fs/cgroup/memory.max"));
  return limit > 0 ? Math.min(limit, totalmem()) : totalmem();
}
