import type { MscsPolicy } from "@bulkhead/core/mscs";
import { silentLogger } from "@bulkhead/runtime";
import { expect, it } from "vitest";
import { createDaemonRestarter } from "./crashed-daemons.ts";

const policy = (engine: MscsPolicy["engine"], waitForFencing: boolean) =>
  ({
    engine,
    groups: [{ resources: [{ type: "replicatedPostgresql", waitForFencing }] }],
  }) as unknown as MscsPolicy;

/** The calls during a minute in which the daemon is missing, each with its second. */
async function callsWithout(
  daemon: string,
  states: Record<string, string>,
  { engine = "made" as MscsPolicy["engine"], waitForFencing = false, startedAt = -60_000 } = {},
) {
  const calls: string[] = [];
  let now = 0;
  const note = (verb: string) => async (unit: string) => void calls.push(`${now / 1000} ${verb} ${unit}`);
  const units = {
    stateOf: async (unit: string) => states[unit],
    msSinceStart: async () => now - startedAt,
    killMain: note("kill"),
    start: note("start"),
  };
  const restart = createDaemonRestarter({
    clock: { monotonicMs: () => now },
    log: silentLogger,
    runner: { units } as never,
  });
  for (; now < 60_000; now += 1000)
    await restart(policy(engine, waitForFencing), [{ name: daemon, running: false }]);
  return calls;
}

const running = { corosync: "active", pacemaker: "active" };

it.each([
  ["pacemaker-based", running],
  ["pacemakerd", { corosync: "active", pacemaker: "failed" }],
  ["corosync", { corosync: "failed", pacemaker: "inactive" }],
])("restarts the cluster if %s stays away after a crash", async (daemon, states) => {
  const steps = ["kill pacemaker", "start corosync", "start pacemaker"];
  expect(await callsWithout(daemon, states)).toEqual(
    [10, 40].flatMap((at) => steps.map((step) => `${at} ${step}`)),
  );
});

it("leaves a stop to the admin, and a pair that waits for fencing to its fence device", async () => {
  for (const pacemaker of ["inactive", "deactivating", "activating"])
    expect(await callsWithout("pacemaker-controld", { corosync: "active", pacemaker })).toEqual([]);
  expect(await callsWithout("pacemaker-based", running, { waitForFencing: true })).toEqual([]);
  expect(await callsWithout("corosync-qdevice", running)).toEqual([]);
});

it("never kills or starts the daemons of an adopted cluster", async () => {
  expect(await callsWithout("pacemaker-based", running, { engine: "adopted" })).toEqual([]);
});

it("gives the daemons their time from Pacemaker's start, however long they were missing before it", async () => {
  const calls = await callsWithout("pacemakerd", running, { startedAt: 9_500 });
  expect(calls.filter((call) => call.includes("kill"))).toEqual(["20 kill pacemaker", "50 kill pacemaker"]);
});
