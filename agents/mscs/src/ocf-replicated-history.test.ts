/** Histories in which a node's WAL is not what its standing says. Each test starts and ends with a synchronous pair. */
import { afterAll, beforeAll, beforeEach, describe, expect, it } from "vitest";
import {
  canRunNodes,
  type ReplicatedNode,
  type ReplicatedNodes,
  replicatedNodes,
} from "./testing/replicated-nodes.ts";
import { call, run, sql, takeSnapshot } from "./testing/replicated-steps.ts";

let nodes: ReplicatedNodes;
let primary: ReplicatedNode;
let replica: ReplicatedNode;
let acknowledged = 0;

const change = async (statements: string) => expect(await sql(primary, statements)).toBe("");
const copies = async () => Number(await replica.admin("ls | grep -c ^data.old"));
const swapRoles = () => ([primary, replica] = [replica, primary]);

const afterChecks = (read: () => unknown) =>
  expect.poll(
    async () => {
      await Promise.all([primary.call("monitor"), replica.call("monitor")]);
      return read();
    },
    { timeout: 120_000, interval: 200 },
  );
const synchronous = () =>
  afterChecks(() => `${primary.attribute("replication")} ${replica.attribute("replication")}`).toBe(
    "catching-up synchronous",
  );

async function commit() {
  await change("INSERT INTO ledger VALUES (1)");
  acknowledged += 1;
}

async function expectEveryCommit() {
  await synchronous();
  for (const node of [primary, replica])
    await expect
      .poll(() => sql(node, "SELECT count(*) FROM ledger"), { timeout: 30_000 })
      .toBe(`${acknowledged}`);
}

/** The stop waits for the primary to continue alone. */
async function stopReplica() {
  const record = () => primary.call("monitor").then(() => primary.attribute("record"));
  await Promise.all([call(replica, "stop"), expect.poll(record, { timeout: 120_000 }).toMatch(/^sole /)]);
}

async function switchOver() {
  await call(primary, "demote");
  await call(replica, "promote");
  swapRoles();
  await synchronous();
}

async function cutPower(restored?: ReplicatedNode) {
  await Promise.all([primary.losePower(), replica.losePower()]);
  if (restored) await run(restored, "rm -r data; mv snapshot data");
  await call(primary, "start");
  await call(replica, "start");
}

async function expectRefusal(node: ReplicatedNode) {
  const { code, output } = await node.call("promote");
  expect(output).toContain("has older data than");
  expect(code).toBe(1);
}

async function expectTakeover() {
  await expectRefusal(primary);
  await afterChecks(() => [primary.score(), replica.score()]).toEqual(["", "1000"]);
  await call(replica, "promote");
  swapRoles();
  await expectEveryCommit();
}

describe.skipIf(!canRunNodes)("replicated PostgreSQL after a bad history", { timeout: 300_000 }, () => {
  beforeAll(async () => {
    nodes = await replicatedNodes();
    ({ first: primary, second: replica } = nodes);
    await primary.admin("initdb --no-sync data; echo 'fsync = off' >>data/postgresql.conf");
    await call(replica, "start");
    await call(primary, "start", "promote");
    await change("CREATE TABLE ledger (n int)");
  }, 300_000);
  beforeEach(async () => {
    await synchronous();
  });
  afterAll(() => nodes.end());

  it("lets the replica take over from a primary whose snapshot lacks one commit", async () => {
    await takeSnapshot(primary);
    await commit();
    await cutPower(primary);
    await expectTakeover();
    expect(await copies()).toBe(0);
  });

  it("rewinds a primary that was cut off long after its last checkpoint", async () => {
    await change("CHECKPOINT");
    // More than wal_keep_size.
    await sql(primary, "SELECT pg_logical_emit_message(false, '', ''), pg_switch_wal();".repeat(12));
    await commit();
    await nodes.split(true);
    await change("SET synchronous_commit = local; INSERT INTO ledger VALUES (0)");
    await call(primary, "demote");
    await call(replica, "promote");
    swapRoles();
    await nodes.split(false);
    await expectEveryCommit();
    expect(await copies()).toBe(0);
    for (const node of [primary, replica]) expect(await sql(node, "SHOW wal_keep_size")).toBe("128MB");
  });

  it("doesn't copy a replica that still has its own WAL to replay", { tags: "long" }, async () => {
    await sql(replica, "SELECT pg_wal_replay_pause()");
    await sql(primary, "SELECT pg_logical_emit_message(false, '', ''), pg_switch_wal();".repeat(12));
    await commit();
    await change("CHECKPOINT");
    const oldest = "SELECT min(name) FROM pg_ls_waldir() WHERE name ~ '^[0-9A-F]{24}$'";
    expect((await sql(primary, oldest)) > (await sql(replica, oldest))).toBe(true);
    await sql(primary, "SELECT pg_terminate_backend(pid) FROM pg_stat_replication");
    await afterChecks(async () => (await copies()) || replica.attribute("needs")).toMatch(/receives no WAL/);
    await sql(replica, "SELECT pg_wal_replay_resume()");
    await expectEveryCommit();
    expect(await copies()).toBe(0);
  });

  it("promotes the primary again after a power cut that has set nothing back", { tags: "long" }, async () => {
    await commit();
    await cutPower();
    await afterChecks(() => [primary.score(), replica.score()]).toEqual(["1000", ""]);
    await call(primary, "promote");
    await expectEveryCommit();
  });

  it("finds a snapshot from a time without a replica, two timelines ago", { tags: "long" }, async () => {
    await stopReplica();
    await takeSnapshot(primary);
    await call(replica, "start");
    await synchronous();
    await switchOver();
    await switchOver();
    await commit();
    await cutPower(primary);
    await expectTakeover();
  });

  it("finds a snapshot while the replica is stopped for maintenance", { tags: "long" }, async () => {
    await takeSnapshot(primary);
    await commit();
    await stopReplica();
    await primary.losePower();
    await run(primary, "rm -r data; mv snapshot data");
    await call(primary, "start");
    await expectRefusal(primary);
    await call(replica, "start");
    await expectTakeover();
  });

  it("finds a snapshot while the replica has kept running", { tags: "long" }, async () => {
    await takeSnapshot(primary);
    await commit();
    await primary.losePower();
    await run(primary, "rm -r data; mv snapshot data");
    await call(primary, "start");
    await Promise.all([
      expectRefusal(primary),
      afterChecks(() => replica.attribute("record")).toMatch(/ \d+:\d+ /),
    ]);
    await expectTakeover();
  });

  it("waits if the other node has been the primary since, and advises only that one", {
    tags: "long",
  }, async () => {
    await stopReplica();
    await takeSnapshot(primary);
    await call(replica, "start");
    await synchronous();
    await switchOver();
    await commit();
    await cutPower(replica);
    await expectRefusal(replica);
    await afterChecks(() => primary.attribute("needs")).toMatch(/has older data than .* promote/);
    expect([primary.attribute("advice"), replica.attribute("advice")]).toEqual(["promote", "none"]);
    primary.request("promote");
    await call(primary, "monitor", "promote");
    await expectEveryCommit();
  });
});
