/** Workers on two agents with real heartbeats and a stand-in for systemd. */
import type { WlbsPolicy } from "@bulkhead/core/wlbs";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { policyOf, secrets, TestCluster, type TestHost } from "../testing/cluster.ts";
import { exitFailure } from "./unit-facts.ts";

let cluster: TestCluster;
let hosts: [TestHost, TestHost];

function withUnit(unit: string): Partial<WlbsPolicy> {
  const priorities = [1, 2].map((hostId) => ({ hostId, priority: hostId }));
  return { workers: [{ name: "jobs", unit, failback: false, stopTimeoutS: 5, priorities }] };
}

async function deploy(change: Partial<WlbsPolicy>): Promise<void> {
  for (const { module } of hosts) await module.apply(policyOf(change), secrets);
  await cluster.pass(5_000);
}

const phases = () => hosts.map((host) => host.status().workers?.[0]?.phase);
const running = () => hosts.map(({ workers }) => [...workers.running].join());

beforeEach(async () => {
  cluster = new TestCluster();
  hosts = [await cluster.started("web-1"), await cluster.started("web-2")];
  await cluster.pass(3_000);
  // Debian starts such units on every host.
  for (const { workers } of hosts) workers.running.add("a.service");
  await deploy(withUnit("a.service"));
});
afterEach(() => cluster[Symbol.dispose]());

test("a unit that ran everywhere runs on one host", () => {
  expect([phases(), running()]).toEqual([
    ["running", "standby"],
    ["a.service", ""],
  ]);
});

test.each([
  ["wlbs.drain", { target: "worker:jobs" }],
  ["wlbs.stop", {}],
  ["wlbs.drainstop", {}],
] as const)("after %s, the next host waits for as long as the unit takes to stop", async (verb, args) => {
  hosts[0].workers.isSlowToStop = true;
  expect(await hosts[0].module.command(verb, args)).toMatchObject({ code: "ok" });
  await cluster.pass(20_000);
  expect(phases()).toEqual(["stopping", "waiting"]);
  hosts[0].workers.isSlowToStop = false;
  await cluster.pass(2_000);
  expect(running()).toEqual(["", "a.service"]);
});

test("a drain keeps the lease past its deadline until the service has stopped, and reports a kill", async () => {
  const [{ workers, module, status }] = hosts;
  workers.isSlowToStop = true;
  await module.command("wlbs.drainstop", { deadlineS: "5" });
  await cluster.pass(30_000);
  expect([workers.hasLease("a.service"), status().state]).toEqual([true, "draining"]);
  expect(status().workers).toMatchObject([{ phase: "stopping", isFinishing: true }]);
  workers.running.clear();
  workers.wasKilled = true;
  await cluster.pass(3_000);
  expect([running(), status().state]).toEqual([["", "a.service"], "stopped"]);
  expect(status().workers?.[0]?.cutOff?.text).toContain("a.service reached a time limit");
});

test.each([
  ["finishes", false],
  ["is cut off by wlbs stop", true],
])("a timer's running task %s before the next host starts the timer", async (_, isCutOff) => {
  const [{ workers, module, status }] = hosts;
  await deploy(withUnit("a.timer"));
  workers.tasks.add("a.timer");
  await module.command("wlbs.drainstop", {});
  await cluster.pass(20_000);
  expect([running(), workers.tasks.size]).toEqual([["", ""], 1]);
  if (isCutOff) await module.command("wlbs.stop", {});
  else workers.tasks.clear();
  await cluster.pass(3_000);
  expect([running(), workers.tasks.size]).toEqual([["", "a.timer"], 0]);
  expect(status().workers?.[0]?.cutOff !== undefined).toBe(isCutOff);
});

test("a new unit starts only after the old one has stopped, and a removed worker leaves nothing behind", async () => {
  hosts[0].workers.isSlowToStop = true;
  await deploy(withUnit("b.service"));
  expect(running()).toEqual(["a.service", ""]);
  hosts[0].workers.isSlowToStop = false;
  await cluster.pass(3_000);
  expect(running()).toEqual(["b.service", ""]);
  await deploy({});
  expect([running(), hosts.flatMap(({ workers }) => workers.installed())]).toEqual([["", ""], []]);
});

test("a host learns that the worker was disabled everywhere, and can then be enabled alone", async () => {
  await hosts[0].module.command("wlbs.disable", { target: "worker:jobs", forAllAt: "1000" });
  await cluster.pass(5_000);
  expect(running()).toEqual(["", ""]);
  await hosts[1].module.command("wlbs.enable", { target: "worker:jobs" });
  await cluster.pass(12_000);
  expect(running()).toEqual(["", "a.service"]);
});

test("a persistent timer starts on the next host with the last run of the first", async () => {
  await deploy(withUnit("a.timer"));
  const ranAt = cluster.clock.nowMs();
  hosts[1].workers.timer.stampAt = ranAt - 1_000;
  hosts[0].workers.timer.stampAt = ranAt;
  await hosts[0].module.command("wlbs.stop", {});
  await cluster.pass(3_000);
  expect([running(), hosts[1].workers.timer.stampAt]).toEqual([["", "a.timer"], ranAt]);
});

test("a timer with an interval counts as running on the next host, but starts only when it is due", async () => {
  const settings = { calendars: [], afterBootMs: 0, intervalMs: 20_000 };
  for (const { workers } of hosts) Object.assign(workers.timer.settings, settings);
  await deploy(withUnit("a.timer"));
  hosts[0].workers.timer.ranMsAgo = 0;
  await cluster.pass(1_500);
  hosts[0].workers.timer.ranMsAgo = null;
  await hosts[0].module.command("wlbs.drainstop", {});
  await cluster.pass(17_000);
  expect([phases()[1], running()]).toEqual(["running", ["", ""]]);
  await cluster.pass(5_000);
  expect(running()).toEqual(["", "a.timer"]);
});

test("a host without the unit passes the worker on", async () => {
  hosts[0].workers.missing.add("a.service");
  await cluster.pass(4_000);
  expect(phases()).toEqual(["failed", "running"]);
});

test.each([true, false])(
  "an agent that stops hands the worker over (keeps the data plane: %s)",
  async (keepDataPlane) => {
    await cluster.during(hosts[0].module.stop({ keepDataPlane }), 3_000);
    expect(running()).toEqual(["", "a.service"]);
    expect(hosts[0].workers.disabled.size).toBe(keepDataPlane ? 0 : 1);
  },
);

test("a timeout is a clean exit only for a service with RuntimeMaxSec", () => {
  const failure = (RuntimeMaxUSec: string) =>
    exitFailure("a.service", "timeout killed TERM", { RuntimeMaxUSec });
  expect(["1h", "infinity"].map(failure)).toEqual([null, "a.service failed with result timeout"]);
});

test("a lease is renewed again after one renewal has failed", async () => {
  vi.spyOn(hosts[0].workers, "uptimeMs").mockImplementationOnce(() => {
    throw new Error("EMFILE: too many open files");
  });
  await cluster.pass(20_000);
  expect(running()).toEqual(["a.service", ""]);
  expect(await hosts[0].module.command("wlbs.drain", { target: "worker:jobs" })).toMatchObject({
    code: "ok",
  });
  await cluster.pass(5_000);
  expect(running()).toEqual(["", "a.service"]);
});
