/** What admins have done to other PostgreSQL managers, with two real servers. Each test starts and ends with a synchronous pair. */
import { afterAll, beforeAll, beforeEach, describe, expect, it } from "vitest";
import {
  canRunNodes,
  type ReplicatedNode,
  type ReplicatedNodes,
  replicatedNodes,
} from "./testing/replicated-nodes.ts";

let nodes: ReplicatedNodes;
let primary: ReplicatedNode;
let replica: ReplicatedNode;

const sql = (node: ReplicatedNode, statements: string) =>
  node.admin(`PGOPTIONS=--statement_timeout=0 psql -XqAt shop <<END\n${statements}\nEND`);
const change = async (statements: string) => expect(await sql(primary, statements)).toBe("");
const run = async (node: ReplicatedNode, script: string) => expect(await node.admin(script)).toBe("");
const onBoth = (script: string) => Promise.all([run(primary, script), run(replica, script)]);
const configure = (line: string) => onBoth(`echo "${line}" >>data/postgresql.conf; pg_ctl -s -D data reload`);
const copies = async () => Number(await replica.admin("ls | grep -c ^data.old"));

async function call(node: ReplicatedNode, ...actions: string[]) {
  for (const action of actions) {
    const { code, output } = await node.call(action);
    expect(code, `${action}: ${output}`).toBe(0);
  }
}

const afterChecks = (read: () => unknown, env: Record<string, string> = {}) =>
  expect.poll(
    async () => {
      await Promise.all([primary.call("monitor"), replica.call("monitor", env)]);
      return read();
    },
    { timeout: 120_000, interval: 200 },
  );
const replicaState = () => `${replica.attribute("replication")} ${replica.attribute("needs")}`.trim();
/** A new primary shows its former state at first, which the next switchover would mistake for a current one. */
const synchronous = () =>
  afterChecks(() => primary.attribute("replication") !== "synchronous" && replicaState()).toBe("synchronous");

/** The stop waits for the primary to continue alone. */
async function stopReplica() {
  const awaited = () => primary.call("monitor").then(() => sql(primary, "SHOW synchronous_standby_names"));
  await Promise.all([call(replica, "stop"), expect.poll(awaited, { timeout: 120_000 }).toBe("")]);
}

async function switchOver() {
  await call(primary, "demote");
  await call(replica, "promote");
  [primary, replica] = [replica, primary];
}

/** Leaves the former primary with a table that only a rewind or a copy removes. */
async function diverge() {
  const sender = await sql(primary, "SELECT pid FROM pg_stat_replication");
  await run(primary, `kill -STOP ${sender}`);
  await change("SET synchronous_commit = local; CREATE TABLE unacknowledged ()");
  await run(primary, `kill -KILL ${sender}`);
  await switchOver();
}

/** Runs `work` while clients have all of the primary's connections but the three for superusers. */
async function withoutFreeConnections(work: () => Promise<void>) {
  await run(
    primary,
    `printf '%s\\n' '\\sleep 600 s' >idle.sql; clients=$(($(psql -XAt shop -c 'SHOW max_connections') - 3))
    pgbench -n -c $clients -f idle.sql shop >/dev/null 2>&1 & echo $! >clients`,
  );
  const free = `SELECT current_setting('max_connections')::int - count(*) FROM pg_stat_activity WHERE application_name = 'pgbench'`;
  await expect.poll(() => sql(primary, free), { timeout: 60_000 }).toBe("3");
  try {
    await work();
  } finally {
    await run(primary, "kill $(cat clients)");
  }
}

async function recopy() {
  const before = await copies();
  replica.request("recopy");
  await afterChecks(async () => replica.attribute("needs") || (await copies())).toBe(before + 1);
  await synchronous();
}

