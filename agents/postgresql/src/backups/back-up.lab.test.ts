/** Two backups of one stanza on a small disk. A script stands in for pgBackRest, so that the test decides when each one ends. */
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Execute, execute, executeOk } from "@bulkhead/runtime";
import { expect, it, onTestFinished } from "vitest";
import { defaultPaths } from "../server/machine.ts";
import { canRunBackups } from "../testing/backup-site.ts";
import { backUp } from "./back-up.ts";
import { NoRoomError } from "./room.ts";

it.skipIf(!canRunBackups)(
  "removes an unfinished backup from a full disk, but not one that is running",
  async () => {
    const work = mkdtempSync(join(tmpdir(), "bulkhead-back-up-"));
    const repository = join(work, "repository");
    const [unfinished, end] = [join(repository, "backup/sql/20270105-120000F"), join(work, "end")];
    const prepare = 'chown postgres "$1" && mkdir "$2" && mount -t tmpfs -o size=1M disk "$2"';
    await executeOk(execute, ["sh", "-c", prepare, "sh", work, repository]);
    onTestFinished(async () => {
      await execute("umount", ["--lazy", repository]);
      rmSync(work, { recursive: true });
    });
    const script = `#!/bin/sh
case "$*" in *" backup") mkdir -p ${unfinished}; while [ -d ${work} ] && [ ! -e ${end} ]; do sleep 0.05; done ;; esac`;
    writeFileSync(join(work, "pgbackrest"), script, { mode: 0o755 });
    // Without the signal, the first backup keeps running on the full disk, as it would if the removal had made room.
    const run: Execute = (program, args) =>
      execute(
        program,
        args.map((word) => (word === "pgbackrest" ? join(work, word) : word)),
        { timeoutMs: 50_000 },
      );
    const start = (name: string): Promise<unknown> =>
      backUp(
        { run, paths: { ...defaultPaths, work }, stanza: "sql" },
        { type: "full", adopts: false, repository, resultFile: join(work, name) },
        () => Promise.resolve(),
      ).catch((error: unknown) => error);

    const running = start("first");
    await expect.poll(() => existsSync(unfinished), { timeout: 30_000 }).toBe(true);
    writeFileSync(join(repository, "filler"), Buffer.alloc(1_000_000));
    expect(await start("second")).toBeInstanceOf(NoRoomError);
    expect(existsSync(unfinished)).toBe(true);

    writeFileSync(end, "");
    expect(await running).toBeInstanceOf(NoRoomError);
    expect(existsSync(unfinished)).toBe(false);
  },
);
