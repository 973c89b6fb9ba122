/** What keeps clients from working, and the view of their sessions, on a real server. */
import { spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { type DatabaseSession, lockQueueText, type PostgresFacts } from "@bulkhead/core/mscs";
import { execute } from "@bulkhead/runtime";
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { Collector } from "../facts/collector.ts";
import { canRunPostgres, DatabaseNode, freePort, programs } from "../testing/database-node.ts";

vi.setConfig({ testTimeout: 120_000, hookTimeout: 120_000 });
const slowly = { timeout: 60_000 };
const shop = `sh"op's`;
const quotedShop = `"sh""op's"`;

describe.skipIf(!canRunPostgres)("a primary with clients", () => {
  let node: DatabaseNode;
  let collector: Collector;
  let elapsedMs = 0;

  /** Returns the session's output so far. The session stays open. */
  function session(name: string, statements: string | Buffer, database = shop): () => string {
    const env = { PGAPPNAME: name, PGDATABASE: database };
    const client = spawn(
      `${programs}/psql`,
      ["-XqAt", `host=127.0.0.1 port=${node.port} user=app password=app`],
      { env },
    );
    onTestFinished(() => void client.kill());
    let output = "";
    for (const stream of [client.stdout, client.stderr])
      stream.on("data", (chunk: Buffer) => (output += String(chunk)));
    client.stdin.write(statements);
    client.stdin.write("\n\\echo finished\n");
    return () => output;
  }

  const hold = (statements: string) =>
    expect.poll(session("holder", statements), slowly).toContain("finished");
  const waiting = (count: number) =>
    expect
      .poll(() => node.sql("SELECT count(*) FROM pg_stat_activity WHERE wait_event_type = 'Lock'"), slowly)
      .toBe(`${count}\n`);
  const activity = (hasText = true) => node.ask("activity", { hasText });
  const named = async (name: string): Promise<DatabaseSession> =>
    (await activity()).sessions.find(({ application }) => application === name) ??
    expect.fail(`no session ${name}`);
  const signal = async (kind: string, { pid, connectedAt, queryAt }: DatabaseSession) =>
    (await node.ask("signal", { signal: kind, pid, connectedAt, queryAt })).result;

  async function facts(afterMs = 10_000): Promise<Pick<PostgresFacts, "lockQueue" | "readOnly">> {
    elapsedMs += afterMs;
    const { home, port } = node;
    const layout = {
      data: `${home}/data`,
      config: `${home}/data/postgresql.conf`,
      programs,
      port,
      socketDirectory: home,
      replicated: null,
    };
    return (await collector.poll(layout, [])) ?? expect.fail("no facts");
  }

  /** The queue that two rounds have seen. */
  async function lasting(): Promise<string | undefined> {
    await facts();
    const { lockQueue } = await facts();
    return lockQueue && lockQueueText(lockQueue);
  }

  beforeAll(async () => {
    node = new DatabaseNode(mkdtempSync("/tmp/bulkhead-sessions-"), await freePort());
    await execute("chown", ["postgres", node.home]);
    await node.createServer(
      "data",
      node.port,
      "max_prepared_transactions = 2\nshared_preload_libraries = pg_stat_statements",
    );
    await node.sql(`CREATE ROLE app LOGIN PASSWORD 'app'; CREATE ROLE reader; CREATE DATABASE ${quotedShop} OWNER app;
      CREATE DATABASE old OWNER app TEMPLATE template0 ENCODING LATIN1;
      \\connect ${quotedShop}
      SET ROLE app; CREATE TABLE t AS SELECT 1 AS n`);
    const clock = { nowMs: () => Date.now(), monotonicMs: () => elapsedMs };
    collector = new Collector({ run: execute, clock, exchange: async (own) => own });
  });
  afterEach(async () => {
    await node.sql("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'app'");
    await waiting(0);
  });
  afterAll(async () => {
    await node.sh("pg_ctl -D data -m immediate stop");
    rmSync(node.home, { recursive: true, force: true });
  });

  it("names the open transaction behind a migration, until it is terminated", async () => {
    await hold("BEGIN; SELECT FROM t;");
    session("migration", "ALTER TABLE t ADD m int;");
    await waiting(1);
    const clients = [1, 2].map(() => session("client", "SELECT 'private' FROM t;"));
    await waiting(3);
    const [holder, migration] = [await named("holder"), await named("migration")];
    expect(await lasting()).toMatch(
      new RegExp(
        `^3 sessions in ${shop} have been waiting for a lock .* process ${holder.pid} \\(user app, application "holder", in a transaction for .*, idle\\)$`,
      ),
    );
    const { sessions, queues } = await activity();
    expect(sessions.map(({ blockedBy }) => blockedBy)).toEqual([
      null,
      holder.pid,
      migration.pid,
      migration.pid,
    ]);
    expect(queues).toMatchObject([{ sessions: 3, blocker: { pid: holder.pid } }]);
    expect(JSON.stringify(sessions)).toContain("private");
    expect(JSON.stringify(await activity(false))).not.toMatch(/private|SELECT|TABLE/);

    expect(await signal("cancel", holder)).toBe("finished");
    expect(await signal("terminate", { ...holder, connectedAt: holder.connectedAt - 1 })).toBe("gone");
    expect(await signal("terminate", holder)).toBe("sent");
    for (const client of clients) await expect.poll(client, slowly).toContain("private");
    expect((await facts(3_000)).lockQueue).toBeUndefined();
  });

  it("names a prepared transaction", async () => {
    await hold("BEGIN; UPDATE t SET n = 2; PREPARE TRANSACTION E'it''s\\n1';");
    session("client", "UPDATE t SET n = 3;");
    await waiting(1);
    expect(await lasting()).toContain(
      `blocked by the prepared transaction "it's\\n1" (user app, prepared for`,
    );
    expect((await named("client")).blockedBy).toBe(0);
    await hold("ROLLBACK PREPARED E'it''s\\n1';");
  });

  it("names the idle holder of an advisory lock, also if each client gives up soon", async () => {
    await hold("SELECT pg_advisory_lock(7);");
    const first = session("first", "SELECT pg_advisory_lock(7);");
    await waiting(1);
    await facts();
    const query = await named("first");
    expect(await signal("cancel", { ...query, queryAt: 1 })).toBe("finished");
    expect(await signal("cancel", query)).toBe("sent");
    await expect.poll(first, slowly).toContain("canceling statement");
    expect((await facts(3_000)).lockQueue).toBeUndefined();
    session("second", "SELECT pg_advisory_lock(7);");
    await waiting(1);
    const { pid } = await named("holder");
    expect((await facts(7_000)).lockQueue).toMatchObject({
      sessions: 1,
      blocker: { pid, isIdle: true, transactionS: null },
    });
  });

  it("lets CREATE INDEX CONCURRENTLY wait", async () => {
    await hold("BEGIN; UPDATE t SET n = 2;");
    session("index", "CREATE INDEX CONCURRENTLY ON t (n);");
    await waiting(1);
    expect(await lasting()).toBeUndefined();
  });

  it("neither blames nor interrupts a commit that waits for the replica", async () => {
    const standbys = (names: string) =>
      node.sql(
        `ALTER SYSTEM SET synchronous_standby_names = '${names}'; SELECT pg_reload_conf(), pg_sleep(0.5)`,
      );
    await standbys("absent");
    const commit = session("commit", "UPDATE t SET n = 4;");
    await expect.poll(() => named("commit"), slowly).toMatchObject({ wait: "IPC: SyncRep" });
    session("client", "UPDATE t SET n = 5;");
    await waiting(1);
    expect(await lasting()).toBeUndefined();
    for (const kind of ["cancel", "terminate"])
      expect(await signal(kind, await named("commit"))).toBe("committing");
    expect(commit()).toBe("");
    await standbys("");
  });

  it("shows any client's text, but no password", async () => {
    await expect
      .poll(
        session(
          "bulkhead-agent",
          Buffer.from("SET client_encoding = LATIN1; SELECT 'caf\xe9';", "latin1"),
          "old",
        ),
        slowly,
      )
      .toContain("finished");
    expect((await named("bulkhead-agent")).query).toContain("SELECT 'caf");
    await hold(
      "SELECT pg_sleep(1), 'postgresql://a:hunter2@b', 'password=hunter2'; ALTER ROLE app PASSWORD 'app';",
    );
    expect((await named("holder")).query).toBe("ALTER ROLE app PASSWORD …");
    const { statements } = await activity();
    expect(statements).toContainEqual(
      expect.objectContaining({ database: shop, calls: 1, query: "SELECT pg_sleep($1), $2, $3" }),
    );
    expect(statements).not.toContainEqual(expect.objectContaining({ database: "postgres" }));
    expect(statements?.[0]?.totalMs).toBeGreaterThanOrEqual(1000);
  });

  it.each([
    ["ALTER SYSTEM", ["old", shop]],
    ["ALTER ROLE ALL", ["old", shop]],
    ["ALTER ROLE app", ["old", shop]],
    [`ALTER DATABASE ${quotedShop}`, [shop]],
    [`ALTER ROLE app IN DATABASE ${quotedShop}`, [shop]],
    ["ALTER ROLE reader", null],
    ["ALTER ROLE postgres", null],
  ])("reports whether the owner can write after %s", async (by, databases) => {
    const change = (how: string) =>
      node.sql(
        `SET default_transaction_read_only = off; ${by} ${how}; SELECT pg_reload_conf(), pg_sleep(0.3)`,
      );
    await change("SET default_transaction_read_only = 'YES'");
    const write = session("client", "UPDATE t SET n = 6;");
    await expect.poll(write, slowly).toContain("finished");
    const { readOnly } = await facts();
    await change("RESET default_transaction_read_only");
    expect(write().includes("read-only")).toBe(databases !== null);
    expect(readOnly ?? null).toEqual(databases && { databases, total: databases.length, by });
    expect((await facts(3_000)).readOnly).toBeUndefined();
  });
});
