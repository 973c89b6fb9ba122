/** A pair without data checksums gets them, with real servers. The tests build on each other. */
import { existsSync, rmSync, writeFileSync } from "node:fs";
import { randomFrom } from "@bulkhead/testkit/random";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { shellProgram } from "./testing/ocf-agent.ts";
import {
  canRunNodes,
  type ReplicatedNode,
  type ReplicatedNodes,
  replicatedNodes,
  sh,
} from "./testing/replicated-nodes.ts";
import { call, run, sql } from "./testing/replicated-steps.ts";

let nodes: ReplicatedNodes;
let primary: ReplicatedNode;
let replica: ReplicatedNode;
let acknowledged = 0;

const both = <T>(read: (node: ReplicatedNode) => T) => Promise.all([read(primary), read(replica)]);
const afterChecks = (read: () => unknown) =>
  expect.poll(() => both((node) => node.call("monitor")).then(read), { timeout: 120_000, interval: 200 });
const synchronous = () =>
  afterChecks(
    async () =>
      (await sql(primary, "SELECT sync_state FROM pg_stat_replication")) === "sync" &&
      replica.attribute("replication"),
  ).toBe("synchronous");
const checksums = () => both((node) => sql(node, "SHOW data_checksums"));
const copies = async () =>
  (await both((node) => node.admin("ls -d data.old-* 2>/dev/null | wc -l"))).join(" ");
const stateFile = (node: ReplicatedNode, name: string) => node.admin(`cat run/bulkhead-sql.db.d/${name}`);

/** It would time out if it had to wait for a check. */
async function commit(): Promise<void> {
  await run(primary, `timeout 20 psql -Xqc "UPDATE ledger SET n = n + 1 WHERE id % 100 = 0"`);
  acknowledged += 1;
}

/** The sum reads every page, which verifies its checksum. */
async function expectEveryCommit(): Promise<void> {
  await synchronous();
  const sums = () => both((node) => sql(node, "SELECT sum(n) / 500 FROM ledger"));
  await afterChecks(sums).toEqual([`${acknowledged}`, `${acknowledged}`]);
}

/** Resolves once pg_checksums has rewritten only a part of the pages. The job then hangs. */
async function beginAndHold(): Promise<void> {
  writeFileSync(`${nodes.home}/hold`, "");
  replica.request("checksums");
  await afterChecks(() => replica.admin("rm held && echo held")).toBe("held");
  rmSync(`${nodes.home}/hold`);
}

async function enable(): Promise<void> {
  const started = () => sql(replica, "SELECT extract(epoch FROM pg_postmaster_start_time())");
  const before = Number(await started());
  replica.request("checksums");
  await afterChecks(async () => Number(await started())).toBeGreaterThan(before);
  await synchronous();
}

async function takeOver(): Promise<void> {
  await call(primary, "demote");
  await call(replica, "promote");
  [primary, replica] = [replica, primary];
}

/** The primary is lost with a commit that only it has, and that no client counts on. */
async function divergeAndFailOver(): Promise<void> {
  await nodes.split(true);
  await sql(primary, "SET synchronous_commit = local; UPDATE ledger SET n = n + 1 WHERE id = 1");
  await takeOver();
  await nodes.split(false);
}

async function reboot(): Promise<void> {
  await replica.losePower();
  await call(replica, "start");
}

async function createPair(): Promise<void> {
  nodes = await replicatedNodes();
  [primary, replica, acknowledged] = [nodes.first, nodes.second, 0];
  const programs = await primary.admin("dirname $(command -v initdb)");
  await shellProgram(
    nodes.home,
    "programs/pg_checksums",
    `[ ! -e ${nodes.home}/hold ] || { prlimit --fsize=1048576 --core=0 ${programs}/pg_checksums "$@" || touch ${nodes.home}/node/held; exec sleep 600; }
    exec ${programs}/pg_checksums "$@"`,
  );
  await sh(`cp -sn ${programs}/* ${nodes.home}/programs/`);
  await both((node) => node.configure("program_directory", `${nodes.home}/programs`));
  await primary.admin("initdb -N data; pg_checksums -d -N data; echo 'fsync = off' >>data/postgresql.conf");
  await call(replica, "start");
  await call(primary, "start", "promote");
  await sql(primary, "CREATE TABLE ledger AS SELECT id, 0 AS n FROM generate_series(1, 50000) id");
}

describe.skipIf(!canRunNodes)("data checksums for a running pair", { timeout: 300_000 }, () => {
  beforeAll(createPair, 300_000);
  afterAll(() => nodes.end(), 60_000);

  it("holds no commit up, and keeps the replica stopped until the work ends or the node loses power", async () => {
    await synchronous();
    await beginAndHold();
    await commit();
    await call(replica, "monitor", "monitor");
    expect([replica.score(), existsSync(`${nodes.home}/2/data/postmaster.pid`)]).toEqual(["", false]);
    expect(await stateFile(replica, "checksums-job")).toBe(await stateFile(replica, "job"));
    await reboot();
    await expectEveryCommit();
    expect([await checksums(), await copies()]).toEqual([["off", "off"], "0 0"]);
  });

  it("records why pg_checksums has failed, and starts the replica again", { tags: "long" }, async () => {
    await run(replica, "echo short >data/base/1/99999");
    await enable();
    expect(await stateFile(replica, "checksums-error")).toMatch(/could not read block 0 in file .*99999/);
    expect(await checksums()).toEqual(["off", "off"]);
    await run(replica, "rm data/base/1/99999");
  });

  it("enables them on the replica, which catches up", async () => {
    await enable();
    await commit();
    await expectEveryCommit();
    expect([await checksums(), await copies()]).toEqual([["off", "on"], "0 0"]);
  });

  it("copies a former primary that lacks them, because a rewind would leave it unreadable", async () => {
    await divergeAndFailOver();
    await commit();
    await expectEveryCommit();
    expect([await checksums(), await copies()]).toEqual([["on", "on"], "0 1"]);
  });
});

describe.skipIf(!canRunNodes)("a random history on the way to checksums", { tags: "long" }, () => {
  const events = {
    enable,
    move: takeOver,
    failover: divergeAndFailOver,
    "power cut": () => interrupt(reboot),
    stop: () => interrupt(() => call(replica, "stop", "start")),
  };

  async function interrupt(cause: () => Promise<void>): Promise<void> {
    if ((await checksums())[1] === "off") await beginAndHold().then(commit);
    await cause();
  }

  it.for([1, 2])(
    "loses no commit and leaves no bad page, with seed %i",
    { timeout: 900_000 },
    async (seed) => {
      const random = randomFrom(seed);
      const history: string[] = [];
      await createPair();
      try {
        await synchronous();
        for (let round = 0; round < 6; round++) {
          const [name, event] = random.pick(Object.entries(events));
          history.push(name);
          await event();
          await expectEveryCommit();
          await commit();
        }
        for (const event of [enable, takeOver, expectEveryCommit, enable, commit, expectEveryCommit])
          await event();
        await call(primary, "demote", "stop");
        await call(replica, "stop");
        for (const output of await both((node) => node.admin("pg_checksums --check data")))
          expect(output, history.join(", ")).toMatch(/Bad checksums: +0/);
      } finally {
        await nodes.end();
      }
    },
  );
});
