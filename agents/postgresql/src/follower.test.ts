/** The checks of a source and the facts for a cutover, against a real source and a standby of it. */

import { existsSync, mkdtempSync, rmSync, statSync } from "node:fs";
import type { Source } from "@bulkhead/core/mscs";
import { secretReference } from "@bulkhead/core/secrets";
import { execute } from "@bulkhead/runtime";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { canRunPostgres, DatabaseNode, freePort } from "./testing/database-node.ts";

vi.setConfig({ testTimeout: 120_000, hookTimeout: 120_000 });

const password = String.raw`a:b\c 'd`;
const request = "bulkhead-request-sql.db";

describe.skipIf(!canRunPostgres)("a follower", () => {
  let node: DatabaseNode;
  let follow: Source;
  const onSource = (sql: string) => node.sql(sql, follow.port);
  const streaming = () => vi.waitFor(async () => expect((await node.ask("status")).lagBytes).toBe(0), 40_000);

  beforeAll(async () => {
    node = new DatabaseNode(mkdtempSync("/tmp/bulkhead-follower-"), await freePort());
    await execute("chown", ["postgres", node.home]);
    const port = await freePort();
    follow = {
      hosts: ["127.0.0.1"],
      port,
      user: "mover",
      password: secretReference("source@1"),
      tlsCaFile: null,
      willReindex: false,
    };
    await node.createServer("source", port, "wal_retrieve_retry_interval = 100ms\nwal_keep_size = 200MB");
    await onSource(`CREATE ROLE mover LOGIN IN ROLE pg_monitor PASSWORD $$${password}$$`);
  });
  afterAll(async () => {
    await node.apply({});
    await node.sh("for name in data source; do pg_ctl -D $name -m immediate stop || :; done");
    rmSync(node.home, { recursive: true, force: true });
  });

  it("refuses a source without TLS, unless that is allowed", async () => {
    expect(await node.check({ follow }, password)).toEqual([
      expect.stringMatching(/^error: .*SSL was required.*--allow-clear-text/),
    ]);
    expect(await node.check({ follow: { ...follow, requireTls: false } }, password)).toEqual([
      expect.stringMatching(/^error: .*may not replicate/),
    ]);
    await node.certify("source");
    await onSource("SELECT pg_reload_conf()");
  });

  it("names a wrong login before anything is copied", async () => {
    expect(await node.check({ follow }, "wrong")).toEqual([
      expect.stringMatching(/^error: .*password authentication failed/),
    ]);
    expect(await node.check({ follow }, password)).toEqual([
      expect.stringMatching(/^error: .*may not replicate/),
    ]);
    await onSource("ALTER ROLE mover REPLICATION");
    expect(await node.check({ follow: { ...follow, hosts: ["127.0.0.2", "127.0.0.1"] } }, password)).toEqual([
      expect.stringMatching(/^warning: db-1 cannot log in to 127.0.0.2/),
    ]);
  });

  it("names tablespaces, missing locales and another collation version", async () => {
    await node.sh("mkdir space");
    await onSource(`CREATE TABLESPACE fast LOCATION '${node.home}/space'; CREATE DATABASE old;`);
    const hasVersions = Number(await onSource("SHOW server_version_num")) >= 150_000;
    await onSource(
      `UPDATE pg_database SET datcollate = 'xx_XX.UTF-8'${hasVersions ? ", datcollversion = '2.17'" : ""} WHERE datname = 'old'`,
    );
    const findings = (await node.check({ follow }, password)).join("\n");
    expect(findings).toMatch(/^error: The source has tablespaces.*fast/m);
    expect(findings).toMatch(/^error: The source uses the locale xx_XX.UTF-8/m);
    if (hasVersions) {
      expect(findings).toMatch(/^error: .*glibc 2.17/m);
      expect((await node.check({ follow: { ...follow, willReindex: true } }, password)).join("\n")).toMatch(
        /^warning: .*glibc 2.17/m,
      );
    }
    await onSource("DROP TABLESPACE fast; DROP DATABASE old;");
  });

  it("copies and streams with the written files", async () => {
    await node.apply({ follow }, { "source@1": password });
    expect(statSync(`${node.home}/declared/sql.db/pgpass`).mode & 0o777).toBe(0o600);
    await node.sh(
      `pg_basebackup -w -R -N -c fast -D data -d "$(cat declared/sql.db/source)"; echo 'port = ${node.port}' >>data/postgresql.conf`,
    );
    await node.start("data");
    await streaming();
    expect(await node.ask("source")).toMatchObject({
      hosts: [{ host: "127.0.0.1", state: "writable" }],
      hasShutdown: false,
    });
    expect(node.commands.join()).not.toContain(password);
  });

  it("sees no shutdown after a crash of the source", async () => {
    await onSource("CREATE TABLE t AS SELECT generate_series(1, 1000)");
    await node.sh("pg_ctl -D source -m immediate stop");
    expect(await node.ask("source")).toMatchObject({ hosts: [{ state: "refused" }], hasShutdown: false });
  });

  it.each(["off", "on"])(
    "sees a clean shutdown with archive_mode %s, also after its own restart",
    async (mode) => {
      await node.sh(
        `printf '%s\\n' 'archive_mode = ${mode}' "archive_command = 'true'" >>source/postgresql.conf`,
      );
      await node.start("source");
      await onSource("CREATE TABLE IF NOT EXISTS t (n int); INSERT INTO t VALUES (1)");
      await streaming();
      expect((await node.ask("source")).hasShutdown).toBe(false);
      await node.sh("pg_ctl -D source stop");
      const facts = await node.ask("source");
      expect(facts).toMatchObject({
        hosts: [{ state: "refused" }],
        hasShutdown: true,
        lastCommitAt: expect.any(Number),
      });
      await node.sh("pg_ctl -D data stop");
      await node.start("data");
      await vi.waitFor(
        async () => expect(await node.ask("source")).toMatchObject({ hasShutdown: true }),
        20_000,
      );
    },
  );

  it("takes a standby of the source for listening", async () => {
    await node.sh("touch source/standby.signal");
    await node.start("source");
    expect((await node.ask("source")).hosts).toMatchObject([{ state: "listening" }]);
  });

  it("requests a cutover only once the resource agent has finished its check", async () => {
    expect(node.attributes.get(request)).toBe("check");
    let taken = "";
    setTimeout(() => {
      taken = node.attributes.get(request) ?? "";
      node.attributes.delete(request);
    }, 1000);
    await node.ask("cutOver");
    expect([taken, node.attributes.get(request)]).toEqual(["check", "cutover"]);
    node.attributes.delete(request);
    await node.ask("restartReplica");
    expect(node.attributes.get(request)).toBe("restart");
  });

  it("removes the source and its password with the declaration", async () => {
    await node.apply({});
    expect(["source", "pgpass"].filter((name) => existsSync(`${node.home}/declared/sql.db/${name}`))).toEqual(
      [],
    );
    await expect(node.ask("cutOver")).rejects.toThrow("follows no source");
  });
});
