/** Pauses of PgBouncer that meet a long transaction or a failure. Needs `--pairs replicated`. */

import { beforeEach, expect, it, onTestFinished } from "vitest";
import { cli } from "../cli.ts";
import { deploy, owner, snapshot, steadyTraffic, webHosts } from "../fleet.ts";
import { protectedPair, sh, sql } from "../replicated/pair.ts";
import { resetLab } from "../reset.ts";
import { bulkhead, inNode, lab } from "../system.ts";
import { askPooler, isPaused, pooled, withPgbench } from "./clients.ts";
import { longTransaction, soon } from "./long-transaction.ts";

beforeEach(async () => {
  await resetLab();
  await steadyTraffic("stop");
  await protectedPair();
});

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

it("keeps serving while it waits for a transaction that began after the trial pause, but not forever", async () => {
  async function moveIntoTransaction() {
    const { primary } = await protectedPair();
    // The demotion then waits in its checkpoint, which comes just before the pause.
    await sh(primary, "pkill -STOP -f '^postgres: .*checkpointer'");
    const moving = cli(0, "move", "sql");
    const checkpoints = "SELECT count(*) FROM pg_stat_activity WHERE query = 'CHECKPOINT'";
    await expect.poll(() => sql(primary, checkpoints), soon).toBe("1");
    const { finish } = await longTransaction("web-2", primary);
    await sh(primary, "pkill -CONT -f '^postgres: .*checkpointer'");
    return { moving, finish };
  }
  const { errors } = await withPgbench(async () => {
    const first = await moveIntoTransaction();
    for (const expected of [true, false]) await expect.poll(() => isPaused("web-2"), soon).toBe(expected);
    expect(await first.finish()).toBe(0);
    expect(await first.moving).toMatch(/Waiting for a long transaction .*application report/);
    const second = await moveIntoTransaction();
    await expect
      .poll(async () => JSON.stringify(await snapshot()), soon)
      .toContain("transaction before it stops");
    expect(await second.moving).toMatch(
      /Could not wait any longer for a long transaction .*application report/,
    );
    expect(await second.finish()).not.toBe(0);
  });
  expect(errors).toEqual([]);
  expect(await cli(0, "availability", "data/sql")).toMatch(
    / 1\d s +degraded +it is waiting for a long transaction/,
  );
});

it("copes with a wildcard, new connections and reloads, and leaves other databases alone", async () => {
  const file = "/etc/pgbouncer/pgbouncer.ini";
  await sh(
    "web-1",
    `sed -i.saved -e 's/^shop *=.*/* = host=10.77.0.50 user=shop\\nheld = host=10.77.0.50\\nother = host=127.0.0.1/' \\
      ${file} && systemctl restart pgbouncer`,
  );
  onTestFinished(() =>
    sh("web-1", `touch /tmp/enough; mv ${file}.saved ${file}; systemctl restart pgbouncer`).then(
      () => undefined,
    ),
  );
  await askPooler("web-1", "PAUSE held");
  await sh("web-1", "rm -f /tmp/enough");
  const newcomers = sh(
    "web-1",
    `for i in $(seq 1000); do [ -e /tmp/enough ] && break
      psql -XAt '${pooled}' -c 'SELECT 1' & pkill -HUP -x pgbouncer; sleep 0.3; done 2>&1 | sort -u`,
  );
  const { errors } = await withPgbench(async () => {
    for (let move = 0; move < 3; move += 1)
      expect(await cli(0, "move", "sql")).toMatch(/already paused held.*was paused for [\d.]+ s on web-1/s);
  });
  await sh("web-1", "touch /tmp/enough");
  expect([errors, (await newcomers).trim()]).toEqual([[], "1"]);
  expect(await askPooler("web-1", "SHOW DATABASES")).toMatch(/^held\|.*\|1\|0$/m);
  const log = await sh("web-1", "journalctl -u pgbouncer -o cat | grep PAUSE");
  expect([log.includes("'shop'"), log.includes("'other'")]).toEqual([true, false]);
});

it("leaves the node in service when a job gives up", async () => {
  await deploy((yaml) => yaml.replace("pgbouncer: true", "pgbouncer: { longTransactions: give-up }"));
  const { primary } = await protectedPair();
  const { finish } = await longTransaction("web-1");
  // A role that is limited to the pair can read a job, so the job names nothing of another cluster.
  const output = await cli(1, "maintain", primary, "--yes");
  expect(output).toContain("Nothing was stopped, because of a long transaction (on application hosts)");
  expect(output).not.toMatch(/web-1|application report/);
  expect([await finish(), (await protectedPair()).primary]).toEqual([0, primary]);
});

it("moves although a host is frozen and another pools by session, and names both", async () => {
  await askPooler("web-2", "SET pool_mode = 'session'");
  onTestFinished(() => sh("web-2", "systemctl restart pgbouncer").then(() => undefined));
  await askPooler("web-1", "SET min_pool_size = 2");
  const risks = await cli(0, "doctor", "web", "--json");
  await askPooler("web-1", "SET min_pool_size = 0");
  expect(risks).toContain("Set min_pool_size = 0");
  expect(risks).toContain(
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

it("costs one reconnect in session mode, without a pause or any advice", async () => {
  for (const host of webHosts) {
    onTestFinished(() => sh(host, "systemctl restart pgbouncer").then(() => undefined));
    await askPooler(host, "SET pool_mode = 'session'");
  }
  expect(await cli(0, "doctor", "web", "--json")).not.toContain("PgBouncer");
  // Its logins fail during the move, after which PgBouncer would reject clients for 15 s.
  const client = `while sleep 0.1; do psql -XAt '${pooled}' -c 'SELECT extract(epoch FROM now())'; done >/tmp/served`;
  await sh("web-1", `systemd-run -q --unit reconnecting --collect sh -c "${client}"`);
  onTestFinished(() => sh("web-1", "systemctl stop reconnecting").then(() => undefined));
  const served = async (): Promise<number[]> =>
    (await sh("web-1", "cat /tmp/served")).trim().split("\n").map(Number);
  await expect.poll(async () => (await served()).length, soon).toBeGreaterThan(1);
  expect(await cli(0, "move", "sql")).not.toMatch(/PgBouncer|paused/);
  const movedAt = Date.now() / 1000;
  await expect.poll(async () => (await served()).at(-1), soon).toBeGreaterThan(movedAt);
  const times = await served();
  const gapS = Math.max(...times.slice(1).map((at, index) => at - (times[index] ?? at)));
  console.log(`Longest gap in session mode: ${gapS.toFixed(1)} s`);
  expect(gapS).toBeLessThan(12);
});

it("warns of an advisory lock that transaction pooling has stranded", async () => {
  expect(await cli(0, "doctor", "web", "--json")).toContain("transaction-pooling");
  onTestFinished(() => sh("web-2", "systemctl restart pgbouncer").then(() => undefined));
  await sh("web-2", `psql -X '${pooled}' -c 'SELECT pg_advisory_lock(1)'`);
  expect(await cli(0, "doctor", "web")).toContain("web-2: 1 idle server connection with an advisory lock");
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
