/** Files are written atomically, and daemons can access the directories that the agent creates for them. */
import { mkdtemp, readdir, readFile, rm, stat } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { makeDirectory, writeIfChanged } from "./files.ts";

it("creates world-readable directories regardless of the umask, and leaves existing ones alone", async () => {
  const top = await mkdtemp(join(tmpdir(), "bulkhead-directories-"));
  const umask = process.umask(0o077);
  try {
    await makeDirectory(join(top, "a/b"));
    const modes = await Promise.all(
      ["", "a", "a/b"].map(async (name) => (await stat(join(top, name))).mode & 0o777),
    );
    expect(modes).toEqual([0o700, 0o755, 0o755]);
  } finally {
    process.umask(umask);
    await rm(top, { recursive: true });
  }
});

it("writes once, sets the mode, and leaves no temporary file", async () => {
  const directory = await mkdtemp(join(tmpdir(), "bulkhead-files-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  const file = join(directory, "deep/authkey");
  expect(await writeIfChanged(file, "a", 0o400)).toBe(true);
  expect(await writeIfChanged(file, "a", 0o400)).toBe(false);
  expect(await writeIfChanged(file, "b", 0o400)).toBe(true);
  expect(await readFile(file, "utf8")).toBe("b");
  expect((await stat(file)).mode & 0o777).toBe(0o400);
  expect(await readdir(join(directory, "deep"))).toEqual(["authkey"]);
});
