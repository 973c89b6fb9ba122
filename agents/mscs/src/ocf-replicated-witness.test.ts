/** Replicated PostgreSQL with a real witness and no fencing. Each test continues from the one before. */
import { existsSync, rmSync } from "node:fs";
import { basename } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import {
  canRunNodes,
  type ReplicatedNode,
  type ReplicatedNodes,
  replicatedNodes,
  sh,
} from "./testing/replicated-nodes.ts";
import { type TermWitness, termWitness } from "./testing/term-witness.ts";

const [address, address6] = ["10.0.0.50", "fd00::50"];
const promoted = 8;

describe.skipIf(!canRunNodes)("replicated PostgreSQL with the witness's term", { timeout: 300_000 }, () => {
  let nodes: ReplicatedNodes;
  let first: ReplicatedNode;
  let second: ReplicatedNode;
  let witness: TermWitness;
  const sql = (node: ReplicatedNode, statement: string) => node.admin(`psql -XqAtc '${statement}'`);
  const on = (number: number, script: string) =>
    sh(`ip netns exec ${basename(nodes.home)}-${number} sh -ec "$SCRIPT"`, { SCRIPT: script });
  async function call(node: ReplicatedNode, action: string) {
    const { code, output } = await node.call(action);
    expect(code, `${action}: ${output}`).toBe(0);
  }
  const eventually = <Value>(read: () => Value) => expect.poll(read, { timeout: 120_000, interval: 500 });
  const afterChecks = (read: () => string) =>
    eventually(async () => {
      await Promise.all([first.call("monitor"), second.call("monitor")]);
      return read();
    });
  const witnessStates = () => `${first.attribute("witness")} ${second.attribute("witness")}`;
  const isProtected = () => afterChecks(witnessStates).toBe("ready ready");
  const recordField = (node: ReplicatedNode, index: number) => node.attribute("record").split(" ")[index];
  const sessionOf = (node: ReplicatedNode) => recordField(node, 2);
  const termOf = (node: ReplicatedNode) => recordField(node, 12);
  const asksForVote = () =>
    [1, 2].filter((number) => existsSync(`${nodes.home}/${number}/run/bulkhead-sql.db.d/vote`));
  /** The families in which a client finds the address's machine. */
  const answeredFamilies = async () =>
    (
      await on(
        3,
        `ip neigh flush all; for to in ${address} ${address6}; do bash --norc -c "echo >/dev/udp/$to/9"; done; sleep 0.3
        ip neigh show to ${address} | grep -c lladdr || :; ip neigh show to ${address6} | grep -c lladdr || :`,
      )
    ).output.replace("\n", " ");

  beforeAll(async () => {
    nodes = await replicatedNodes();
    ({ first, second } = nodes);
    witness = await termWitness(nodes.home);
    await Promise.all([witness.start(), first.admin("initdb --no-sync data")]);
    await on(3, "ip addr add fd00::3/64 dev eth0 nodad");
    await on(
      1,
      `ip addr add ${address}/24 dev eth0; ip addr add ${address6}/64 dev eth0 nodad
      mkdir ${nodes.home}/1/run; echo eth0 >${nodes.home}/1/run/bulkhead-address-${address}`,
    );
    await call(second, "start");
    await call(first, "start");
    await call(first, "promote");
    expect(await sql(first, "CREATE TABLE ledger (n int)")).toBe("");
  }, 300_000);
  afterAll(() => nodes.end());

  it("begins to use the witness without a new session", async () => {
    await afterChecks(() => second.attribute("replication")).toBe("synchronous");
    const session = sessionOf(second);
    for (const node of [first, second]) {
      node.configure("CRM_meta_bulkhead_arbiter", "witness");
      node.configure("CRM_meta_bulkhead_leased", `${address} ${address6}`);
    }
    await isProtected();
    expect(sessionOf(second)).toBe(session);
    await eventually(async () => (await on(1, "nft list tables")).output).toContain("mscs_lease_sql.db");
    expect(await answeredFamilies()).toBe("1 1");
    expect(asksForVote()).toEqual([1]);
  });

  it("adapts the running lease to a new token timeout", async () => {
    const lease = async () => (await on(1, "nft list set inet mscs_lease_sql.db live")).output;
    for (const seconds of [10, 3, 5]) {
      await sh(`echo 'token: ${seconds}000' >>${nodes.home}/corosync/corosync.conf`);
      await eventually(lease).toContain(`ipv4 timeout ${seconds}s`);
    }
  });

  it("stays protected if the witness pauses for less than the token timeout", async () => {
    // This makes the next poll due.
    rmSync(`${nodes.home}/2/run/bulkhead-sql.db.d/since-poll`, { force: true });
    await Promise.all([witness.delay(2500), call(second, "monitor")]);
    await call(second, "monitor");
    expect(second.attribute("witness")).toBe("ready");
  });

  it("lets only the pair claim its term", async () => {
    const term = termOf(first);
    for (const keys of ["other", "stranger", "none"] as const)
      expect(await witness.ask(keys, `claim sql.db ${term} db-1`), keys).toBe("");
    expect(await witness.ask("data", "nonsense")).toBe("");
    expect(await witness.ask("data", `read sql.db ${term} db-1`)).toBe(`open ${term}`);
  });

  it("keeps serving without the witness, and agrees on a new term when that has lost its record", async () => {
    const [session, term] = [sessionOf(second), termOf(first)];
    await witness.kill();
    await afterChecks(witnessStates).toBe("silent silent");
    expect(await sql(first, "INSERT INTO ledger VALUES (1)")).toBe("");
    expect(await answeredFamilies()).toBe("1 1");
    witness.loseRecord();
    await witness.start();
    expect(await witness.ask("data", `claim sql.db ${term} db-2`)).toMatch(/^closed /);
    await isProtected();
    expect(termOf(first)).not.toBe(term);
    expect(sessionOf(second)).toBe(session);
  });

  it("keeps answering without its replica if the witness is slow", async () => {
    await witness.setSlow(true);
    await nodes.split(true);
    await sql(first, "SELECT pg_terminate_backend(pid) FROM pg_stat_replication");
    // Together, these take longer than the lease.
    for (let round = 0; round < 22; round++) expect(await answeredFamilies()).toBe("1 1");
    await witness.setSlow(false);
    await nodes.split(false);
    await eventually(() => sql(first, "SELECT sync_state FROM pg_stat_replication")).toBe("sync");
    await isProtected();
  });

  it("promotes a demoted primary again if its replica is lost before it takes over", async () => {
    await nodes.split(true);
    await call(first, "demote");
    await call(first, "promote");
    expect(await sql(first, "INSERT INTO ledger VALUES (0)")).toBe("");
    // The replica was only cut off, and still has its grant.
    expect((await second.call("promote")).output).toContain("It may lack acknowledged commits");
    await nodes.split(false);
    await afterChecks(() => recordField(first, 0)!).toBe("shared");
    await isProtected();
  });

  it("switches over with the witness, and back without it", async () => {
    await call(first, "demote");
    await call(second, "promote");
    await afterChecks(() => recordField(first, 0)!).toBe("replica");
    await isProtected();
    await witness.kill();
    await afterChecks(witnessStates).toBe("silent silent");
    await call(second, "demote");
    await call(first, "promote");
    await witness.start();
    await afterChecks(() => recordField(second, 0)!).toBe("replica");
    await isProtected();
  });

  it("promotes the replica beside a primary that is cut off, which falls silent and acknowledges nothing", async () => {
    await nodes.split(true);
    const unacknowledged = sql(first, "INSERT INTO ledger VALUES (-1) RETURNING $$acknowledged$$");
    await call(second, "promote");
    expect(await sql(second, "INSERT INTO ledger VALUES (2)")).toBe("");
    await eventually(answeredFamilies).toBe("0 0");
    await eventually(async () => [(await first.call("monitor")).code, first.score()]).toEqual([promoted, ""]);
    await call(first, "demote");
    expect(asksForVote()).toEqual([2]);
    expect(await unacknowledged).not.toMatch(/^acknowledged/m);
    await nodes.split(false);
    await isProtected();
    for (const node of [first, second]) expect(await sql(node, "SELECT sum(n) FROM ledger")).toBe("3");
  });

  it("does not promote a replica that still has its grant, after the primary has committed alone and died", async () => {
    await nodes.split(true);
    // The replica is paused, so only the primary is checked.
    await eventually(() => second.call("monitor").then(() => recordField(second, 0))).toBe("sole");
    expect(await sql(second, "INSERT INTO ledger VALUES (4)")).toBe("");
    await second.admin("pg_ctl -D data -m immediate stop");
    await witness.kill();
    await witness.start();
    const { code, output } = await first.call("promote");
    expect(output).toContain(
      "db-1 was not promoted. It may lack acknowledged commits. db-2 may have commits",
    );
    expect(code).toBe(1);
    expect(await sql(first, "SELECT pg_is_in_recovery()")).toBe("t");
  });

  it("promotes that replica when an admin forces it", async () => {
    await eventually(() => first.call("monitor").then(() => first.attribute("needs"))).toContain(
      "mscs promote",
    );
    first.request("promote");
    await call(first, "monitor");
    await call(first, "promote");
    expect(await sql(first, "INSERT INTO ledger VALUES (8)")).toBe("");
  });
});
