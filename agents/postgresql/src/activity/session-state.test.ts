/** Signs of session state in a real server's idle connections. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { execute } from "@bulkhead/runtime";
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { canRunPostgres, DatabaseNode, freePort, programs } from "../testing/database-node.ts";

vi.setConfig({ testTimeout: 120_000, hookTimeout: 120_000 });

describe.skipIf(!canRunPostgres)("an idle connection", () => {
  let node: DatabaseNode;

  beforeAll(async () => {
    node = new DatabaseNode(mkdtempSync("/tmp/bulkhead-sessions-"), await freePort());
    await execute("chown", ["postgres", node.home]);
    await node.createServer("data", node.port);
    await node.sql("CREATE ROLE app LOGIN PASSWORD 'app'");
  });
  afterAll(async () => {
    await node.sh("pg_ctl -D data -m immediate stop");
    rmSync(node.home, { recursive: true, force: true });
  });

  it.each([
    [["advisory-lock"], "SELECT pg_advisory_lock(1); SELECT 1;"],
    [["setting"], "/* Database::open */ set search_path = app;"],
    [["listen"], "LISTEN jobs;"],
    [["temporary-table"], "CREATE TEMP TABLE t (n int);"],
    [["prepared-statement"], "PREPARE one AS SELECT 1;"],
    [[], "SELECT pg_advisory_lock(2); SELECT pg_advisory_unlock(2);"],
    [[], "BEGIN; SELECT pg_advisory_xact_lock(3);"],
    [[], "BEGIN; SET LOCAL search_path = app; COMMIT;"],
    [[], "SET application_name = 'shop';"],
    [[], "CREATE TEMP TABLE t (n int) ON COMMIT DROP;"],
    [[], "SELECT 'LISTEN jobs';"],
  ])("shows %j after %s", async (expected, statements) => {
    const target = `host=127.0.0.1 port=${node.port} user=app password=app dbname=postgres`;
    const client = spawn(`${programs}/psql`, ["-XqAt", "--set=ON_ERROR_STOP=1", target]);
    onTestFinished(() => void client.kill());
    client.stdin.write(`SELECT pg_backend_pid() AS pid \\gset\n\\o /dev/null\n${statements}\n\\echo :pid\n`);
    const pid = Number(String(await once(client.stdout, "data")));
    const { connections } = await node.ask("sessionState");
    expect(connections.filter((one) => one.pid === pid).map(({ state }) => state)).toEqual(expected);
  });
});
