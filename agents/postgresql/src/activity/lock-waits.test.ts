/** A migration's waits for locks on a real server. */
import { spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import type { LockWait } from "@bulkhead/core/mscs";
import { execute } from "@bulkhead/runtime";
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { canRunPostgres, DatabaseNode, freePort, programs } from "../testing/database-node.ts";

vi.setConfig({ testTimeout: 120_000, hookTimeout: 120_000 });
/** Longer than the server keeps. */
const application = `bulkhead-migration-${"x".repeat(63)}`;
const slowly = { timeout: 60_000 };

describe.skipIf(!canRunPostgres)("a migration that waits for a lock", () => {
  let node: DatabaseNode;

  /** Returns the session's output so far. The session stays open. */
  function session(name: string, statements: string): () => string {
    const target = `host=127.0.0.1 port=${node.port} user=app password=app dbname=postgres`;
    const client = spawn(`${programs}/psql`, ["-XqAt", target], { env: { PGAPPNAME: name } });
    onTestFinished(() => void client.kill());
    let output = "";
    for (const stream of [client.stdout, client.stderr])
      stream.on("data", (chunk: Buffer) => (output += String(chunk)));
    client.stdin.write(`${statements}\n\\echo finished\n`);
    return () => output;
  }

  const waits = async (limitMs: number): Promise<LockWait[]> =>
    (await node.ask("limitLockWaits", { application, limitMs })).waits;

  beforeAll(async () => {
    node = new DatabaseNode(mkdtempSync("/tmp/bulkhead-locks-"), await freePort());
    await execute("chown", ["postgres", node.home]);
    await node.createServer("data", node.port);
    await node.sql(
      "CREATE ROLE app LOGIN PASSWORD 'app'; CREATE TABLE t (n int); ALTER TABLE t OWNER TO app",
    );
  });
  afterAll(async () => {
    await node.sh("pg_ctl -D data -m immediate stop");
    rmSync(node.home, { recursive: true, force: true });
  });

  it("is canceled only after the limit, and only if a client waits behind it", async () => {
    await expect.poll(session("report", "BEGIN; SELECT FROM t;"), slowly).toContain("finished");
    const migration = session(application, "ALTER TABLE t ADD m int;");
    const blocker = { user: "app", application: "report", isIdle: true };
    await expect.poll(() => waits(0), slowly).toMatchObject([{ isCanceled: false, queued: 0, blocker }]);

    const client = session("shop", "SELECT 'served' FROM (SELECT count(*) FROM t) AS rows;");
    await expect.poll(() => waits(600_000), slowly).toMatchObject([{ isCanceled: false, queued: 1 }]);
    expect((await node.ask("limitLockWaits", { application: "other'", limitMs: 0 })).waits).toEqual([]);
    expect(migration() + client()).not.toContain("finished");

    expect(await waits(1)).toMatchObject([{ isCanceled: true, queued: 1, blocker }]);
    await expect.poll(client, slowly).toContain("served");
    await expect.poll(migration, slowly).toContain("canceling statement");
    expect(await waits(0)).toEqual([]);
  });

  it("is not confused with clients that PgBouncer has left its name to", async () => {
    await node.sql("CREATE TABLE r AS SELECT 1 AS n; GRANT ALL ON r TO app");
    await expect.poll(session("report", "BEGIN; UPDATE r SET n = 2;"), slowly).toContain("finished");
    session(application, "UPDATE r SET n = 3;");
    await expect.poll(() => waits(0), slowly).toMatchObject([{ isCanceled: false, queued: 0 }]);
    session("shop", "UPDATE r SET n = 4;");
    await expect.poll(() => waits(0), slowly).toMatchObject([{ isCanceled: false, queued: 1 }]);
  });
});
