/** Backs a real database up with pgBackRest, sabotages the repository, and restores to a point in time. The tests build on each other. */

import {
  existsSync,
  globSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { DatabaseTask, Mark, TaskState } from "@bulkhead/core/mscs";
import { execute } from "@bulkhead/runtime";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { answerBackupRequest, applyRepositories } from "../backup-requests.ts";
import { canRunBackups, programs, Site, stanza, target } from "../testing/backup-site.ts";
import { asOwner } from "./programs.ts";

const done = expect.objectContaining({ state: "done" }) as TaskState;
const failed = (text: string): TaskState => ({
  state: "failed",
  message: expect.stringContaining(text) as string,
});

describe.skipIf(!canRunBackups)("Bulkhead's backups", { timeout: 240_000 }, () => {
  let site: Site;
  const times = { afterFirst: 0, afterSecond: 0 };
  const backUp = (): Promise<TaskState> => site.keeper.finish({ kind: "back-up", stanza });
  const test = async (mark?: Mark): Promise<TaskState> =>
    site.keeper.finish({ kind: "test-restore", stanza, mark: mark ?? (await site.mark()) });
  const stored = (pattern: string): string[] => globSync(join(site.directory, pattern)).sort();
  const rows = (): Promise<string> => site.sql("SELECT string_agg(name, ' ' ORDER BY name) FROM orders");

  async function insert(name: string): Promise<number> {
    await site.sql(`INSERT INTO orders VALUES ('${name}')`);
    await sleep(1_100);
    return Date.now();
  }

  async function whileMissing<Result>(file: string, use: () => Promise<Result>): Promise<Result> {
    renameSync(file, join(site.root, "hidden"));
    return use().finally(() => renameSync(join(site.root, "hidden"), file));
  }

  async function restore(at: number | null, suffix: string, meanwhile?: () => Promise<void>): Promise<void> {
    expect(await site.node.finish({ kind: "prepare-restore", ...target, at })).toEqual(done);
    await meanwhile?.();
    await site.mark();
    await site.control("stop");
    const tasks: DatabaseTask[] = [
      { kind: "finish-restore", ...target },
      { kind: "replace-data", ...target, suffix, hasRestore: true },
    ];
    for (const task of tasks)
      for (const _ of ["first", "again"]) expect(await site.node.finish(task)).toEqual(done);
    await site.control("start");
  }

  beforeAll(async () => {
    site = new Site();
    await site.start();
    await site.sql(`CREATE TABLE orders (name text PRIMARY KEY); INSERT INTO orders VALUES ('a');
      CREATE TABLE filler AS SELECT generate_series(1, 5000) AS id; ALTER SYSTEM SET work_mem = '7MB';`);
    writeFileSync(join(site.node.data, "bulkhead.state"), "db-1 sole -\n");
  });
  afterAll(() => site.close());

  it("takes an encrypted backup, which the check of the primary reads", async () => {
    expect(await backUp()).toEqual(done);
    expect(readFileSync(stored("backup/*/backup.info")[0] ?? "", "latin1")).toMatch(/^Salted__/);
    expect((await site.mark()).isArchived).toBe(true);
    expect((await site.report()).result).toBe("ok");
  });

  it("keeps the key private, and away from the nodes", () => {
    const [own = "", nodes = ""] = [site.keeper, site.node].map(({ context }) =>
      join(context.paths.config, "pgbackrest.conf"),
    );
    expect(statSync(own).mode & 0o777).toBe(0o600);
    expect(readFileSync(nodes, "utf8")).not.toContain("right key");
  });

  it("takes a differential backup with the timer's command, from whichever node is the primary", async () => {
    await site.swapNodes();
    expect((await site.runTimer("diff")).code).toBe(0);
    expect(stored("backup/*/*D")).toHaveLength(1);
  });

  it("passes the restore test, in a sandbox, and leaves the repository as it was", async () => {
    await site.sql(
      "BEGIN; LOCK filler; PREPARE TRANSACTION 'holds a lock'; ALTER DATABASE postgres SET statement_timeout = '1h'",
    );
    times.afterFirst = await insert("b");
    const mark = await site.mark();
    const before = stored("{archive,backup}/**");
    const result = await test(mark);
    await site.sql("ROLLBACK PREPARED 'holds a lock'");
    expect(result).toEqual({
      state: "done",
      message: expect.stringMatching(/checked \d{4,} pages/) as string,
    });
    expect(stored("{archive,backup}/**")).toEqual(before);
    expect(stored("restore-test-*/*")).toEqual([]);
    expect(site.keeper.started.at(-1)).toEqual(
      expect.arrayContaining(["--property=ProtectSystem=strict", "--property=PrivateNetwork=yes"]),
    );
  });

  it("catches a corrupt file", async () => {
    const [file = ""] = stored("backup/*/*F/bundle/1");
    const good = readFileSync(file);
    writeFileSync(file, Buffer.from(good).fill(0, good.length >> 1, (good.length >> 1) + 4_096));
    const result = await test();
    writeFileSync(file, good);
    expect(result).toEqual(failed("cannot be restored"));
  });

  it("catches a missing WAL segment, in a test and in a restore", async () => {
    await site.mark();
    const [mark, segment = ""] = [await site.mark(), stored("archive/*/*/*/*.zst").at(-2)];
    await whileMissing(segment, async () => {
      expect(await test(mark)).toEqual(failed("A WAL segment may be missing"));
      expect(await site.node.finish({ kind: "prepare-restore", ...target, at: null })).toEqual(
        failed("A WAL segment is missing"),
      );
    });
  });

  it("catches a wrong key", async () => {
    const mark = await site.mark();
    await site.apply(site.keeper, { "key@1": "wrong key" });
    const result = await test(mark);
    await site.apply(site.keeper);
    expect(result).toEqual(failed("encryption key"));
    expect(result.message).not.toContain("wrong key");
  });

  it("catches another database, and doesn't back it up into the stanza", async () => {
    await site.control("stop");
    await whileMissing(site.node.data, async () => {
      await site.createDatabase();
      const mark = await site.mark();
      const results = [await test(mark), await backUp()];
      await site.control("stop");
      rmSync(site.node.data, { recursive: true });
      expect(mark.isArchived).toBe(false);
      expect(results).toEqual([failed("another database"), failed("another database")]);
    });
    await site.control("start");
  });

  it("refuses a time before the first backup, and to replace the data of a running server", async () => {
    await expect(
      answerBackupRequest(site.node.context, { ask: "planRestore", ...target, at: 1_000 }),
    ).rejects.toThrow("No backup leads");
    const replace = { kind: "replace-data", ...target, suffix: "early" } as const;
    expect(await site.node.finish({ ...replace, hasRestore: false })).toEqual(failed("still running"));
    expect(await site.node.finish({ ...replace, hasRestore: true })).toEqual(failed("No finished restore"));
  });

  it("restores to a point in time, and keeps the previous data", async () => {
    times.afterSecond = await insert("c");
    await insert("d");
    expect(await backUp()).toEqual(done);
    await restore(times.afterFirst, "1");
    expect(await rows()).toBe("a b");
    expect(await site.sql("SHOW work_mem; SHOW restore_command; SELECT pg_is_in_recovery()")).toBe(
      "7MB\n\nf",
    );
    expect(existsSync(join(site.node.data, "bulkhead.state"))).toBe(false);
    expect(readdirSync(join(site.node.data, "..")).filter((name) => name.startsWith("main"))).toEqual([
      "main",
      "main.old-1",
    ]);
    expect(existsSync(`${site.node.data}.old-1/bulkhead.state`)).toBe(true);
  });

  it("catches a backup from before the restore, until the next one", async () => {
    expect(await test()).toEqual(failed("a timeline that the database has left"));
    expect(await backUp()).toEqual(done);
    expect(await test()).toEqual(done);
  });

  it("restores a time on the timeline that it has left", async () => {
    await restore(times.afterSecond, "2");
    expect(await rows()).toBe("a b c");
  });

  it("restores to the end of the archive, with the commits since the preparation", async () => {
    await insert("e");
    await site.mark();
    await restore(null, "3", async () => void (await insert("f")));
    expect(await rows()).toBe("a b c e f");
  });

  it("doesn't take an unreachable repository for the end of the archive, and continues afterwards", async () => {
    await site.mark();
    expect(await site.node.finish({ kind: "prepare-restore", ...target, at: null })).toEqual(done);
    await insert("g");
    await site.control("stop");
    await site.keeper.stopServer();
    expect(await site.node.finish({ kind: "finish-restore", ...target })).toEqual(failed("cannot be read"));
    await site.keeper.startServer();
    // As after an interruption at the end of recovery.
    rmSync(`${site.node.data}.bulkhead-restore/data/recovery.signal`);
    expect(await site.node.finish({ kind: "finish-restore", ...target })).toEqual(done);
    expect(
      await site.node.finish({ kind: "replace-data", ...target, suffix: "4", hasRestore: true }),
    ).toEqual(done);
    await site.control("start");
    expect(await rows()).toBe("a b c e f g");
  });

  it("tests a database with a tablespace and a locale that it must build, but refuses to restore it", async () => {
    const location = join(site.node.data, "../space");
    await asOwner(execute, ["mkdir", location]);
    await site.sql(
      `CREATE TABLESPACE space LOCATION '${location}'; ALTER TABLE filler SET TABLESPACE space;`,
    );
    expect(await backUp()).toEqual(done);
    const locales = existsSync("/usr/share/i18n/locales/fi_FI") ? ["fi_FI.utf8"] : [];
    expect(await test({ ...(await site.mark()), locales })).toEqual(done);
    expect(await test({ ...(await site.mark()), locales: ["xx_XX.UTF-8"] })).toEqual(failed("xx_XX.UTF-8"));
    await expect(
      answerBackupRequest(site.node.context, { ask: "planRestore", ...target, at: null }),
    ).rejects.toThrow("tablespaces");
  });

  it("catches a damaged page that was backed up faithfully", async () => {
    const file = join(site.node.data, await site.sql("SELECT pg_relation_filepath('filler')"));
    await site.control("stop");
    writeFileSync(file, readFileSync(file).fill(7, 9_000, 9_100));
    await site.control("start");
    expect(await backUp()).toEqual(done);
    expect(await test()).toEqual(failed("invalid page"));
    expect((await site.report()).text).toContain("damaged pages");
    const { backup } = await site.node.ask({ ask: "planRestore", ...target, at: null, isTrial: true });
    expect(stored("backup/*/*F").at(-2)).toContain(backup);
  });

  it("catches a changed byte in a row once checksums are enabled, also in a differential backup", async () => {
    async function whileStopped(work: () => unknown): Promise<void> {
      await site.control("stop");
      await work();
      await site.control("start");
    }
    const checksums = (option: string) =>
      asOwner(execute, [`${programs}/pg_checksums`, option, site.node.data]);
    await site.sql(
      "DROP TABLE filler; CREATE TABLE prices AS SELECT 'price=100' AS label; VACUUM FREEZE prices",
    );
    const file = join(site.node.data, await site.sql("SELECT pg_relation_filepath('prices')"));
    const change = (from: string, to: string) =>
      whileStopped(() => writeFileSync(file, readFileSync(file, "latin1").replace(from, to), "latin1"));
    await whileStopped(() => checksums("--disable"));
    await change("price=100", "price=200");
    expect([await backUp(), await test()]).toEqual([done, done]);
    expect((await site.report()).text).not.toContain("damaged pages");

    await whileStopped(() => checksums("--enable"));
    expect([(await site.runTimer("diff")).code, await test()]).toEqual([0, done]);
    await change("price=200", "price=900");
    expect([(await site.runTimer("diff")).code, await test()]).toEqual([0, failed("invalid page")]);
    await backUp();
    expect((await site.report()).text).toContain("damaged pages");
  });

  it("leaves the peer an empty directory beside its previous data", async () => {
    await site.control("stop");
    const task = { kind: "replace-data", ...target, suffix: "5", hasRestore: false } as const;
    for (const _ of ["first", "again"]) expect(await site.peer.finish(task)).toEqual(done);
    expect(readdirSync(site.node.data)).toEqual([]);
    expect(statSync(site.node.data).uid).toBe(statSync(`${site.node.data}.old-5/PG_VERSION`).uid);
  });

  it("removes its files and units, but no backup", async () => {
    const { context } = site.keeper;
    await applyRepositories({ ...context, policy: { ...context.policy, repositories: [] } as never }, {});
    expect([...readdirSync(context.paths.units), ...readdirSync(context.paths.config)]).toEqual([]);
    expect(stored("backup/*/*F")).not.toEqual([]);
  });
});
