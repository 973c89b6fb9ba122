/** A node's part of an upgrade, with the real pg_upgrade. It also takes a cluster to the version that it has. */
import { existsSync, globSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { type Execute, execute, executeOk } from "@bulkhead/runtime";
import { randomFrom } from "@bulkhead/testkit/random";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { asOwner } from "../backups/programs.ts";
import { canRunBackups, programs } from "../testing/backup-site.ts";
import {
  adaptConfig,
  convert,
  finishUpgrade,
  prepareUpgrade,
  rehearse,
  switchVersion,
  undoUpgrade,
} from "./upgrade.ts";
import type { UpgradePlace } from "./upgrade-place.ts";

it("adapts Debian's paths, and nothing else", () => {
  const from = {
    config: "/etc/postgresql/14/main/postgresql.conf",
    data: "/srv/a",
    major: "14",
    programs: "",
  };
  const to = { config: "/etc/postgresql/17/main/postgresql.conf", data: "/srv/it's $&", major: "17" };
  const lines = [
    ["data_directory = '/srv/a'\t# comment", "data_directory = '/srv/it''s $&'"],
    ["hba_file = '/etc/postgresql/14/main/pg_hba.conf'", "hba_file = '/etc/postgresql/17/main/pg_hba.conf'"],
    ["external_pid_file = '/run/14-main.pid'", "external_pid_file = '/run/17-main.pid'"],
    ["stats_temp_directory = '/run/14-main.tmp'", "#stats_temp_directory = '/run/17-main.tmp'"],
    ["archive_command = 'cp %p /wal/14/main'", "archive_command = 'cp %p /wal/14/main'"],
  ];
  expect(adaptConfig(lines.map(([old]) => old).join("\n"), { from, to }).split("\n")).toEqual(
    lines.map(([, adapted]) => adapted),
  );
});

describe.skipIf(!canRunBackups)("an upgrade", { timeout: 300_000 }, () => {
  const major = programs.split("/")[4] ?? "";
  let [root, place, commits] = ["", {} as UpgradePlace, 0];
  const shell = (script: string) =>
    asOwner(execute, ["sh", "-ec", `cd "$0"; PATH=${programs}:$PATH; ${script}`, root]);
  const sql = async (statements: string) =>
    (await shell(`psql -XqAt -v ON_ERROR_STOP=1 -h "$PWD" <<'END'\n${statements}\nEND`)).trim();
  const control = (verb: string, { config }: { config: string } = place.from) =>
    shell(`data=$(postgres -C data_directory --config_file=${config} -D .); rm -f "$data/standby.signal"
      pg_ctl -s -D "$data" -l log -o --config_file=${config} ${verb}`);
  const report = async () => {};

  async function expectEveryCommit(): Promise<void> {
    expect(
      await sql("INSERT INTO orders VALUES (1); SELECT count(*) FROM orders; TABLE cache; SHOW work_mem"),
    ).toBe(`${++commits}\nwarm\n7MB`);
  }

  beforeAll(async () => {
    root = mkdtempSync("/var/tmp/bulkhead-upgrade-");
    await executeOk(execute, ["chown", "postgres", root]);
    const cluster = (version: string) => ({
      data: join(root, "lib", version, "main"),
      config: join(root, "etc", version, "main/postgresql.conf"),
      major,
    });
    const server = { programs, port: 5432, socketDirectory: root };
    place = {
      node: "db-1",
      from: { ...cluster("old"), programs },
      to: cluster("new"),
      server,
      declared: join(root, "declared.conf"),
      suffix: "1",
    };
    await shell(`mkdir -p etc/old/main lib/old; initdb -N -k --wal-segsize=1 lib/old/main; mv lib/old/main/p*.conf etc/old/main
      mv etc/old/main/postgresql.auto.conf lib/old/main; echo 'db-1 shared 1a2b -' >lib/old/main/bulkhead.state
      printf '%s\\n' "data_directory = '$PWD/lib/old/main'" "listen_addresses = ''" "unix_socket_directories = '$PWD'" 'fsync = off' \\
        "hba_file = '$PWD/etc/old/main/pg_hba.conf'" >>etc/old/main/postgresql.conf`);
    await control("start");
    await sql(`CREATE TABLE orders (id int); CREATE UNLOGGED TABLE cache AS SELECT 'warm' AS state;
      ALTER SYSTEM SET work_mem = '7MB'; SELECT pg_reload_conf()`);
  }, 120_000);

  afterAll(async () => {
    await shell("for data in lib/*/main; do pg_ctl -s -D $data -m immediate stop || :; done");
    rmSync(root, { recursive: true });
  });

  it("names what pg_upgrade refuses in the rehearsal, while the server runs", async () => {
    await sql("CREATE TABLE handlers (name regproc)");
    await prepareUpgrade(execute, place);
    await expect(rehearse(execute, place, report)).rejects.toThrow(
      /reg\* data types.*public\.handlers\.name/,
    );
    await sql("DROP TABLE handlers");
    await undoUpgrade(execute, place, true);
    expect(globSync("{etc,lib}/*/*", { cwd: root }).sort()).toEqual(["etc/old/main", "lib/old/main"]);
    await expectEveryCommit();
  });

  it("converts no data that has crashed, and sets no data aside that may be newer", async () => {
    await prepareUpgrade(execute, place);
    await control("-m immediate stop");
    await expect(convert(execute, place)).rejects.toThrow("was not shut down cleanly");
    await expect(switchVersion(execute, place, false)).rejects.toThrow("no longer the replica");
    await control("start");
    await sql("INSERT INTO cache VALUES ('warm')");
  });

  it("returns to the old version, wherever it is interrupted", async () => {
    await prepareUpgrade(execute, place);
    await rehearse(execute, place, report);
    const notes = readFileSync(join(root, "etc/new/main/bulkhead-initdb.json"), "utf8");
    const random = randomFrom(99);
    const rounds = process.env["BULKHEAD_LONG"] ? 30 : 3;
    for (let round = 0; round < rounds; round++) {
      // The first round gets through both steps.
      let programsLeft = round === 0 ? Infinity : random.between(5, 50);
      const dying: Execute = (...call) =>
        programsLeft-- > 0 ? execute(...call) : Promise.reject(new Error("killed"));
      await prepareUpgrade(execute, place);
      await shell(`echo '${notes}' >etc/new/main/bulkhead-initdb.json`);
      await control("stop");
      await convert(dying, place)
        .then(() => switchVersion(dying, place, true))
        .catch((error: unknown) => expect(String(error)).toContain("killed"));
      programsLeft = random.between(0, 25);
      await undoUpgrade(dying, place, true).catch((error: unknown) =>
        expect(String(error)).toContain("killed"),
      );
      await undoUpgrade(execute, place, true);
      expect(existsSync(join(place.from.data, "standby.signal"))).toBe(true);
      await control("start");
      await expectEveryCommit();
    }
  });

  it("repeats its steps, and keeps the new version once that has run", async () => {
    await prepareUpgrade(execute, place);
    await rehearse(execute, place, report);
    await control("stop");
    await convert(execute, place);
    await convert(execute, place);
    await switchVersion(execute, place, true);
    await switchVersion(execute, place, true);
    await control("start", place.to);
    await expectEveryCommit();
    await control("stop", place.to);
    await expect(undoUpgrade(execute, place, true)).rejects.toThrow("has already run");
    await finishUpgrade(execute, place);
    await control("start", place.to);
    await expectEveryCommit();
    expect(await sql("SHOW data_checksums; SHOW wal_segment_size")).toBe("on\n1MB");
    expect(globSync(["lib/*/*", "etc/*/main/postgresql.conf"], { cwd: root }).sort()).toEqual([
      "etc/new/main/postgresql.conf",
      "lib/new/main",
    ]);
  });
});
