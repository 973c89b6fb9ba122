/** A pair that follows a source, cuts over, and then takes declared settings and clients, with real servers. */
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import {
  canRunNodes,
  type ReplicatedNode,
  type ReplicatedNodes,
  replicatedNodes,
} from "./testing/replicated-nodes.ts";
import { call, run, sql } from "./testing/replicated-steps.ts";

let nodes: ReplicatedNodes;
let primary: ReplicatedNode;
let replica: ReplicatedNode;

const both = <T>(read: (node: ReplicatedNode) => T) => Promise.all([read(primary), read(replica)]);
const afterChecks = (read: () => unknown) =>
  expect.poll(() => both((node) => node.call("monitor")).then(read), { timeout: 120_000, interval: 200 });
const followers = () => both((node) => `${node.attribute("following")} ${node.attribute("needs")}`.trim());
const synchronous = () =>
  afterChecks(
    () => primary.attribute("replication") !== "synchronous" && replica.attribute("replication"),
  ).toBe("synchronous");
const rows = () => both((node) => sql(node, "SELECT string_agg(id::text, ' ' ORDER BY id) FROM orders"));
const shown = (name: string) => both((node) => sql(node, `SHOW ${name}`));
const declare = (file: string, text: string) =>
  both(async (node) => {
    await run(
      node,
      `mkdir -p declared/sql.db; cd declared/sql.db; cat >new <<END\n${text}\nEND\nmv new ${file}`,
    );
    node.request("check");
  });
const startSource = (directory: string) => `pg_ctl -s -w -D ${directory} -l log -o "-k $PGHOST" start`;

async function restartReplica() {
  const before = await sql(replica, "SELECT pg_postmaster_start_time()");
  replica.request("restart");
  await afterChecks(() => sql(replica, `SELECT pg_postmaster_start_time() > '${before}'`)).toBe("t");
  await synchronous();
}

async function switchOver() {
  await call(primary, "demote");
  await call(replica, "promote");
  [primary, replica] = [replica, primary];
  await synchronous();
}

