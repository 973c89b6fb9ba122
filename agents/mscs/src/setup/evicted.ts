/** Persists which node of the pair was evicted. */

import { rm } from "node:fs/promises";
import { readOrNull, writeIfChanged } from "@bulkhead/runtime";

/** Returns null if both nodes are members. */
export async function readEvicted(file: string): Promise<string | null> {
  return (await readOrNull(file))?.toString("utf8").trim() || null;
}

export async function writeEvicted(file: string, node: string | null): Promise<void> {
  if (node === null) await rm(file, { force: true });
  else await writeIfChanged(file, `${node}\n`, 0o600);
}
