/** Comparisons with a real source: before the copy, and on the copy once the source has stopped. */

import { existsSync, mkdtempSync, rmSync } from "node:fs";
import type { DatabaseAnswer, ReplicatedResource, Source } from "@bulkhead/core/mscs";
import { secretReference } from "@bulkhead/core/secrets";
import { execute, executeOk } from "@bulkhead/runtime";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { canRunPostgres, DatabaseNode, freePort } from "../testing/database-node.ts";

vi.setConfig({ testTimeout: 120_000, hookTimeout: 120_000 });

const secrets = { "source@1": "invented" };
const odd = `it's "odd"`;

describe.skipIf(!canRunPostgres)("moving in", () => {
  let node: DatabaseNode;
  let follow: Source;
  const onSource = (sql: string, database = "postgres") =>
    node.sh(`psql -XqAt -v ON_ERROR_STOP=1 -U store -p ${follow.port} -d ${database}`, sql);
  const admit = (databases: string) =>
    node.sh(
      "cat >source/pg_hba.conf; pg_ctl -s -D source reload",
      `local all,replication all trust\nhost ${databases} copier 127.0.0.1/32 md5\nhost all ledger 127.0.0.1/32 md5\n`,
    );
  const restartSource = () => node.sh("pg_ctl -s -D source stop").then(() => node.start("source"));
  const errorsIn = ({ findings }: DatabaseAnswer<"compare">): string[] =>
    findings.flatMap(({ isError, message, fix }) => (isError ? `${message} ${fix}` : []));

  async function compare(
    before: "copy" | "cutover",
    accepted: Partial<Source> = {},
    fields: Partial<ReplicatedResource> = {},
  ): Promise<DatabaseAnswer<"compare">> {
    await node.apply({ follow: { ...follow, ...accepted }, ...fields }, secrets);
    return await node.ask("compare", { before });
  }
  const refusals = async (accepted: Partial<Source> = {}) => errorsIn(await compare("copy", accepted));

  beforeAll(async () => {
    node = new DatabaseNode(mkdtempSync("/tmp/bulkhead-move-in-"), await freePort());
    await execute("chown", ["postgres", node.home]);
    const port = await freePort();
    const password = secretReference("source@1");
    follow = { hosts: ["127.0.0.1"], port, user: "copier", password, tlsCaFile: null, willReindex: false };
    // Only the source finds this locale, which sorts like English under the name of one that sorts by bytes.
    await node.sh(
      "mkdir locales; localedef -i en_US -f UTF-8 locales/C.UTF-8; cp -R locales/C.UTF-8 locales/xx_XX.UTF-8",
    );
    await node.sh(
      "initdb -N -U store --no-locale -E UTF8 -A trust -D source; mkdir source/log; cat >>source/postgresql.conf",
      `port = ${port}\nlisten_addresses = '127.0.0.1'\nunix_socket_directories = '${node.home}'\nfsync = off\nwal_level = logical\n`,
    );
    await node.certify("source");
    await node.sh("LOCPATH=$PWD/locales pg_ctl -w -D source -l source/log/sql.db.log start");
    await onSource("CREATE ROLE copier LOGIN REPLICATION PASSWORD 'invented'; CREATE DATABASE shop");
    await admit("all,replication");
  });
  afterAll(async () => {
    await node.apply({});
    await node.sh("for name in data member source; do pg_ctl -D $name -m immediate stop || :; done");
    rmSync(node.home, { recursive: true, force: true });
  });

  it("needs a superuser postgres that can log in, and its fixes work", async () => {
    expect(await refusals()).toEqual([
      expect.stringMatching(/no role postgres.*CREATE ROLE postgres SUPERUSER LOGIN;/),
    ]);
    await onSource("CREATE ROLE postgres LOGIN");
    expect(await refusals()).toEqual([expect.stringContaining("is not a superuser")]);
    await onSource("ALTER ROLE postgres SUPERUSER NOLOGIN");
    expect(await refusals()).toEqual([
      expect.stringMatching(/cannot log in.*ALTER ROLE postgres SUPERUSER LOGIN;/),
    ]);
    await onSource("ALTER ROLE postgres SUPERUSER LOGIN");
    expect(await refusals()).toEqual([]);
  });

  it("refuses a database that it cannot check", async () => {
    await admit("replication,postgres");
    expect(await refusals()).toEqual([
      expect.stringMatching(/database shop cannot be checked.*all,replication/),
    ]);
    await admit("all,replication");
  });

  it("refuses unlogged tables and slots, unless each is left behind", async () => {
    await onSource(`CREATE DATABASE "it's ""odd"""; SELECT pg_create_physical_replication_slot('barman');
      SELECT pg_create_logical_replication_slot('feed', 'pgoutput');
      \\connect "it's ""odd"""
      CREATE UNLOGGED TABLE "Carts" (n int)`);
    expect(await refusals()).toEqual([
      expect.stringContaining(`ALTER TABLE public."Carts" SET LOGGED;`),
      expect.stringMatching(/physical replication slot barman.*--leave-behind slot:barman/),
      expect.stringContaining("logical replication slot feed"),
    ]);
    expect(await refusals({ leaveBehind: [`unlogged:${odd}`, "slot:barman"] })).toEqual([
      expect.stringContaining("slot feed"),
    ]);
    await onSource(
      `SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots; DROP DATABASE "it's ""odd"""`,
    );
  });

  it("accepts the slot of a standby that is listed as a server of the source", async () => {
    await node.sh(
      `pg_basebackup -U store -p ${follow.port} -N -R -c fast -C -S member -D member
      pg_ctl -w -D member -l member.log -o "-h 127.0.0.2 --unix_socket_directories=" start`,
    );
    expect(await refusals()).toEqual([expect.stringContaining("slot member")]);
    expect(await refusals({ hosts: ["127.0.0.2", "127.0.0.1"] })).toEqual([]);
    await node.sh("pg_ctl -s -D member stop");
    await onSource("SELECT pg_drop_replication_slot('member')");
  });

  it("refuses extensions, libraries and dictionaries that the node lacks", async () => {
    await onSource(
      `CREATE EXTENSION citext; CREATE EXTENSION hstore VERSION '1.4';
      CREATE TEXT SEARCH DICTIONARY words (TEMPLATE = simple, STOPWORDS = english)`,
      "shop",
    );
    expect(await refusals()).toEqual([]);
    await onSource(
      `UPDATE pg_extension SET extversion = '99' WHERE extname = 'citext';
      UPDATE pg_proc SET probin = '$libdir/absent' WHERE proname = 'hstore_in';
      UPDATE pg_ts_dict SET dictinitoption = $$stopwords = 'elvish'$$ WHERE dictname = 'words'`,
      "shop",
    );
    expect(await refusals()).toEqual([
      expect.stringContaining("version 99 of the extension citext"),
      expect.stringMatching(/^(?=.*\$libdir\/absent)(?=.*elvish\.stop)/),
    ]);
    await onSource("DROP EXTENSION citext, hstore; DROP TEXT SEARCH DICTIONARY words", "shop");
  });

  it("refuses a column whose locale has the same name, but another order", async () => {
    await onSource(
      "CREATE COLLATION own (locale = 'C.UTF-8'); CREATE TABLE names (name text COLLATE own)",
      "shop",
    );
    expect(await refusals()).toEqual([
      expect.stringMatching(/sort text differently in C\.UTF-8.*willReindex/),
    ]);
    expect(await refusals({ willReindex: true })).toEqual([]);
    await onSource("DROP COLLATION own CASCADE", "shop");
  });

  it("refuses a locale without a version, as on musl", async () => {
    await onSource(
      `CREATE COLLATION own (locale = 'xx_XX.UTF-8'); CREATE TABLE t (name text); CREATE INDEX ON t (name COLLATE own);
      UPDATE pg_collation SET collversion = NULL WHERE collname = 'own'`,
      "shop",
    );
    expect(await refusals()).toEqual([
      expect.stringContaining("locale xx_XX.UTF-8, which db-1 lacks"),
      expect.stringContaining("no collation version for xx_XX.UTF-8"),
    ]);
    await onSource("DROP COLLATION own CASCADE", "shop");
    await restartSource();
  });

  it("compares the ICU version of a column", async () => {
    await onSource(`ALTER TABLE t ADD city text COLLATE "de-x-icu"`, "shop");
    expect(await refusals()).toEqual([]);
    await onSource("UPDATE pg_collation SET collversion = '58.0.6' WHERE collname = 'de-x-icu'", "shop");
    expect(await refusals()).toEqual([expect.stringContaining("ICU collation 58.0")]);
    await onSource("DROP TABLE t", "shop");
  });

  it("refuses a setting with which the node cannot run", async () => {
    await onSource("GRANT pg_monitor TO copier");
    await node.sh("cp $(pg_config --pkglibdir)/auto_explain.so locales/own.so");
    await onSource(`ALTER SYSTEM SET shared_preload_libraries = '${node.home}/locales/own.so'`);
    await restartSource();
    await node.sh("rm locales/own.so");
    expect(await refusals()).toEqual([expect.stringMatching(/cannot be carried over.*own\.so/)]);
    expect(await refusals({ leaveBehind: ["setting:shared_preload_libraries"] })).toEqual([]);
    await onSource("ALTER SYSTEM RESET ALL; REVOKE pg_monitor FROM copier");
    await restartSource();
  });

  it("refuses to lock out a connected client", async () => {
    await onSource("SET password_encryption = md5; CREATE ROLE ledger LOGIN PASSWORD 'invented'");
    const session = node
      .sh(
        `PGPASSWORD=invented psql -X -h 127.0.0.1 -p ${follow.port} -U ledger shop -c 'SELECT pg_sleep(60)'`,
      )
      .catch(() => "");
    const sessions = "FROM pg_stat_activity WHERE usename = 'ledger'";
    await vi.waitFor(async () => expect(await onSource(`SELECT count(*) ${sessions}`)).toBe("1\n"), 20_000);
    expect(
      errorsIn(await compare("copy", {}, { clients: ["host shop shop samenet scram-sha-256"] })),
    ).toEqual([
      expect.stringMatching(/ledger is connected to shop.*"host shop ledger samenet scram-sha-256"/),
    ]);
    expect(errorsIn(await compare("copy", {}, { clients: ["host all all samenet scram-sha-256"] }))).toEqual(
      [],
    );
    await onSource(`SELECT pg_terminate_backend(pid) ${sessions}`);
    await session;
  });

  describe("with a copy", () => {
    const clients = ["host shop ledger samenet scram-sha-256", "host shop shop samenet scram-sha-256"];

    beforeAll(async () => {
      await node.sh(
        "cat >>source/postgresql.conf",
        `max_connections = 200\nshared_preload_libraries = 'pg_stat_statements'\napp.tenant = 'it''s' # ours\narchive_command = 'true'\ntcp_keepalives_idle = 60\n`,
      );
      await onSource(`ALTER SYSTEM SET work_mem = '7MB'; ALTER SYSTEM SET timezone = 'Europe/Berlin';
        ALTER ROLE copier SET work_mem = '1MB'`);
      await restartSource();
      expect(await refusals()).toEqual([]);
      // As the resource agent does.
      await node.sh(
        `pg_basebackup -w -N -c fast -D data -d "$(cat declared/sql.db/source)"; cd data; touch standby.signal
        for name in postgresql.conf postgresql.auto.conf; do mv $name $name.source; done
        printf 'local all all trust\\nhost all all samenet scram-sha-256 # the LAN\\n' >pg_hba.conf
        { cat; echo "primary_conninfo = '$(cat ../declared/sql.db/source)'"; } >postgresql.conf`,
        `port = ${node.port}\nlisten_addresses = ''\nunix_socket_directories = '${node.home}'\nwal_retrieve_retry_interval = 100ms
include_if_exists = '../declared/sql.db/settings.conf'\n`,
      );
      await node.sh("pg_ctl -w -D data -l data/log/sql.db.log -o --max_connections=200 start");
      node.attributes.set("bulkhead-following-sql.db", "streaming");
    });

    let settings: Record<string, string>;

    it("carries over the settings and MD5 passwords that an ordinary user cannot read", async () => {
      const found = await compare("cutover", {}, { clients });
      ({ settings } = found);
      expect(settings).toMatchObject({
        max_connections: "200",
        work_mem: "7MB",
        timezone: "Europe/Berlin",
        wal_level: "logical",
        shared_preload_libraries: "pg_stat_statements",
        "app.tenant": "it's",
        tcp_keepalives_idle: "60",
      });
      expect(
        Object.keys(settings).filter((name) => /port|archive|fsync|listen|max_wal_senders|abbrev/.test(name)),
      ).toEqual([]);
      expect([errorsIn(found), found.clients]).toEqual([[], ["host shop ledger samenet md5", clients[1]]]);
      expect((await compare("cutover")).clients).toEqual(["host all all samenet md5"]);
    });

    it("finds nothing once they are in effect", async () => {
      const fields = { settings, clients: ["host all all samenet md5"] };
      expect(errorsIn(await compare("cutover", {}, fields)).join()).toContain(
        "shared_preload_libraries is not in effect",
      );
      await node.sh("pg_ctl -s -D data stop");
      await node.start("data");
      const found = await compare("cutover", {}, fields);
      expect([errorsIn(found), found.settings, found.clients]).toEqual([[], {}, null]);
    });

    it("keeps a confidential setting out of the fleet file, and its fix works", async () => {
      await node.sh(
        "echo \"app.jwt_secret = 'hush'\" | tee -a source/postgresql.conf >>data/postgresql.conf.source",
      );
      await restartSource();
      const found = await node.ask("compare", { before: "cutover" });
      expect(JSON.stringify(found)).not.toContain("hush");
      await onSource(/ALTER ROLE ALL [^;]+;/.exec(errorsIn(found).join())?.[0] ?? "no fix");
      await vi.waitFor(
        async () => expect(await node.sql("SELECT count(*) FROM pg_db_role_setting")).toBe("2\n"),
        20_000,
      );
      expect(errorsIn(await node.ask("compare", { before: "cutover" }))).toEqual([]);
    });

    it("knows what has changed since the copy, after the source has stopped and the agent has restarted", async () => {
      await onSource(`CREATE UNLOGGED TABLE late (n int); ALTER SYSTEM SET work_mem = '9MB'; SELECT pg_reload_conf();
        SELECT pg_create_logical_replication_slot('late', 'pgoutput')`);
      const stored = `${node.home}/declared/sql.db/source.json`;
      await vi.waitFor(() => executeOk(execute, ["grep", "-q", '"9MB".*"late"', stored]), 20_000);
      await node.sh("pg_ctl -s -D source stop");
      const restarted = new DatabaseNode(node.home, node.port);
      await restarted.apply({ follow, settings, clients: ["host all all samenet md5"] }, secrets);
      const found = await restarted.ask("compare", { before: "cutover" });
      expect([errorsIn(found), found.settings]).toEqual([
        [expect.stringContaining("public.late"), expect.stringContaining("slot late")],
        { work_mem: "9MB" },
      ]);
      rmSync(stored);
      await expect(restarted.ask("compare", { before: "cutover" })).rejects.toThrow(
        "has not read the source's settings",
      );
      await restarted.apply({});
    });

    it("names a role postgres that has changed since the copy", async () => {
      await node.apply({ follow }, secrets);
      await node.start("source");
      await onSource("ALTER ROLE postgres NOLOGIN");
      await vi.waitFor(() => expect(node.sql("SELECT 1")).rejects.toThrow("not permitted"), 20_000);
      expect(errorsIn(await node.ask("compare", { before: "cutover" }))).toEqual([
        expect.stringContaining("cannot log in"),
      ]);
      await node.apply({});
      expect(existsSync(`${node.home}/declared/sql.db/source.json`)).toBe(false);
    });
  });
});
