/** Crashes, refused logins, a full /run and power cuts, with a real witness. Each test starts with a protected pair. */
import { readFileSync } from "node:fs";
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished } from "vitest";
import {
  canRunNodes,
  type ReplicatedNode,
  type ReplicatedNodes,
  replicatedNodes,
  sh,
} from "./testing/replicated-nodes.ts";
import { call, run, sql, takeSnapshot } from "./testing/replicated-steps.ts";
import { type TermWitness, termWitness } from "./testing/term-witness.ts";

const [promoted, failedPromoted] = [8, 9];
let nodes: ReplicatedNodes;
let primary: ReplicatedNode;
let replica: ReplicatedNode;
let witness: TermWitness;
let acknowledged = 0;

const swapRoles = () => ([primary, replica] = [replica, primary]);
const recordField = (node: ReplicatedNode, index: number) => node.attribute("record").split(" ")[index];
const directoryOf = (node: ReplicatedNode) => `${nodes.home}/${node === nodes.first ? 1 : 2}`;
const copies = async (node: ReplicatedNode) => Number(await node.admin("ls | grep -c ^data.old"));
const eventually = (read: () => unknown) => expect.poll(read, { timeout: 120_000, interval: 200 });
const afterChecks = (read: () => unknown, checked = [primary, replica]) =>
  eventually(() => Promise.all(checked.map((node) => node.call("monitor"))).then(read));
const isProtected = () =>
  afterChecks(() =>
    [primary, replica].map((node) => `${recordField(node, 0)} ${recordField(node, 14)}`),
  ).toEqual(["shared yes", "replica yes"]);

async function commit() {
  expect(await sql(primary, "INSERT INTO ledger VALUES (1)")).toBe("");
  acknowledged += 1;
}

async function commitAndReport(checked = [primary, replica]) {
  await commit();
  const position = Number(await sql(primary, "SELECT pg_current_wal_flush_lsn() - '0/0'"));
  const known = async () => Number((await witness.ask("data", "read sql.db - db-1 wal=-")).split(" ")[2]);
  await afterChecks(known, checked).toBeGreaterThanOrEqual(position);
}

const expectEveryCommit = async () =>
  expect(await sql(primary, "SELECT count(*) FROM ledger")).toBe(`${acknowledged}`);

async function cutPower(restored?: ReplicatedNode) {
  await Promise.all([primary.losePower(), replica.losePower(), witness.kill()]);
  if (restored) await run(restored, "rm -r data; mv snapshot data");
  await witness.start();
}

async function boot(node: ReplicatedNode) {
  expect((await node.call("monitor", { OCF_RESKEY_CRM_meta_interval: "0" })).code).toBe(7);
  await call(node, "start");
}

async function takeOver(node: ReplicatedNode, checked = [node]) {
  await afterChecks(() => node.score(), checked).not.toBe("");
  await call(node, "promote");
  if (node === replica) swapRoles();
}

async function expectRefusal(node: ReplicatedNode, words: string) {
  const { code, output } = await node.call("promote");
  expect(output).toContain(words);
  expect([code, node.score()]).toEqual([1, ""]);
}

async function stopReplica() {
  await Promise.all([
    call(replica, "stop"),
    afterChecks(() => recordField(primary, 0), [primary]).toBe("sole"),
  ]);
}

