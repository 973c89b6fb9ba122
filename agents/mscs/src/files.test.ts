/** The originals of cluster files can be restored. */

import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { readOrNull } from "@bulkhead/runtime";
import { expect, it } from "vitest";
import { backUpOriginal, clusterPaths, restoreOriginal } from "./files.ts";

async function inDirectory(use: (directory: string) => Promise<void>): Promise<void> {
  const directory = await mkdtemp(join(tmpdir(), "bulkhead-files-"));
  try {
    await use(directory);
  } finally {
    await rm(directory, { recursive: true });
  }
}

it("backs up only the first version, and restores it idempotently", () =>
  inDirectory(async (directory) => {
    const paths = clusterPaths(directory);
    const file = join(directory, "corosync.conf");
    await writeFile(file, "theirs");
    await backUpOriginal(paths, file);
    await writeFile(file, "ours");
    await backUpOriginal(paths, file);
    await restoreOriginal(paths, file);
    expect(await readFile(file, "utf8")).toBe("theirs");
    await restoreOriginal(paths, file);
    expect(await readOrNull(file)).toBeNull();
  }));
