/** The declared files and the requests to a primary, against a real server. */

import { existsSync, mkdtempSync, readFileSync, rmSync, statSync } from "node:fs";
import { totalmem } from "node:os";
import { proposeSettings } from "@bulkhead/core/fleet/postgresql";
import { execute, startDialog } from "@bulkhead/runtime";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { createReader } from "./facts/config-files.ts";
import { examineInstallation } from "./facts/installation.ts";
import { noNeeds } from "./facts/needs.ts";
import { asPostgres } from "./server/access.ts";
import { canRunPostgres, DatabaseNode, freePort, names, programs } from "./testing/database-node.ts";

vi.setConfig({ testTimeout: 120_000, hookTimeout: 120_000 });

describe.skipIf(!canRunPostgres)("a primary", () => {
  let node: DatabaseNode;
  const file = (name: string) => `${node.home}/declared/sql.db/${name}`;
  const reload = () => node.sql("SELECT pg_reload_conf(), pg_sleep(0.3)");
  const log = () => readFileSync(`${node.home}/data/log/sql.db.log`, "utf8");

  beforeAll(async () => {
    node = new DatabaseNode(mkdtempSync("/tmp/bulkhead-primary-"), await freePort());
    await execute("chown", ["postgres", node.home]);
    await node.createServer(
      "data",
      node.port,
      `log_statement = all\ninclude_if_exists '${file("settings.conf")}'`,
    );
  });
  afterAll(async () => {
    await node.sh("pg_ctl -D data -m immediate stop");
    rmSync(node.home, { recursive: true, force: true });
  });

  it("gets no files while nothing is declared", async () => {
    await node.apply({});
    expect(existsSync(`${node.home}/declared`)).toBe(false);
    const status = await node.ask("status");
    expect(status).toMatchObject({
      isPrimary: true,
      isCurrent: true,
      connectionLimit: 97,
      lagBytes: null,
      overrides: [],
    });
    expect(status.databases).toEqual([{ name: "postgres", owner: "postgres", bytes: expect.any(Number) }]);
    expect(status.disk.freeBytes).toBeGreaterThan(0);
  });

  it("is current once it has loaded the declared settings, which stay text", async () => {
    const odd = String.raw`it's a \n "test" # ü`;
    await node.apply({ settings: { "app.note": odd, Max_Connections: "50", work_mem: "8MB" } });
    expect(node.attributes.get("bulkhead-request-sql.db")).toBe("check");
    expect(statSync(file("settings.conf")).mode & 0o777).toBe(0o600);
    expect(await node.ask("status")).toMatchObject({ isCurrent: false, pendingRestart: [] });
    await reload();
    expect(await node.ask("status")).toMatchObject({ isCurrent: true, pendingRestart: ["max_connections"] });
    expect(await node.sql("SHOW app.note")).toBe(`${odd}\n`);
  });

  it("needs no restart for a setting that was declared and withdrawn", async () => {
    const settings = { "app.note": "plain", Max_Connections: "50", work_mem: "8MB" };
    for (const [more, pending] of [
      [{ max_prepared_transactions: "5" }, ["max_connections", "max_prepared_transactions"]],
      [{}, ["max_connections"]],
    ] as const) {
      await node.apply({ settings: { ...settings, ...more } });
      await reload();
      expect(await node.ask("status")).toMatchObject({ isCurrent: true, pendingRestart: pending });
    }
  });

  it("has its declared settings compared with the other node's, without their digest", async () => {
    const [run, data] = [asPostgres(execute), `${node.home}/data`];
    await node.sh("touch plain.conf");
    const paths = { data, config: `${node.home}/plain.conf`, declared: file("settings.conf"), programs };
    const layout = { ...paths, port: node.port, socketDirectory: node.home, replicated: { major: "0" } };
    const reader = createReader(run, { shared: [], hidden: [] });
    const { facts } = await examineInstallation({
      run,
      reader,
      layout,
      needs: noNeeds,
      isPrimary: true,
      fixed: {},
      nowMs: 0,
    });
    expect(Object.keys(facts.settings)).toContain("max_connections");
    expect(Object.keys(facts.settings)).not.toContain("bulkhead.declared");
  });

  it("names overrides, and their statements remove them", async () => {
    await node.sql("ALTER SYSTEM SET work_mem = '9MB'; ALTER ROLE ALL SET work_mem = '10MB'");
    await node.sql(`ALTER DATABASE template1 SET app.note = 'x'; ALTER ROLE postgres IN DATABASE template1 SET work_mem = '1MB';
      ALTER ROLE postgres SET work_mem = '8MB'`);
    const { overrides } = await node.ask("status");
    expect(overrides.map(({ by }) => by).sort()).toEqual([
      "ALTER DATABASE template1",
      "ALTER ROLE ALL",
      "ALTER ROLE postgres IN DATABASE template1",
      "ALTER SYSTEM",
    ]);
    expect((await node.check({ settings: { work_mem: "1MB" } })).join()).toContain(
      "warning: The declared work_mem is overridden",
    );
    for (const { reset } of overrides) await node.sql(reset);
    expect((await node.ask("status")).overrides).toEqual([]);
    await node.sql("ALTER ROLE postgres RESET ALL");
  });

  it("empties the files when the declarations are removed", async () => {
    await node.apply({ clients: [] });
    await reload();
    expect(readFileSync(file("settings.conf"), "utf8")).toMatch(/^#.*\nbulkhead.declared = '\w+'\n$/);
    expect(await node.ask("status")).toMatchObject({ isCurrent: true });
  });

  it("is never restarted as a replica", async () => {
    await expect(node.ask("restartReplica")).rejects.toThrow("db-1 has the primary");
  });

  it.each([
    [{ work_mem: "lots" }, /^error: .*invalid value for parameter "work_mem": "lots"/],
    [{ work_men: "1MB" }, /^error: .*unrecognized configuration parameter "work_men"\. /],
    [{ work_men: "1MB", shared_buffers: "many" }, /^error: .*"shared_buffers": "many".*"work_men"/],
    [{ work_mem: "lots", shared_preload_libraries: "absent" }, /^error: .*"lots".*access file "absent"/],
    [{ shared_preload_libraries: "absent" }, /^error: .*could not access file "absent"/],
    [{ session_preload_libraries: "absent" }, /^error: .*could not access file "absent"/],
    [
      { shared_preload_libraries: "pg_stat_statements", "pg_stat_statements.track": "some" },
      /^error: .*pg_stat_statements.track/,
    ],
    [{ max_connections: "2" }, /^error: .*superuser_reserved_connections/],
    [{ max_wal_senders: "0" }, /^error: Replication needs max_wal_senders/],
    [{ ssl: "on" }, /^error: .*server\.crt/],
    [{ shared_buffers: `${Math.ceil(totalmem() / 2 ** 28)}GB` }, /^error: .*shared memory/],
  ])("finds the mistake in %o", async (settings, expected) => {
    expect(await node.check({ settings })).toEqual([expect.stringMatching(expected)]);
  });

  it("tries good settings without running their commands or writing their files", async () => {
    const settings = {
      shared_preload_libraries: "pg_stat_statements",
      "pg_stat_statements.max": "2000",
      archive_mode: "on",
      archive_command: `touch ${node.home}/touched`,
      ssl: "on",
      ssl_passphrase_command: `touch ${node.home}/touched`,
      logging_collector: "on",
      log_directory: `${node.home}/touched`,
      statement_timeout: "1",
      max_connections: "300",
    };
    expect(await node.check({ settings, clients: ["hostssl all all all scram-sha-256"] })).toEqual([]);
    expect(existsSync(`${node.home}/touched`)).toBe(false);
  });

  it("finds clients that need TLS or a CA", async () => {
    expect(await node.check({ clients: ["hostssl all all all scram-sha-256"] })).toEqual([]);
    expect(await node.check({ settings: { ssl: "off" }, clients: ["hostssl all all all cert"] })).toEqual([
      expect.stringContaining('cannot use the line "hostssl all all all cert"'),
      expect.stringContaining("Set ssl_ca_file"),
    ]);
  });

  it("finds TLS files that are relative to the data directory", async () => {
    await node.sh(
      "cd data; umask 077; openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=db -keyout server.key -out server.crt",
    );
    const settings = { ssl: "on", ssl_ca_file: "server.crt" };
    expect(await node.check({ settings, clients: ["hostssl all all all cert"] })).toEqual([]);
  });

  it("accepts the settings that are proposed for it, except those that an admin has chosen", async () => {
    await node.sql("ALTER DATABASE template1 SET maintenance_work_mem = '70MB'");
    const settings = proposeSettings([await node.ask("tunable")]);
    await node.sql("ALTER DATABASE template1 RESET maintenance_work_mem");
    expect(settings).toMatchObject({ shared_preload_libraries: "pg_stat_statements", log_lock_waits: "on" });
    expect(settings).not.toHaveProperty("maintenance_work_mem");
    expect(await node.check({ settings })).toEqual([]);
  });

  it("only warns if PostgreSQL cannot be found", async () => {
    expect(await node.check({ binDir: node.home })).toEqual([
      expect.stringMatching(/^warning: .*is not installed on db-1/),
    ]);
  });

  it("creates a user and its database, and keeps the password out of arguments and the log", async () => {
    const create = (name: string, isForReplication = false) =>
      node.ask("create", { name, isForReplication }, "s3cr3t'\\ x");
    const hbaLines = ["all", "replication"].flatMap((database) =>
      ["127.0.0.1/32", "::1/128"].map((from) => `host ${database} all ${from} md5`),
    );
    const created = { loginError: null, hasFleetCertificate: false, hbaLines };
    expect(await create("Shop.eu")).toEqual(created);
    expect(await create("follower", true)).toEqual(created);
    expect(await node.sql("SELECT datname, datdba::regrole FROM pg_database WHERE oid > 16383")).toBe(
      'Shop.eu|"Shop.eu"\n',
    );
    await expect(create("postgres")).rejects.toThrow("The user postgres already exists");
    await expect(create("template1")).rejects.toThrow("The database template1 already exists");
    await expect(create("public")).rejects.toThrow("Cannot create the user public");
    expect(`${log()}${node.commands.join()}`).not.toMatch(/s3cr3t|SCRAM-SHA-256\$/);
  });

  it("keeps other applications out of a new database, but not a follower's checks", async () => {
    await node.ask("create", { name: "wiki", isForReplication: false }, "secret");
    await node.ask("create", { name: "copier", isForReplication: true }, "secret");
    await node.ask("create", { name: "mail", isForReplication: false }, "secret");
    const login = (user: string, sql = "SELECT 1") =>
      node.sh(`psql -XAt postgresql://${user}:secret@127.0.0.1:${node.port}/mail -c '${sql}'`);
    await login("mail", "CREATE TEMPORARY TABLE drafts ()");
    await expect(login("wiki")).rejects.toThrow("CONNECT privilege");
    expect(await login("copier")).toBe("1\n");
  });

  it("finds the clients that would be locked out", async () => {
    await node.ask("create", { name: "app", isForReplication: false }, "secret");
    const psql = startDialog(`${programs}/psql`, [
      "-X",
      `postgresql://app:secret@127.0.0.1:${node.port}/app`,
    ]);
    const closed = new Promise((resolve) => psql.on("close", resolve));
    psql.stdin.write("BEGIN; SELECT 'private';\n");
    const others = ["host Shop.eu,wiki,mail all all scram-sha-256"];
    const clients = [...others, "host app app 10.0.0.0/8 scram-sha-256"];
    try {
      await vi.waitFor(
        async () => expect((await node.ask("status")).oldestTransaction).toMatchObject({ user: "app" }),
        20_000,
      );
      expect(await node.check({ clients })).toEqual([
        expect.stringMatching(/^error: app is connected to app from 127.0.0.1/),
      ]);
      const app = "host app app samehost scram-sha-256";
      expect(await node.check({ clients: [...others, app] })).toEqual([]);
      expect(await node.check({ clients: ["host Shop.eu,mail all all scram-sha-256", app] })).toEqual([
        expect.stringMatching(/^error: wiki owns the database wiki, and could not log in again/),
      ]);
    } finally {
      psql.stdin.end();
      await closed;
    }
    expect(await node.check({ clients })).toEqual([
      expect.stringMatching(/^error: app was recently connected/),
    ]);
  });

  it("shows its log, also that of the logging collector", async () => {
    const read = async (since: number | null, lines = 1000) =>
      node.module.readLog(node.applied.policy, names, { units: [], lines, since, until: null });
    const since = Date.now();
    await node.sql("DO $$ BEGIN RAISE WARNING E'two\\nlines'; END $$");
    const [page] = await read(since);
    expect(page?.entries.at(-2)).toMatchObject({
      priority: 4,
      message: expect.stringMatching(/^\[\d+\] WARNING: {2}two\nlines$/),
    });
    expect(await read(null, 2)).toMatchObject([{ hasMore: true, entries: [{}, {}] }]);
    await node.sh("echo 'logging_collector = on' >>data/postgresql.conf; pg_ctl -D data stop");
    await node.start("data");
    await node.sql("SELECT 'collected'");
    await vi.waitFor(async () => expect(JSON.stringify(await read(since))).toContain("collected"), 20_000);
    expect(await read(since)).toHaveLength(2);
  });
});
