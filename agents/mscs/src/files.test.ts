/** Cluster files are written atomically and only when they change, and the originals can be restored. */
import { mkdtemp, readdir, readFile, rm, stat, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";
import { backUpOriginal, clusterPaths, readOrNull, restoreOriginal, writeIfChanged } from "./files.ts";

async function inDirectory(use: (directory: string) => Promise<void>): Promise<void> {
  const directory = await mkdtemp(join(tmpdir(), "bulkhead-files-"));
  try {
    await use(directory);
  } finally {
    await rm(directory, { recursive: true });
  }
}

it("writes once, sets the mode, and leaves no temporary file", () =>
  inDirectory(async (directory) => {
    const file = join(directory, "deep/authkey");
    expect(await writeIfChanged(file, "a", 0o400)).toBe(true);
    expect(await writeIfChanged(file, "a", 0o400)).toBe(false);
    expect(await writeIfChanged(file, "b", 0o400)).toBe(true);
    expect(await readFile(file, "utf8")).toBe("b");
    expect((await stat(file)).mode & 0o777).toBe(0o400);
    expect(await readdir(join(directory, "deep"))).toEqual(["authkey"]);
  }));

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
