/** The checks of an idle replicated pair, with real servers, the real witness and the agent's watcher. Every test begins at rest. */
import type { ChildProcess } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { basename } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { canRunNodes, type ReplicatedNodes, replicatedNodes, sh } from "./testing/replicated-nodes.ts";
import { type TermWitness, termWitness } from "./testing/term-witness.ts";

const address = "10.0.0.50";
const sides = ["first", "second"] as const;
type Side = (typeof sides)[number];

describe.skipIf(!canRunNodes)("replicated PostgreSQL at rest", { timeout: 120_000 }, () => {
  let nodes: ReplicatedNodes;
  let witness: TermWitness;
  const watchers = new Map<Side, ChildProcess>();
  const results: Record<Side, { code: number; isFull: boolean }[]> = { first: [], second: [] };
  let checking: Promise<void>[] = [];
  let isChecking = true;

  const sql = (side: Side, statement: string, database = "postgres") =>
    nodes[side].admin(`psql -XqAt -d ${database} <<'END'\n${statement}\nEND`);
  const onPrimary = (script: string) =>
    sh(`ip netns exec ${basename(nodes.home)}-1 sh -ec "$SCRIPT"`, { SCRIPT: script });
  const signalServer = (side: Side, signal: string) =>
    nodes[side].admin(`kill -${signal} $(head -1 data/postmaster.pid)`);
  /** A rest lasts a minute, so its end cannot be what has found the change. */
  const soon = <Value>(read: () => Value) => expect.poll(read, { timeout: 25_000, interval: 100 });
  const attribute = (side: Side, name: string) => soon(() => nodes[side].attribute(name));

  async function checkLikePacemaker(side: Side) {
    for (let count = 0; count < 3_000; count += 1) {
      const before = nodes[side].queries();
      const { code } = await nodes[side].call("monitor");
      results[side].push({ code, isFull: nodes[side].queries() > before });
      await delay(1_000);
      if (!isChecking) return;
    }
  }

  async function nextCheck() {
    const count = results.first.length;
    await soon(() => results.first.length).toBeGreaterThan(count);
    return results.first[count];
  }

  async function rest() {
    for (const side of sides) results[side].length = 0;
    const last = () => sides.map((side) => results[side].at(-1));
    await expect.poll(last, { timeout: 90_000, interval: 100 }).toEqual([
      { code: 8, isFull: false },
      { code: 0, isFull: false },
    ]);
  }

  beforeAll(async () => {
    nodes = await replicatedNodes();
    witness = await termWitness(nodes.home);
    await Promise.all([witness.start(), nodes.first.admin("initdb --no-sync data")]);
    await onPrimary(`ip addr add ${address}/24 dev eth0
      mkdir ${nodes.home}/1/run; echo eth0 >${nodes.home}/1/run/bulkhead-address-${address}`);
    await sh(`cd ${nodes.home}; install -o postgres -m 600 keys/data.crt 1/data/server.crt
      install -o postgres -m 600 keys/data.key 1/data/server.key; printf '%s\\n' 'ssl = on' \\
      'shared_preload_libraries = pg_stat_statements' 'log_statement = all' >>1/data/postgresql.conf`);
    for (const side of sides) {
      nodes[side].configure("tls_ca_file", `${nodes.home}/keys/ca.crt`);
      nodes[side].configure("tls_name", "data");
      nodes[side].configure("CRM_meta_bulkhead_arbiter", "witness");
      nodes[side].configure("CRM_meta_bulkhead_leased", address);
      watchers.set(side, nodes[side].startWatcher());
    }
    for (const [side, action] of [
      ["second", "start"],
      ["first", "start"],
      ["first", "promote"],
    ] as const)
      expect((await nodes[side].call(action)).code).toBe(0);
    expect(await sql("first", "CREATE TABLE ledger (n int)", "template1")).toBe("");
    checking = sides.map(checkLikePacemaker);
  }, 300_000);
  beforeEach(rest, 100_000);
  afterAll(async () => {
    isChecking = false;
    await Promise.all(checking);
    await nodes.end();
  }, 60_000);

  it("is protected, and keeps resting after a commit", async () => {
    const states = ["replication", "witness"].map((name) => nodes.second.attribute(name));
    expect(states).toEqual(["synchronous", "ready"]);
    await nextCheck();
    // A commit that is on its way during the observation causes a full check.
    await soon(async () => {
      expect(await sql("first", "INSERT INTO ledger VALUES (0)", "template1")).toBe("");
      return nextCheck();
    }).toEqual({ code: 8, isFull: false });
  });

  it("reports a commit to the witness", async () => {
    const position = await sql(
      "first",
      "INSERT INTO ledger VALUES (0); SELECT pg_current_wal_flush_lsn() - '0/0'",
      "template1",
    );
    const known = async () => Number((await witness.ask("data", "read sql.db - db-1 wal=-")).split(" ")[2]);
    await soon(known).toBeGreaterThanOrEqual(Number(position));
  });

  it("offers a rest after every check, so that a watcher that was late keeps its session", async () => {
    watchers.get("first")?.kill("SIGSTOP");
    onTestFinished(() => void watchers.get("first")?.kill("SIGCONT"));
    const isOffered = async () => {
      await nextCheck();
      return readFileSync(`${nodes.home}/1/run/bulkhead-sql.db.d/checked`, "utf8") !== "";
    };
    const inARow = async () => [await isOffered(), await isOffered(), await isOffered(), await isOffered()];
    await soon(inARow).toEqual([true, true, true, true]);
  });

  it("takes a request on both nodes", async () => {
    for (const side of sides) nodes[side].request("check");
    for (const side of sides) await attribute(side, "request").toBe("");
  });

  it("reports a broken settings file, and replay that is paused", { tags: "long" }, async () => {
    await sql("second", "SELECT pg_wal_replay_pause()");
    await attribute("second", "risk").toContain("Replay is paused");
    await sql("second", "SELECT pg_wal_replay_resume()");
    await rest();
    await nodes.first.admin("echo 'work_mme = 1MB' >>data/postgresql.conf");
    await attribute("first", "start-error").toContain("work_mme");
    await nodes.first.admin("sed -i '$d' data/postgresql.conf");
  });

  it("reports a server that accepts no new login, although the watcher is logged in", {
    tags: "long",
  }, async () => {
    await sql("first", "ALTER DATABASE postgres ALLOW_CONNECTIONS false", "template1");
    await attribute("first", "risk").toContain("cannot be checked");
    await sql("first", "ALTER DATABASE postgres ALLOW_CONNECTIONS true", "template1");
    await rest();
    await signalServer("first", "STOP");
    await attribute("first", "outage").toContain("does not respond");
    await signalServer("first", "CONT");
  });

  it("reports a witness that is gone", { tags: "long" }, async () => {
    await witness.kill();
    for (const side of sides) await attribute(side, "witness").toBe("silent");
    await witness.start();
  });

  it("stays out of the statement log and of pg_stat_statements", { tags: "long" }, async () => {
    expect(await sql("first", "CREATE EXTENSION pg_stat_statements", "template1")).toBe("");
    const tracked = await sql("first", "SELECT query FROM pg_stat_statements", "template1");
    const logged = readFileSync(`${nodes.home}/1/postgresql/sql.db.log`, "utf8");
    for (const statements of [tracked, logged]) {
      expect(statements).toContain("CREATE TABLE ledger");
      expect(statements).not.toContain("pg_stat_replication");
    }
  });

  it("rests again after a lock on a catalog has held up its checks", { tags: "long" }, async () => {
    const postmasters = () =>
      Promise.all(sides.map((side) => nodes[side].admin("head -1 data/postmaster.pid")));
    const before = await postmasters();
    expect(await sql("first", "BEGIN; LOCK pg_authid; SELECT FROM pg_sleep(8); COMMIT")).toBe("");
    expect(sides.map((side) => [...new Set(results[side].map(({ code }) => code))])).toEqual([[8], [0]]);
    await rest();
    expect(await postmasters()).toEqual(before);
  });

  it("lets the database postgres be dropped", { tags: "long" }, async () => {
    expect(await sql("first", "DROP DATABASE postgres; CREATE DATABASE postgres", "template1")).toBe("");
  });

  it("logs in again after an admin has terminated the session, and leaves when connections get scarce", {
    tags: "long",
  }, async () => {
    const session = "FROM pg_stat_activity WHERE application_name = 'bulkhead-agent'";
    expect(await sql("first", `SELECT bool_or(pg_terminate_backend(pid)) ${session}`)).toBe("t");
    await soon(() => sql("first", `SELECT count(*) ${session}`)).toBe("1");
    const load = nodes.first.admin("echo '\\sleep 12 s' | pgbench -n -c 85 -t 1 -f - postgres");
    await soon(() => sql("first", `SELECT count(*) ${session}`)).toBe("0");
    expect(await load).toContain("85/85");
  });

  it("does not rest while it times a slow write, to which the next one would add up", async () => {
    // A lease on the file holds up the next write test for longer than a check's interval.
    const slowWrite = `python3 -I - <<'END'
import fcntl, os, signal, time
signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGIO])
fcntl.fcntl(os.open("data/pg_wal/bulkhead.write-test", os.O_RDONLY), fcntl.F_SETLEASE, fcntl.F_RDLCK)
signal.sigtimedwait([signal.SIGIO], 10)
time.sleep(1.5)
END`;
    expect(await nodes.first.admin(slowWrite)).toBe("");
    await rest();
    const timer = readFileSync(`${nodes.home}/1/run/bulkhead-sql.db.symptom-stall`, "utf8");
    expect(timer).toMatch(/^\d+ $/m);
  });

  it("rests although version 0.4 has left a primary's timer on the replica", async () => {
    writeFileSync(`${nodes.home}/2/run/bulkhead-sql.db.d/value-waiter`, "4711\n");
    nodes.second.request("check");
    await attribute("second", "request").toBe("");
    await rest();
  });

  it("keeps renewing the lease if its nft hangs", async () => {
    const renewer = readFileSync(`${nodes.home}/1/run/bulkhead-sql.db.d/renewer`, "utf8").trim();
    const children = () =>
      readFileSync(`/proc/${renewer}/task/${renewer}/children`, "utf8").trim().split(" ");
    const [shell] = children();
    expect(readFileSync(`/proc/${shell}/cmdline`, "utf8")).toBe("nft\0-i\0");
    process.kill(Number(shell), "SIGSTOP");
    for (let count = 0; count < 25; count += 1) {
      expect((await onPrimary("nft list set inet mscs_lease_sql.db live")).output).toContain("ipv4 timeout");
      await delay(200);
    }
    expect(children()).not.toContain(shell);
  });

  it("replaces a renewer that hangs, once the lease has run out", async () => {
    const renewer = () => Number(readFileSync(`${nodes.home}/1/run/bulkhead-sql.db.d/renewer`, "utf8"));
    const lease = async () => (await onPrimary("nft list set inet mscs_lease_sql.db live")).output;
    const hung = renewer();
    process.kill(hung, "SIGSTOP");
    await soon(lease).not.toContain("ipv4 timeout");
    await soon(lease).toContain("ipv4 timeout");
    expect(renewer()).not.toBe(hung);
  });

  it.each([0, "SIGSTOP", "SIGKILL"] as const)(
    "releases the commits for a replica that hangs, after signal %s to the watchers",
    async (signal) => {
      for (const watcher of watchers.values()) watcher.kill(signal);
      const receiver = await sql("second", "SELECT pid FROM pg_stat_wal_receiver");
      process.kill(Number(receiver), "SIGSTOP");
      const commit = sql("first", "INSERT INTO ledger VALUES (1) RETURNING n", "template1");
      await attribute("second", "replication").not.toBe("synchronous");
      expect(await commit).toBe("1");
      process.kill(Number(receiver), "SIGCONT");
      for (const [side, watcher] of watchers)
        if (signal === "SIGKILL") watchers.set(side, nodes[side].startWatcher());
        else watcher.kill("SIGCONT");
    },
  );

  it("fails the very next check of a server that is killed", async () => {
    await signalServer("first", "KILL");
    expect((await nodes.first.call("monitor")).code).toBe(9);
  });
});
