/** The directory beside a node's data in which a restore is staged, and the files that say how far it is. */

import { rmdir } from "node:fs/promises";
import { join } from "node:path";
import type { Execute } from "@bulkhead/runtime";
import { asOwner, emptyDirectory, exists } from "../backups/programs.ts";

export const stagingOf = (data: string): string => `${data}.bulkhead-restore`;

export const preparedFile = (data: string): string => join(stagingOf(data), "prepared");
export const finishedFile = (data: string): string => join(stagingOf(data), "finished");

/** The markers go first, so that a partly removed copy never counts as staged. */
export async function clearStaging(run: Execute, data: string): Promise<void> {
  await asOwner(run, ["rm", "-f", finishedFile(data), preparedFile(data)]);
  await emptyDirectory(run, stagingOf(data));
}

export async function discardRestore(run: Execute, data: string): Promise<string> {
  await clearStaging(run, data);
  if (await exists(run, stagingOf(data))) await rmdir(stagingOf(data));
  return "Removed the staged restore.";
}
