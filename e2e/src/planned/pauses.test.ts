/** Pauses of PgBouncer that meet a long transaction or a failure. Needs `--pairs replicated`. */

import { beforeEach, expect, it, onTestFinished } from "vitest";
import { cli } from "../cli.ts";
import { deploy, owner, snapshot, steadyTraffic, webHosts } from "../fleet.ts";
import { protectedPair, sh, sql } from "../replicated/pair.ts";
import { resetLab } from "../reset.ts";
import { bulkhead, inNode, lab } from "../system.ts";
import { askPooler, isPaused, pooled, withPgbench } from "./clients.ts";

const soon = { timeout: 60_000, interval: 100 };

beforeEach(async () => {
  await resetLab();
  await steadyTraffic("stop");
  await protectedPair();
});

/** It stays open until `finish`, which resolves with the exit code of psql. */
async function longTransaction(host: string): Promise<{ finish(): Promise<number | null> }> {
  await sh(host, "rm -f /tmp/commit");
  const script = "BEGIN; SELECT 1;\n\\! until [ -e /tmp/commit ]; do sleep 0.2; done\nCOMMIT;";
  const run = inNode(host, ["psql", "-v", "ON_ERROR_STOP=1", `${pooled} application_name=report`], script);
  const state =
    "SELECT count(*) FROM pg_stat_activity WHERE state = 'idle in transaction' AND application_name = 'report'";
  await expect.poll(async () => sql((await owner()) ?? "", state), soon).toBe("1");
  return { finish: () => sh(host, "touch /tmp/commit").then(async () => (await run).code) };
}

it("fails no transaction in a restart, a drain and a failback", async () => {
  const { errors } = await withPgbench(async () => {
    for (const command of [
      "restart data/sql/db",
      "restart sql",
      "pause db-1 --drain",
      "resume db-1 --failback immediate",
    ]) {
      await cli(0, "mscs", ...command.split(" "));
      if (!command.startsWith("pause")) await protectedPair();
    }
  });
  expect(errors).toEqual([]);
  for (const host of webHosts)
    await expect.poll(() => askPooler(host, "SHOW CONFIG"), soon).toContain("server_login_retry|15|");
});

it("names a long transaction, and gives up, waits or proceeds", async () => {
  const { primary, replica } = await protectedPair();
  const named = /a long transaction \(on web-2, backend \d+ of user shop in shop, application report\)/;
  const { errors } = await withPgbench(async () => {
    const first = await longTransaction("web-2");
    expect(await cli(1, "move", "sql", "--long-transactions", "give-up")).toMatch(named);
    expect(await owner()).toBe(primary);
    const waiting = cli(0, "move", "sql");
    await expect
      .poll(async () => JSON.stringify(await snapshot()), soon)
      .toContain('"message":"Waiting for a long');
    expect([await isPaused("web-1"), await owner(), await first.finish()]).toEqual([false, primary, 0]);
    expect(await waiting).toMatch(named);
    expect(await owner()).toBe(replica);
    const second = await longTransaction("web-2");
    expect(await cli(0, "move", "sql", "--long-transactions", "proceed")).toMatch(named);
    expect(await second.finish()).not.toBe(0);
  });
  expect(errors).toEqual([]);
});

it("leaves the node in service when a job gives up", async () => {
  await deploy((yaml) => yaml.replace("pgbouncer: true", "pgbouncer: { longTransactions: give-up }"));
  const { primary } = await protectedPair();
  const { finish } = await longTransaction("web-1");
  expect(await cli(1, "maintain", primary, "--yes")).toContain("application report");
  expect([await finish(), (await protectedPair()).primary]).toEqual([0, primary]);
});

it("moves although a host is frozen and another pools by session, and names both", async () => {
  await askPooler("web-2", "SET pool_mode = 'session'");
  onTestFinished(() => sh("web-2", "systemctl restart pgbouncer").then(() => undefined));
  expect(await cli(0, "doctor", "web", "--json")).toContain(
    "Queries from web-2 can fail when their database moves: PgBouncer pools shop in session mode",
  );
  const { errors } = await withPgbench(async () => {
    await lab({ verb: "freeze", node: "web-3" });
    expect(await cli(0, "move", "sql")).toMatch(
      /Not paused on web-2: .*session mode.*Not paused on web-3: the agent/s,
    );
  }, ["web-1"]);
  expect(errors).toEqual([]);
});

it("ends a pause at its deadline without the controller, the agent or the session's own process", async () => {
  await deploy((yaml) =>
    yaml.replace("pgbouncer: true", "pgbouncer: { finishS: 6, maxPauseS: 7, longTransactions: give-up }"),
  );
  const { finish } = await longTransaction("web-1");
  const { errors, longestMs } = await withPgbench(async () => {
    const moving = bulkhead("move", "sql");
    await expect.poll(() => isPaused("web-3"), soon).toBe(true);
    // A frozen agent passes on nothing from the controller.
    await sh("web-2", "systemctl kill -s STOP bulkhead-agent");
    await sh("web-3", "systemctl kill -s KILL bulkhead-agent 'bulkhead-pools-*'");
    for (const host of webHosts) await expect.poll(() => isPaused(host), soon).toBe(false);
    await sh("web-2", "systemctl kill -s CONT bulkhead-agent");
    await moving;
  });
  console.log(`The longest pause was ${longestMs} ms.`);
  expect([errors, await finish()]).toEqual([[], 0]);
  expect(longestMs).toBeLessThan(8_000);
});

it("reconnects after a failover, although PgBouncer would wait for an hour", async () => {
  await steadyTraffic("start");
  const { primary, replica } = await protectedPair();
  for (const host of webHosts) {
    await askPooler(host, "SET server_login_retry = 3600");
    await askPooler(host, "SET server_connect_timeout = 1");
    onTestFinished(() => sh(host, "systemctl restart pgbouncer").then(() => undefined));
  }
  await lab({ verb: "kill", node: primary });
  for (const host of webHosts) await askPooler(host, "RECONNECT shop");
  await expect.poll(owner, soon).toBe(replica);
  const since = Date.now();
  const ask = async (host: string) =>
    (await inNode(host, ["timeout", "5", "psql", "-XAt", pooled, "-c", "SELECT 1"])).stdout;
  await Promise.all(webHosts.map((host) => expect.poll(() => ask(host), soon).toBe("1\n")));
  console.log(`The pools served ${Date.now() - since} ms after the takeover was reported.`);
});
