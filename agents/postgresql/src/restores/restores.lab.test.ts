/** The histories in which a backup or a restore has gone wrong, with real pgBackRest and PostgreSQL. The tests build on each other. */

import {
  chownSync,
  existsSync,
  globSync,
  readFileSync,
  renameSync,
  rmSync,
  statfsSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { basename, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { backupNeed, lsnOf, parseSegment, stampAcross, type TaskState } from "@bulkhead/core/mscs";
import { execute } from "@bulkhead/runtime";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { asOwner, configFile } from "../backups/programs.ts";
import { canRunBackups, Site, stanza, target } from "../testing/backup-site.ts";

const done = expect.objectContaining({ state: "done" }) as TaskState;

function useSite() {
  const site = new Site({ hasOwnDisks: true });
  let suffix = 0;
  /** pgBackRest records whole seconds, so a backup restores only times from the next full second on (`usableFrom`). */
  async function backUp(adopts = false) {
    const result = await site.keeper.finish({ kind: "back-up", stanza, adopts });
    await sleep(1_001 - (Date.now() % 1_000));
    return result;
  }
  beforeAll(async () => {
    await site.start();
    await site.sql("CREATE TABLE orders (name text)");
    expect(await backUp()).toEqual(done);
  }, 240_000);
  afterAll(() => site.close());
  return {
    site,
    backUp,
    rows: () => site.sql("SELECT string_agg(name, ' ' ORDER BY name) FROM orders"),
    status: () => site.keeper.ask({ ask: "backupStatus", stanza }),
    async insert(name: string) {
      await site.sql(`INSERT INTO orders VALUES ('${name}')`);
      return Date.now() + 1;
    },
    async restore(at: number | null) {
      await site.planRestore(at);
      const prepared = await site.node.finish({ kind: "prepare-restore", ...target, at });
      expect(prepared).toEqual(done);
      const lastServedAt = Date.now();
      await site.control("stop");
      const finished = await site.node.finish({ kind: "finish-restore", ...target });
      expect(finished).toEqual(done);
      expect(
        await site.node.finish({ kind: "replace-data", ...target, suffix: `${++suffix}`, hasRestore: true }),
      ).toEqual(done);
      rmSync(`${site.node.data}.old-${suffix}`, { recursive: true });
      await site.control("start");
      return { lastServedAt, prepared, finished };
    },
  };
}

describe.skipIf(!canRunBackups)("a restore", { timeout: 400_000, tags: "long" }, () => {
  const { site, backUp, rows, insert, restore } = useSite();
  const shop = () => site.sql("\\connect shop\nSELECT count(*) FROM stock");

  it("brings back a quiet database that was dropped, and reports its last commit", async () => {
    await site.sql(
      "CREATE DATABASE shop TEMPLATE template0;\n\\connect shop\nCREATE TABLE stock AS SELECT generate_series(1, 20)",
    );
    expect(await backUp()).toEqual(done);
    const [before, committed] = [Date.now(), await insert("a")];
    await sleep(1_100);
    const at = Date.now();
    await site.sql("DROP DATABASE shop");
    const { restored } = (await restore(at)).finished;
    expect(await shop()).toBe("20");
    expect(restored?.lastCommitAt).toSatisfy((time: number) => before <= time && time <= committed);
  });

  it("brings back a database whose DROP was under way, while others committed", async () => {
    const checkpointer = Number(
      await site.sql("SELECT pid FROM pg_stat_activity WHERE backend_type = 'checkpointer'"),
    );
    process.kill(checkpointer, "SIGSTOP");
    const dropping = site.sql("DROP DATABASE shop");
    const waiting = "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'CheckpointStart'";
    await expect.poll(() => site.sql(waiting), { timeout: 30_000 }).toBe("1");
    const at = await insert("b");
    process.kill(checkpointer, "SIGCONT");
    await dropping;
    await restore(at);
    expect([await shop(), await rows()]).toEqual(["20", "a b"]);
  });

  it("to the last moment before an earlier one undoes that one", async () => {
    const early = await insert("c");
    await insert("d");
    const { lastServedAt } = await restore(early);
    expect(await rows()).toBe("a b c");
    await restore(lastServedAt);
    expect(await rows()).toBe("a b c d");
  });

  it("tells apart the histories around one that PostgreSQL made to a time, as in 0.6.0", async () => {
    const early = await insert("old 1");
    const late = await insert("old 2");
    await insert("old 3");
    await site.mark();
    await site.control("stop");
    const options = [
      `--config=${configFile(site.node.context.paths)}`,
      `--stanza=${stanza}`,
      "--delta",
      "--type=time",
      "--target-action=promote",
    ];
    await asOwner(execute, [
      "pgbackrest",
      ...options,
      `--target=${new Date(early).toISOString().replace("T", " ").replace("Z", "+00")}`,
      "restore",
    ]);
    await site.control("start");
    await expect.poll(() => site.sql("SELECT pg_is_in_recovery()"), { timeout: 120_000 }).toBe("f");
    await site.sql("ALTER SYSTEM RESET ALL");
    await sleep(1_000);
    const quiet = Date.now();
    await insert("old 4");
    await restore(late);
    expect(await rows()).toBe("a b c d old 1 old 2");
    await restore(quiet);
    expect(await rows()).toBe("a b c d old 1");
    await site.sql("DELETE FROM orders WHERE name = 'old 1'");
  });

  it("starts from an older backup if a file of the newest is unreadable", async () => {
    expect(await backUp()).toEqual(done);
    const [newest = ""] = globSync(join(site.directory, "backup/*/*F")).sort().reverse();
    writeFileSync(join(newest, "bundle/1"), "damaged");
    await insert("e");
    await site.mark();
    expect((await restore(null)).prepared.message).not.toContain(basename(newest));
    expect(await rows()).toBe("a b c d e");
  });

  it("names the slots and subscriptions that it sets back", async () => {
    await site.sql(`SELECT pg_create_physical_replication_slot('reports');
      CREATE SUBSCRIPTION prices CONNECTION 'host=/nowhere' PUBLICATION prices WITH (connect = false, slot_name = NONE);`);
    expect(await site.planRestore(null)).toMatchObject({
      slots: ["reports"],
      subscriptions: [{ name: "prices", database: "postgres" }],
    });
  });

  it("reads the same commits as pg_waldump", async () => {
    await site.sql("CREATE TABLE wide (t text); SELECT pg_switch_wal();");
    const from = await site.sql("SELECT pg_walfile_name(pg_current_wal_insert_lsn())");
    await site.sql(`SET synchronous_commit = off; SELECT pg_create_physical_replication_slot('keep', true);
      DO $$ BEGIN FOR i IN 1..12000 LOOP INSERT INTO wide VALUES (repeat('x', i % 300)); COMMIT; END LOOP; END $$; SELECT pg_switch_wal();`);
    const last = await site.sql("SELECT pg_walfile_name(pg_current_wal_lsn() - 1)");
    const wal = join(site.node.data, "pg_wal");
    const files = globSync("?".repeat(24), { cwd: wal })
      .filter((name) => from <= name && name <= last)
      .sort();
    const segments = files.map((name) => parseSegment(readFileSync(join(wal, name))));
    const found = segments
      .flatMap((segment, index) =>
        [...segment.stamps, stampAcross(segment, segments[index + 1] ?? segment) ?? []].flat(),
      )
      .filter(({ kind }) => kind === "commit")
      .map(
        ({ position, at }) => `${lsnOf(position)} ${new Date(Math.floor(at)).toISOString().slice(11, 23)}`,
      );
    const { stdout } = await execute(
      site.psql[0].replace(/psql$/, "pg_waldump"),
      ["-r", "Transaction", "-p", wal, from, last],
      { timeZone: "UTC" },
    );
    const dumped = [...stdout.matchAll(/lsn: (\w+)\/0*(\w+),.* COMMIT \S+ (\S{12})/g)].map(
      ([, high, low, time]) => `${high}/${low} ${time}`,
    );
    expect([files.length > 2, dumped.length >= 12_000, found]).toEqual([true, true, dumped]);
  });
});

describe.skipIf(!canRunBackups)("the backups", { timeout: 400_000 }, () => {
  const { site, backUp, rows, insert, restore, status } = useSite();

  async function writeSegments(count: number): Promise<void> {
    for (let written = 0; written < count; written += 1) {
      await site.sql("INSERT INTO filler VALUES (1)");
      await site.passMinute();
    }
  }

  it("keep WAL while the disk has room, drop it before it is full, and show the gap until a backup", async () => {
    await site.sql("CREATE TABLE filler (n int)");
    await site.mark();
    await site.keeper.stopServer();
    await site.leaveRoom(site.node.data, 24);
    await writeSegments(8);
    expect(await site.report()).toMatchObject({ result: "unreadable" });
    await writeSegments(32);
    expect(await site.report()).toMatchObject({ result: "wal-gap", isUnreachable: true });
    await site.leaveRoom(site.node.data, null);
    await site.keeper.startServer();
    await site.mark();
    expect(backupNeed(await site.report())).toBe("gap");
    expect((await site.restorable()).at(-1)?.to).not.toBeNull();
    expect(await backUp()).toEqual(done);
    expect((await site.report()).result).toBe("ok");
    expect(existsSync(join(site.node.data, "pg_wal/bulkhead.dropped"))).toBe(false);
  });

  it("leave a reserve on the repository's disk, and can be restored while it is full", async () => {
    const at = await insert("a");
    await site.mark();
    const before = globSync(join(site.directory, "backup/*/*F"));
    await site.fillRepository(true);
    const free = statfsSync(site.directory).bavail;
    expect(await backUp()).toMatchObject({
      state: "failed",
      message: expect.stringContaining("too little room") as string,
    });
    await writeSegments(4);
    expect(statfsSync(site.directory).bavail).toBeGreaterThanOrEqual(free);
    expect(globSync(join(site.directory, "backup/*/*F"))).toEqual(before);
    expect(await site.node.finish({ kind: "prepare-restore", ...target, at })).toEqual(done);
    await site.fillRepository(false);
    expect([await backUp(), (await status()).failure]).toEqual([done, null]);
  });

  it("record a nightly backup that fails, in pgBackRest's words", async () => {
    const files = globSync(join(site.directory, "backup/*/backup.info*"));
    const { uid, gid } = statSync(files[0] ?? "");
    for (const file of files) chownSync(file, 0, 0);
    expect((await site.runTimer("diff")).code).not.toBe(0);
    expect((await status()).failure).toContain("Permission denied");
    for (const file of files) chownSync(file, uid, gid);
    expect([(await site.runTimer("diff")).code, (await status()).failure]).toEqual([0, null]);
  });

  it("are taken right after a failover, before its checkpoint has ended", async () => {
    await site.sql("INSERT INTO filler SELECT generate_series(1, 50000)");
    await site.takeOver("immediate");
    const isBehind = "SELECT timeline_id = 1 FROM pg_control_checkpoint()";
    expect([await site.sql(isBehind), await backUp()]).toEqual(["t", done]);
  });

  it("are not ended by the application's timeouts", async () => {
    await site.sql("ALTER SYSTEM SET idle_session_timeout = '300ms'; SELECT pg_reload_conf();");
    const result = await backUp();
    await site.sql("ALTER SYSTEM RESET idle_session_timeout; SELECT pg_reload_conf();");
    expect(result).toEqual(done);
  });

  it("take on a database that has moved in, and still restore the former one", async () => {
    const before = await insert("b");
    await site.mark();
    await site.control("stop");
    renameSync(site.node.data, `${site.node.data}.former`);
    site.initdbOptions = ["--wal-segsize=32"];
    await site.createDatabase();
    await site.sql("CREATE TABLE orders (name text)");
    expect(await site.report()).toMatchObject({ result: "foreign", isUpgraded: false });
    expect(await backUp(true)).toEqual(done);
    await insert("moved");
    expect(await site.keeper.finish({ kind: "test-restore", stanza, mark: await site.mark() })).toEqual(done);
    await restore(null);
    expect(await rows()).toBe("moved");
    await restore(before);
    expect([await rows(), await backUp(true)]).toEqual(["a b", done]);
  });

  it("are found under another stanza's name", async () => {
    site.repository = { stanza: "renamed" };
    await site.apply(site.keeper);
    await asOwner(execute, ["mkdir", join(site.directory, "backup/unreadable")]);
    expect(await site.keeper.ask({ ask: "stanzas", stanza: "renamed" })).toMatchObject({
      stanzas: [{ name: stanza }],
    });
  });
});