describe.skipIf(!canRunNodes)(
  "replicated PostgreSQL and its admin",
  { tags: "long", timeout: 300_000 },
  () => {
    beforeAll(async () => {
      nodes = await replicatedNodes();
      ({ first: primary, second: replica } = nodes);
      await primary.admin(`initdb --no-sync --wal-segsize=1 data
      printf '%s\\n' 'fsync = off' 'wal_level = logical' "restore_command = 'cp ../archive/%f %p'" >>data/postgresql.conf`);
      await call(replica, "start");
      await call(primary, "start", "promote");
      await run(primary, "createdb shop");
    }, 300_000);
    beforeEach(async () => {
      await synchronous();
    });
    afterAll(() => nodes.end());

    it("keeps serving when ssl is turned on, and names a missing certificate", async () => {
      await configure("ssl = on");
      await afterChecks(() => primary.attribute("start-error")).toContain("server.crt cannot be read");
      await change("CREATE TABLE served ()");
      await onBoth(`openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN=sql \\
      -keyout data/server.key -out data/server.crt 2>/dev/null`);
      await configure("ssl = on");
      await afterChecks(() => primary.attribute("start-error")).toBe("");
      await synchronous();
    });

    it("shuts down cleanly although a subscriber never confirms its position", async () => {
      await run(
        primary,
        `pg_recvlogical -d shop -S cdc --create-slot
      pg_recvlogical -d shop -S cdc --start --no-loop -f changes >/dev/null 2>&1 & echo $! >subscriber`,
      );
      await change("CREATE TABLE captured AS SELECT 1");
      await afterChecks(() => primary.admin("cat changes")).toContain("captured");
      await run(primary, "kill -STOP $(cat subscriber)");
      await change("INSERT INTO captured VALUES (2)");
      await switchOver();
      expect(await replica.admin("pg_controldata data")).toMatch(/cluster state: +shut down\n/);
      await run(replica, "kill -KILL $(cat subscriber); rm -r data/pg_replslot/cdc");
      await synchronous();
    });

    it("checks and promotes a replica although transactions are serializable, which it cannot run", async () => {
      await configure("default_transaction_isolation = serializable");
      await expect.poll(() => sql(replica, "SELECT 1")).toContain("cannot use serializable mode");
      expect(await replica.call("monitor")).toEqual({ code: 0, output: "" });
      await switchOver();
      await synchronous();
      await configure("default_transaction_isolation = 'read committed'");
    });

    it("switches over although the superuser's sessions begin in another role", async () => {
      await change("CREATE ROLE shop_owner; ALTER ROLE postgres SET role = shop_owner");
      await switchOver();
      await synchronous();
      await change("SET ROLE NONE; ALTER ROLE postgres RESET role");
    });

    it("rewinds despite a short statement_timeout and a read-only file", async () => {
      await configure("statement_timeout = 1");
      await onBoth("echo key >data/old.key; chmod 400 data/old.key");
      await diverge();
      const before = await copies();
      await synchronous();
      expect(await sql(replica, "TABLE unacknowledged")).toContain("does not exist");
      expect(await copies()).toBe(before);
      await configure("statement_timeout = 0");
    });

    describe("while clients have every connection", () => {
      it("rejoins after a switchover", async () => {
        await switchOver();
        await withoutFreeConnections(synchronous);
      });

      it("reports a full replica at its first check, because a takeover would serve nobody", async () => {
        await run(
          replica,
          `printf '%s\\n' '\\sleep 600 s' >idle.sql; clients=$(psql -XAt shop -c 'SHOW max_connections')
        pgbench -n -P 1 -T 600 -c $clients -f idle.sql shop >progress 2>&1 & echo $! >clients`,
        );
        await expect.poll(() => replica.admin("cat progress"), { timeout: 60_000 }).toContain("progress:");
        await call(replica, "monitor");
        const risk = replica.attribute("risk");
        await run(replica, "kill $(cat clients)");
        expect(risk).toContain("too many clients");
        await afterChecks(() => replica.attribute("risk")).toBe("");
      });

      it("waits for a connection to rewind, and says so", async () => {
        await diverge();
        const before = await copies();
        await withoutFreeConnections(async () => {
          await afterChecks(replicaState).toContain("has a free connection");
        });
        await synchronous();
        expect(await copies()).toBe(before);
      });

      it("copies instead in strict mode, where their commits wait for the replica", async () => {
        await diverge();
        const before = await copies();
        replica.configure("strict", "yes");
        await withoutFreeConnections(synchronous);
        replica.configure("strict", "no");
        expect(await copies()).toBe(before + 1);
      });
    });

    it("ignores the timeline that a restored copy has archived", async () => {
      const [timeline = 0, position] = (
        await sql(primary, "CHECKPOINT; SELECT timeline_id, redo_lsn FROM pg_control_checkpoint()")
      ).split("|");
      const file = `archive/$(printf %08X ${Number(timeline) + 1}).history`;
      // The first start after it was synchronous does not read the archive.
      await stopReplica();
      await call(replica, "start", "stop");
      await run(replica, `mkdir archive; printf '${timeline}\\t${position}\\ttest\\n' >${file}`);
      await call(replica, "start");
      await synchronous();
      await run(replica, "rm -r archive");
    });

    it("keeps serving without the database postgres, and copies again once it is back", async () => {
      await change("DROP DATABASE postgres WITH (FORCE)");
      await afterChecks(() => primary.attribute("fix-risk")).toContain("createdb -p 5432 postgres");
      await change("CREATE TABLE still_served ()");
      await run(primary, "createdb -p 5432 postgres");
      await afterChecks(() => primary.attribute("risk") + replica.attribute("risk")).toBe("");
      await recopy();
    });

    it("copies a primary whose logins are slow", async () => {
      const before = await copies();
      await run(primary, "echo 'pre_auth_delay = 4' >>data/postgresql.conf; pg_ctl -s -D data reload");
      replica.request("recopy");
      await afterChecks(async () => replica.attribute("needs") || (await copies())).toBe(before + 1);
      for (const node of [primary, replica])
        await run(node, "sed -i /^pre_auth_delay/d data/postgresql.conf");
      await run(primary, "pg_ctl -s -D data reload");
      await call(replica, "stop", "start");
      await synchronous();
    });

    it("keeps a working replica if an unreadable file would fail its copy", async () => {
      await run(primary, "install -m 0 data/postgresql.conf data/postgresql.bak");
      replica.request("recopy");
      await afterChecks(replicaState).toMatch(/^synchronous .*postgresql.bak.*Permission denied/);
      await run(primary, "rm -f data/postgresql.bak");
      await recopy();
    });

    it("stops a restore at the target immediate, and moves the replica to the new timeline", async () => {
      await run(primary, "pg_basebackup -D backup --checkpoint=fast --no-sync");
      await change("CREATE TABLE mistake ()");
      await call(primary, "demote", "stop");
      await run(
        primary,
        `mv data/pg_wal archive; rm -r data; mv backup data; touch data/recovery.signal
      echo "recovery_target = 'immediate'" >>data/postgresql.auto.conf`,
      );
      await call(replica, "stop", "start");
      primary.request("promote");
      await call(primary, "start", "promote");
      await synchronous();
      for (const node of [primary, replica])
        expect(await sql(node, "TABLE mistake")).toContain("does not exist");
      await run(primary, "rm -r archive");
    });

    it("copies a node whose rewind gets no response", async ({ skip }) => {
      skip(
        Number(await primary.admin("cat data/PG_VERSION")) < 15,
        "This pg_rewind does not open empty files",
      );
      // The session that opens this file for pg_rewind hangs.
      await run(replica, "mkfifo data/pipe");
      await diverge();
      const before = await copies();
      await afterChecks(copies, { OCF_RESKEY_CRM_meta_timeout: "6000" }).toBe(before + 1);
      await run(primary, ": <>data/pipe; rm data/pipe");
      await synchronous();
    });

    it("copies a tablespace that is inside the data directory", async () => {
      await onBoth("mkdir data/inner");
      await change(
        "SET client_min_messages = error; CREATE TABLESPACE inside LOCATION '$PWD/data/inner'; CREATE TABLE a TABLESPACE inside AS SELECT 1",
      );
      await stopReplica();
      await run(replica, "rm -r data");
      await call(replica, "start");
      await synchronous();
      expect(await sql(replica, "TABLE a")).toBe("1");
    });

    it("copies a tablespace again, and keeps its previous files", async () => {
      await onBoth("mkdir 'a b=c'");
      await change(
        "CREATE TABLESPACE outside LOCATION '$PWD/a b=c'; CREATE TABLE b TABLESPACE outside AS SELECT 2",
      );
      await afterChecks(() => sql(replica, "TABLE b")).toBe("2");
      // An interrupted copy leaves this behind.
      await run(replica, "cd 'a b=c'; mkdir -p bulkhead-copy-$(ls)/partial");
      await recopy();
      expect(await sql(replica, "TABLE b")).toBe("2");
      const file = await sql(replica, "SELECT pg_relation_filepath('b')");
      expect(await replica.admin(`readlink -e data/${file} data.old-*/${file}`)).toMatch(
        /a b=c\/PG_.*\n.*a b=c\.old-/,
      );
    });
  },
);