describe.skipIf(!canRunNodes)("the recovery of replicated PostgreSQL", { timeout: 300_000 }, () => {
  beforeAll(async () => {
    nodes = await replicatedNodes();
    ({ first: primary, second: replica } = nodes);
    witness = await termWitness(nodes.home);
    for (const node of [primary, replica]) node.configure("CRM_meta_bulkhead_arbiter", "witness");
    await Promise.all([witness.start(), primary.admin("initdb --no-sync data")]);
    await call(replica, "start");
    await call(primary, "start", "promote");
    expect(await sql(primary, "CREATE TABLE ledger (n int)")).toBe("");
  }, 300_000);
  afterAll(() => nodes.end());
  beforeEach(async () => {
    await isProtected();
  }, 300_000);

  it("restarts in place after a backend is killed, with the same timeline and replica", async () => {
    const setUp = () =>
      sql(
        primary,
        "SELECT timeline_id, current_setting('synchronous_standby_names') FROM pg_control_checkpoint()",
      );
    const before = await setUp();
    await sql(primary, "SELECT pg_backend_pid() AS pid \\gset\n\\setenv PID :pid\n\\! kill -KILL $PID");
    await eventually(() => primary.admin("ls data | grep -c postmaster.pid")).toBe("0");
    expect((await primary.call("monitor", { OCF_RESKEY_CRM_meta_on_fail: "block" })).code).toBe(
      failedPromoted,
    );
    expect((await primary.call("monitor")).code).toBe(promoted);
    await eventually(setUp).toBe(before);
    await commit();
    await afterChecks(() => primary.attribute("note")).toContain("one of its processes crashed");
    await run(primary, "test -e data/standby.signal");
  });

  it("hands over if logins fail inside the server", async () => {
    await run(primary, "mv data/global/pg_filenode.map map");
    await eventually(() => primary.call("monitor")).toMatchObject({
      code: failedPromoted,
      output: expect.stringContaining("PostgreSQL refuses new connections"),
    });
    expect(primary.score()).toBe("");
    await call(primary, "demote");
    await run(primary, "mv map data/global/pg_filenode.map");
    await takeOver(replica);
    await expectEveryCommit();
  });

  it("keeps a server that refuses only its check, but proves nothing", { tags: "long" }, async () => {
    const proof = () => readFileSync(`${directoryOf(primary)}/run/bulkhead-sql.db.d/proof`, "utf8");
    const edit = (command: string) =>
      run(primary, `sed -i '${command}' data/pg_hba.conf; pg_ctl -s -D data reload`);
    await edit("1i local all postgres reject");
    await afterChecks(() => primary.attribute("risk")).toContain("cannot be checked");
    const before = proof();
    for (const end = Date.now() + 7_000; Date.now() < end;)
      expect((await primary.call("monitor")).code).toBe(promoted);
    expect(proof()).toBe(before);
    await edit("1d");
    await afterChecks(proof).not.toBe(before);
  });

  it("names a full state directory, and forgets nothing in it", { tags: "long" }, async () => {
    const path = `${directoryOf(replica)}/run`;
    const fill = `cp -a ${path} ${path}.copy; mount -t tmpfs -o size=1m small ${path}; cp -a ${path}.copy/. ${path}; ! cat /dev/zero >${path}/log`;
    onTestFinished(() => sh(`umount -l ${path}`).then(() => undefined));
    const record = replica.attribute("record");
    expect((await sh(fill)).code).toBe(0);
    await afterChecks(() => replica.attribute("risk")).toContain("is full, so a takeover can fail");
    expect([replica.attribute("record"), replica.attribute("needs")]).toEqual([record, ""]);
    await sh(`rm ${path}/log`);
    await afterChecks(() => replica.attribute("risk")).toBe("");
  });

  it("names a replica whose replay advances, but would outlast a promotion", { tags: "long" }, async () => {
    const startup = await sql(replica, "SELECT pid FROM pg_stat_activity WHERE backend_type = 'startup'");
    onTestFinished(() => run(replica, `kill -CONT ${startup}`));
    // A start tells the agent its timeout.
    expect((await replica.call("start", { OCF_RESKEY_CRM_meta_timeout: "10000" })).code).toBe(0);
    await run(replica, `kill -STOP ${startup}`);
    expect(
      await sql(primary, "CREATE TABLE bulk AS SELECT generate_series(1, 3000000); DROP TABLE bulk"),
    ).toBe("");
    const afterSomeReplay = async () => {
      await run(replica, `sleep 0.7; kill -CONT ${startup}; sleep 0.002; kill -STOP ${startup}`);
      return replica.attribute("risk");
    };
    await afterChecks(afterSomeReplay).toContain("would need longer to replay its WAL");
    await run(replica, `kill -CONT ${startup}`);
    await afterChecks(() => replica.attribute("risk")).toBe("");
  });

  it.each(["primary", "replica"])(
    "continues if only the %s and the witness return after a power cut",
    async (role) => {
      await commitAndReport();
      await cutPower();
      const node = role === "primary" ? primary : replica;
      await boot(node);
      await takeOver(node);
      await commit();
      await expectEveryCommit();
      // The other node has the same term on its disk.
      await nodes.split(true);
      await boot(replica);
      await expectRefusal(replica, "may lack acknowledged commits");
      await nodes.split(false);
    },
  );

  it("does not start a restored replica alone, and leaves the term to the intact node", async () => {
    await takeSnapshot(replica);
    await commitAndReport();
    await cutPower(replica);
    await boot(replica);
    await expectRefusal(replica, "lacks commits that the witness knows of");
    await replica.losePower();
    await boot(primary);
    await takeOver(primary);
    await expectEveryCommit();
    await boot(replica);
  });

  it("does not start a snapshot from a time without a replica", { tags: "long" }, async () => {
    await stopReplica();
    await takeSnapshot(primary);
    await call(replica, "start");
    await isProtected();
    await commitAndReport();
    await cutPower(primary);
    await boot(primary);
    await expectRefusal(primary, "lacks commits that the witness knows of");
    await boot(replica);
    await takeOver(replica, [primary, replica]);
    await expectEveryCommit();
  });

  it("does not start a replica that has let its primary continue without the witness", {
    tags: "long",
  }, async () => {
    await commitAndReport();
    await witness.kill();
    await stopReplica();
    await commit();
    await cutPower();
    await boot(replica);
    await expectRefusal(replica, "may lack acknowledged commits");
    await boot(primary);
    await takeOver(primary);
    await expectEveryCommit();
  });

  it("lets a replica give up a term that it cannot erase", { tags: "long" }, async () => {
    const [file, term] = [`${directoryOf(replica)}/bulkhead-sql.db.term`, recordField(replica, 12)];
    expect((await sh(`rm ${file}; mkdir ${file}`)).code).toBe(0);
    await stopReplica();
    for (const node of ["db-1", "db-2"])
      expect(await witness.ask("data", `read sql.db ${term} ${node}`)).toMatch(/^closed /);
    await sh(`rmdir ${file}`);
    await call(replica, "start");
  });

  it("keeps the commits that neither a restored replica nor the witness knew of", {
    tags: "long",
  }, async () => {
    await commitAndReport();
    await witness.kill();
    await takeSnapshot(replica);
    await commit();
    const before = await copies(primary);
    await cutPower(replica);
    await boot(replica);
    await takeOver(replica);
    await boot(replica);
    await isProtected();
    expect(await copies(replica)).toBe(before + 1);
    const read = `kept=$(ls -d data.old* | tail -n 1); rm $kept/standby.signal; echo 'SELECT count(*) FROM ledger' | postgres --single -D $kept`;
    expect(await replica.admin(read)).toContain(`count = "${acknowledged}"`);
  });
});