describe.skipIf(!canRunNodes)("what the fleet file declares", { timeout: 300_000 }, () => {
  beforeAll(async () => {
    nodes = await replicatedNodes();
    [primary, replica] = [nodes.first, nodes.second];
    await run(
      nodes.outside,
      `initdb -N -A trust data >/dev/null; echo "listen_addresses = '*'" >>data/postgresql.conf
      printf 'host %s copier samenet scram-sha-256\\n' replication postgres >>data/pg_hba.conf; ${startSource("data")}
      psql -Xq -c "SET password_encryption = 'scram-sha-256'" -c "CREATE ROLE copier LOGIN REPLICATION PASSWORD 'secret'" \\
        -c "CREATE TABLE orders AS SELECT 1 AS id" -c "ALTER SYSTEM SET work_mem = '7MB'"`,
    );
    await both((node) => run(node, "initdb -N -A trust data >/dev/null"));
  }, 120_000);
  afterAll(() => nodes.end(), 60_000);

  it("names the layout before the server runs", async () => {
    const { code, output } = await primary.call("locate");
    expect([code, output.split("\n")]).toEqual([
      0,
      [`${nodes.home}/node/data`, "", expect.stringMatching(/bin$/), expect.stringMatching(/^\d+$/)],
    ]);
  });

  it("names a login that the source refuses, and promotes no empty database", async () => {
    const passwords = `${nodes.home}/node/pgpass`;
    await declare("source", `host=10.0.0.3 user=copier dbname=postgres passfile=${passwords}`);
    await both((node) => run(node, "umask 077; echo '*:*:*:*:wrong' >pgpass"));
    await both((node) => call(node, "start"));
    const refusal = expect.stringMatching(/^interrupted .*password authentication failed/);
    await afterChecks(followers).toEqual([refusal, refusal]);
    expect(await both((node) => node.score())).toEqual(["", ""]);
  });

  it("copies no source to which it could not log in afterward", async () => {
    await sql(nodes.outside, "CREATE ROLE store SUPERUSER LOGIN; ALTER ROLE postgres NOLOGIN");
    await both((node) => run(node, "echo '*:*:*:*:secret' >pgpass"));
    const refusal = expect.stringMatching(/^interrupted .*no superuser postgres/);
    await afterChecks(followers).toEqual([refusal, refusal]);
  });

  it("copies the source without its settings, and follows it", async () => {
    await run(nodes.outside, "psql -Xq -U store postgres -c 'ALTER ROLE postgres LOGIN'");
    await afterChecks(followers).toEqual(["streaming", "streaming"]);
    await sql(nodes.outside, "INSERT INTO orders VALUES (2)");
    await afterChecks(rows).toEqual(["1 2", "1 2"]);
    expect(await shown("work_mem")).toEqual(["4MB", "4MB"]);
    await both((node) =>
      run(node, "grep -q 7MB data/postgresql.auto.conf.source; test -s data/postgresql.conf.source"),
    );
    const slots = "SELECT count(*), bool_and(temporary) FROM pg_replication_slots";
    await afterChecks(() => sql(nodes.outside, slots)).toBe("2|t");
  });

  it("is not promoted by force", async () => {
    primary.request("promote");
    await call(primary, "monitor", "monitor");
    expect([primary.score(), primary.attribute("following")]).toEqual(["", "streaming"]);
  });

  it("copies the source again after it has failed over to a server that lacks some WAL", async () => {
    await run(nodes.outside, "pg_basebackup -D behind -c fast -N; touch behind/standby.signal");
    await sql(nodes.outside, "INSERT INTO orders VALUES (3); SELECT pg_switch_wal()");
    await afterChecks(rows).toEqual(["1 2 3", "1 2 3"]);
    await run(
      nodes.outside,
      `pg_ctl -s -D data stop; rm -r data; mv behind data; ${startSource("data")}; pg_ctl -s -D data promote
      psql -Xqc 'INSERT INTO orders VALUES (4)'`,
    );
    await afterChecks(rows).toEqual(["1 2 4", "1 2 4"]);
    await afterChecks(followers).toEqual(["streaming", "streaming"]);
    expect(await both((node) => node.admin("ls | grep -c ^data.old"))).toEqual(["1", "1"]);
  });

  it("cuts over, and makes the other follower the replica without a copy", async () => {
    await run(nodes.outside, "psql -Xqc 'INSERT INTO orders VALUES (5)'; pg_ctl -s -D data stop");
    primary.request("cutover");
    await call(primary, "monitor");
    expect(primary.score()).not.toBe("");
    await call(primary, "promote");
    await sql(primary, "INSERT INTO orders VALUES (6)");
    await synchronous();
    await afterChecks(rows).toEqual(["1 2 4 5 6", "1 2 4 5 6"]);
    expect(await followers()).toEqual(["", ""]);
    expect(await replica.admin("ls | grep -c ^data.old")).toBe("1");
  });

  it("reloads settings, and keeps the previous ones if PostgreSQL rejects them", async () => {
    await declare("settings.conf", "work_mem = '9MB'");
    await afterChecks(() => shown("work_mem")).toEqual(["9MB", "9MB"]);
    await declare("settings.conf", "work_mem = 'plenty'");
    await afterChecks(() => replica.attribute("start-error")).toMatch(
      /rejects the declared settings.*plenty/,
    );
    expect(await shown("work_mem")).toEqual(["9MB", "9MB"]);
  });

  it("admits only the declared clients on both nodes, and the admin's again without any", async () => {
    await both((node) => run(node, "echo 'host all all samenet trust' >>data/pg_hba.conf"));
    const logins = () =>
      nodes.outside.admin(
        "for n in 1 2; do for name in postgres template1; do psql -XAt -h 10.0.0.$n $name -c 'SELECT 1' 2>/dev/null || echo 0; done; done | xargs",
      );
    await declare("clients", "host template1 all samenet trust\nhost all all all reject");
    await declare("settings.conf", "bulkhead.declared = 'one'");
    await afterChecks(logins).toBe("0 1 0 1");
    await declare("clients", "");
    await afterChecks(logins).toBe("1 1 1 1");
    expect(await both((node) => node.attribute("start-error"))).toEqual(["", ""]);
  });

  it.each(["150", "60"])("changes max_connections to %s with one restart and one move", async (limit) => {
    await declare("settings.conf", `max_connections = ${limit}`);
    await restartReplica();
    await switchOver();
    expect(await sql(primary, "SHOW max_connections")).toBe(limit);
    await afterChecks(() => shown("max_connections")).toEqual([limit, limit]);
    await synchronous();
  });

  it("doesn't restart a replica that is known not to start again", async () => {
    const started = await sql(replica, "SELECT pg_postmaster_start_time()");
    await declare("settings.conf", "max_connections = 60\nshared_preload_libraries = 'absent'");
    replica.request("restart");
    await afterChecks(() => replica.attribute("start-error")).toMatch(/absent .* is not installed/);
    await call(replica, "monitor");
    expect([await sql(replica, "SELECT pg_postmaster_start_time()"), replica.score()]).toEqual([
      started,
      "1000",
    ]);
  });

  it("starts with the previous settings if the declared ones stop the server", async () => {
    await declare("settings.conf", "max_connections = 60\nlogging_collector = on\nlog_directory = '/absent'");
    await restartReplica();
    await afterChecks(() => replica.attribute("start-error")).toMatch(
      /does not start with the declared.*absent/,
    );
    await declare("settings.conf", "max_connections = 60");
    await afterChecks(() => both((node) => node.attribute("start-error"))).toEqual(["", ""]);
    await synchronous();
  });
});
