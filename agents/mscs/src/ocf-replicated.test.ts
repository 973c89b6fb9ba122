/** Runs `ocf:bulkhead:replicated-postgresql` with two real servers. Each test continues from the one before. */
import { setTimeout as pause } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import {
  canRunNodes,
  type ReplicatedNode,
  type ReplicatedNodes,
  replicatedNodes,
} from "./testing/replicated-nodes.ts";

describe.skipIf(!canRunNodes)("ocf:bulkhead:replicated-postgresql", { timeout: 300_000 }, () => {
  let nodes: ReplicatedNodes;
  let first: ReplicatedNode;
  let second: ReplicatedNode;
  const sql = (node: ReplicatedNode, statements: string) =>
    node.admin(`psql -XqAt <<'END'\n${statements}\nEND`);
  async function call(node: ReplicatedNode, ...actions: string[]) {
    for (const action of actions) {
      const { code, output } = await node.call(action);
      expect(code, `${action}: ${output}`).toBe(0);
    }
  }
  const afterChecks = (read: () => string | Promise<string>) =>
    expect.poll(
      async () => {
        await Promise.all([first.call("monitor"), second.call("monitor")]);
        return read();
      },
      { timeout: 120_000, interval: 300 },
    );
  const synchronous = () => afterChecks(() => second.attribute("replication")).toBe("synchronous");

  beforeAll(async () => {
    nodes = await replicatedNodes();
    ({ first, second } = nodes);
    // As on Red Hat, the settings are in the data directory, and the server's name is postmaster.
    await first.admin(`initdb --no-sync data; ln -s $(command -v postgres) postmaster
      echo "GREETING = 'it''s \\$HOME' # a comment" >data/environment
      pg_ctl -p $PWD/postmaster -D data -l log -o "-k $PWD" start`);
    const tables = "CREATE TABLE ledger (n int); CREATE UNLOGGED TABLE cache AS SELECT 1";
    expect(await sql(first, tables)).toBe("");
  });
  afterAll(() => nodes.end());

  it("leaves a running server alone if it could not start again", async () => {
    await first.admin("echo 'shared_preload_libraries = absent' >>data/postgresql.conf");
    await call(second, "start");
    await call(first, "start");
    await afterChecks(() => first.attribute("needs")).toContain("absent in shared_preload_libraries");
    expect((await first.call("promote")).code).toBe(1);
    expect(await first.admin("cat /proc/$(head -1 data/postmaster.pid)/comm")).toBe("postmaster");
    await first.admin("sed -i '$d' data/postgresql.conf");
    await afterChecks(() => first.attribute("needs")).toBe("");
  });

  it("takes it over with its unlogged tables and its environment", async () => {
    await call(first, "promote");
    expect(await sql(first, "TABLE cache")).toBe("1");
    const environment = await sql(
      first,
      "CREATE TEMP TABLE env (line text); COPY env FROM PROGRAM 'env'; TABLE env",
    );
    expect(environment.split("\n")).toContain("GREETING=it's $HOME");
    expect(environment).toMatch(/^PATH=.*\/usr\/local\/bin/m);
    await synchronous();
  });

  it("repeats Pacemaker's check of a rejoining replica, except the first, and not forever", async () => {
    const queriesOfCheck = async () => {
      const before = second.queries();
      expect((await second.call("monitor", { CALLER: "pacemaker-execd" })).code).toBe(0);
      return second.queries() - before;
    };
    await call(second, "stop", "start");
    // Without a check of the primary, the replica gets no grant.
    const [firstCheck, repeated, later] = [
      await queriesOfCheck(),
      await queriesOfCheck(),
      await queriesOfCheck(),
    ];
    expect(repeated).toBeGreaterThan(Math.max(firstCheck, later));
    await synchronous();
  });

  it("keeps a second resource away from the data directory", async () => {
    const other = (action: string) => first.call(action, { OCF_RESOURCE_INSTANCE: "reports.db" });
    await other("start");
    expect((await other("promote")).output).toContain("is used by another resource");
    await other("stop");
    expect((await first.call("monitor")).code).toBe(8);
  });

  it("restarts the primary although the replica's checks are rare", async () => {
    const rarely = { OCF_RESKEY_CRM_meta_interval: "10000" };
    await first.call("monitor", rarely);
    await call(first, "demote", "stop", "start");
    await Promise.all([call(first, "promote"), pause(8000).then(() => second.call("monitor", rarely))]);
    expect(await sql(first, "SELECT pg_is_in_recovery()")).toBe("f");
    await afterChecks(() => sql(first, "SELECT sync_state FROM pg_stat_replication")).toBe("sync");
    await synchronous();
  });

  it("releases its commits although postgresql.conf is broken", async () => {
    await first.admin("echo 'work_mme = 1MB' >>data/postgresql.conf");
    await afterChecks(() => first.attribute("start-error")).toContain("work_mme");
    await call(second, "stop");
    await afterChecks(() => sql(first, "SHOW synchronous_standby_names")).toBe("");
    await first.admin("sed -i '$d' data/postgresql.conf");
  });

  it("promotes a paused replica with a recovery target and a low limit, and loses no commit", async () => {
    await second.admin(
      `printf '%s\\n' "recovery_target_time = '2020-01-01'" 'max_connections = 20' >>data/postgresql.conf`,
    );
    await call(second, "start");
    await synchronous();
    await sql(second, "SELECT pg_wal_replay_pause()");
    await afterChecks(() => second.attribute("risk")).toContain("Replay is paused on db-2");
    expect(await sql(first, "INSERT INTO ledger VALUES (1); INSERT INTO ledger VALUES (2)")).toBe("");
    await first.admin("pg_ctl -D data -m immediate stop");
    await call(first, "demote", "stop");
    await call(second, "promote");
    expect(await sql(second, "INSERT INTO ledger VALUES (3); SELECT sum(n) FROM ledger")).toBe("6");
  });

  it("does not promote the former primary, which lacks a commit", async () => {
    await call(second, "demote", "stop");
    await call(first, "start");
    // It must not wait for a check that is due after its own timeout.
    await first.call("monitor", { OCF_RESKEY_CRM_meta_interval: "3600000" });
    const { output } = await first.call("promote", { OCF_RESKEY_CRM_meta_timeout: "20000" });
    expect(output).toContain("It may lack acknowledged commits");
  });

  it("hands over to a replica that refuses every check", async () => {
    await call(second, "start", "promote");
    await afterChecks(() => first.attribute("replication")).toBe("synchronous");
    await first.admin("sed -i '1i local postgres all reject' data/pg_hba.conf; pg_ctl -D data reload");
    await afterChecks(() => first.attribute("risk")).toContain("cannot be checked");
    expect(await sql(second, "INSERT INTO ledger VALUES (4)")).toBe("");
    await call(second, "demote");
    await call(first, "promote");
    const check = "SELECT sum(n), pg_is_in_recovery() FROM ledger";
    expect(await first.admin(`psql -XAt -h 127.0.0.1 -c '${check}'`)).toBe("10|f");
  });
});
