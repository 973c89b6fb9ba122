/** The order of the steps that turn watchdog fencing on and off, and what a node refuses. */
import { readFile, writeFile } from "node:fs/promises";
import type { Fencing, MscsPolicy } from "@bulkhead/core/mscs";
import { samplePair } from "@bulkhead/core/mscs/testing/sample";
import { element, reliesOnWatchdog, renderXml, watchdogAttribute } from "@bulkhead/pacemaker";
import { type Clock, silentLogger } from "@bulkhead/runtime";
import { describe, expect, it } from "vitest";
import { drbdSettingFaults } from "../preflight/drbd.ts";
import { createHarness } from "../testing/harness.ts";
import { type WatchdogFacts, watchdogObstacles } from "./device.ts";
import { createFencerCheck } from "./fencer.ts";
import type { SbdService } from "./sbd-service.ts";
import { WatchdogFencing } from "./watchdog-fencing.ts";

const fencing: Fencing = { agent: null, parameters: {}, nodes: {}, watchdog: true };
const policy = samplePair({ fencing, tokenMs: 1000 });

/** db-1 in a running pair. `announced` holds the node attributes. */
async function runningPair() {
  const harness = await createHarness();
  const { runner, paths, clock } = harness;
  await runner.apply(policy);
  runner.running.add("pacemaker");
  const sbd = { isRunning: false, isEnabled: false, canStart: true, reliedOnAtStop: [] as boolean[] };
  const announced = new Map<string, number | null>();
  const announce = (node: string, waitS: number | null) => {
    announced.set(node, waitS);
    const states = [...announced].map(([uname, value]) => {
      const pairs = value === null ? [] : [element("nvpair", { name: watchdogAttribute, value: `${value}` })];
      const attributes = element("transient_attributes", {}, [element("instance_attributes", {}, pairs)]);
      return element("node_state", { uname, crmd: "online" }, [attributes]);
    });
    runner.live = { ...runner.live, children: runner.live.children.with(1, element("status", {}, states)) };
  };
  runner.actions.announceWatchdog = async (waitS) => announce("db-1", waitS);
  const service: SbdService = {
    hasAnyWatchdog: async () => false,
    isSoftdog: async () => false,
    isWatching: async () => sbd.isRunning,
    isRunning: async () => sbd.isRunning,
    hasFailed: async () => !sbd.canStart,
    setEnabled: async (isEnabled) => void Object.assign(sbd, { isEnabled }),
    start: async () => void Object.assign(sbd, { isRunning: sbd.canStart && sbd.isEnabled }),
    async terminate() {
      sbd.reliedOnAtStop.push(reliesOnWatchdog(runner.live));
      sbd.isRunning = false;
    },
    async reloadUnits() {},
    async resetFailed() {},
  };
  const fencer = { lacksWatchdog: async () => false, restart: async () => {} };
  const options = { node: "db-1", runner, sbd: service, fencer, paths, clock, log: silentLogger };
  const watchdog = new WatchdogFencing({ ...options, isStopped: () => false });
  let updates = 0;
  /** Resolves with whether Pacemaker relies on the watchdog afterward. */
  const supervise = async () => {
    for (let round = 0; round < 2; round += 1)
      await watchdog.supervise({ ...runner.view, cibEpoch: `0.1.${++updates}` });
    return reliesOnWatchdog(runner.live);
  };
  const apply = async (next: MscsPolicy) => {
    await watchdog.prepare(next);
    await watchdog.start(next);
    return supervise();
  };
  return { ...harness, sbd, announce, supervise, apply };
}

describe("watchdog fencing", () => {
  it("begins only when both nodes run sbd with the same timers", async () => {
    await using pair = await runningPair();
    expect(await pair.apply(policy)).toBe(false);
    pair.announce("db-2", 21);
    expect(await pair.supervise()).toBe(false);
    pair.announce("db-2", 15);
    expect(await pair.supervise()).toBe(true);
    expect(await readFile(pair.paths.sbdOptions, "utf8")).toMatch(/TIMEOUT=5\n.*"-n db-1"/s);
  });

  it("ends before sbd stops for other timers or for good, and restores the original file", async () => {
    await using pair = await runningPair();
    await writeFile(pair.paths.sbdOptions, "SBD_OPTS=\n");
    pair.announce("db-2", 15);
    expect(await pair.apply(policy)).toBe(true);
    expect(await pair.apply({ ...policy, tokenMs: 2000 })).toBe(false);
    pair.announce("db-2", 21);
    expect(await pair.supervise()).toBe(true);
    expect(await pair.apply(samplePair())).toBe(false);
    expect(pair.sbd).toMatchObject({ isRunning: false, isEnabled: false, reliedOnAtStop: [false, false] });
    expect(await readFile(pair.paths.sbdOptions, "utf8")).toBe("SBD_OPTS=\n");
  });

  it.each([false, true])(
    "stops sbd for other timers while Pacemaker is down (the stored CIB relies on it: %s)",
    async (isReliedOn) => {
      await using pair = await runningPair();
      pair.announce("db-2", isReliedOn ? 15 : null);
      await pair.apply(policy);
      await writeFile(`${pair.paths.cibDirectory}/cib.xml`, renderXml(pair.runner.live));
      pair.runner.running.delete("pacemaker");
      await pair.apply({ ...policy, tokenMs: 10_000 });
      expect(pair.sbd.reliedOnAtStop).toEqual([false]);
      expect(pair.runner.running.has("pacemaker")).toBe(isReliedOn);
      expect(await readFile(pair.paths.sbdOptions, "utf8")).toContain("TIMEOUT=32");
    },
  );

  it("ends when sbd exits", async () => {
    await using pair = await runningPair();
    pair.announce("db-2", 15);
    await pair.apply(policy);
    Object.assign(pair.sbd, { isRunning: false, canStart: false });
    expect(await pair.supervise()).toBe(false);
  });

  it("keeps sbd running on a node without quorum", async () => {
    await using pair = await runningPair();
    pair.announce("db-2", 15);
    await pair.apply(policy);
    pair.runner.view = { ...pair.runner.view, hasQuorum: false };
    await expect(pair.apply(samplePair())).rejects.toThrow("has no quorum");
    expect(pair.sbd.isRunning).toBe(true);
  });

  it.each([
    ["SBD_OPTS=\n", false],
    ["SBD_DEVICE=/dev/sdb\n", true],
  ])("disables an unused sbd, but not one with a disk: %j", async (options, isEnabled) => {
    await using pair = await runningPair();
    await writeFile(pair.paths.sbdOptions, options);
    pair.sbd.isEnabled = true;
    await pair.apply(samplePair());
    expect(pair.sbd.isEnabled).toBe(isEnabled);
  });
});

it("restarts a fencer that keeps lacking the watchdog, but not one that is only late", async () => {
  let now = 0;
  const restarts: number[] = [];
  const fencer = {
    lacksWatchdog: async () => now < 5000 || (now > 100_000 && restarts.length === 0),
    restart: async () => void restarts.push(now),
  };
  const check = createFencerCheck(fencer, { monotonicMs: () => now } as Clock, silentLogger);
  for (; now < 600_000; now += 1000) await check();
  expect(restarts).toEqual([140_000]);
});

it.each<[Partial<WatchdogFacts>, string[]]>([
  [{ holder: "sbd" }, []],
  [{ exists: false, isSbdInstalled: false }, ["does not exist", "not installed"]],
  [{ holder: "watchdog" }, ["which watchdog is using"]],
  [{ isNoWayOut: true }, ["nowayout"]],
  [{ hasSbdDisks: true }, ["SBD_DEVICE"]],
])("checks the watchdog: %j", (change, texts) => {
  const fine = { isSbdInstalled: true, hasSbdDisks: false, exists: true, holder: null, isNoWayOut: false };
  expect(
    watchdogObstacles({ device: "/dev/watchdog" }, { ...fine, ...change }).map(({ text }) => text),
  ).toEqual(texts.map((text) => expect.stringContaining(text)));
});

it.each([
  ["", []],
  ["protocol A;", ["protocol C"]],
  ["allow-two-primaries;", ["allow-two-primaries"]],
  ["fencing resource-only;", ["resource-and-stonith"]],
  ["fence-peer /bin/true;\nafter-resync-target /bin/true;", ["crm-fence-peer", "crm-unfence-peer"]],
])("checks DRBD's settings, where a resource overrides the common ones: %j", (own, texts) => {
  const settings = `resource r0 {\n${own}\n}\ncommon {
    protocol C;
    fencing resource-and-stonith;
    fence-peer "/usr/lib/drbd/crm-fence-peer.sh --timeout 600";
    after-resync-target /usr/lib/drbd/crm-unfence-peer.sh;\n}`;
  expect(drbdSettingFaults("r0", settings).map(({ text }) => text)).toEqual(
    texts.map((text) => expect.stringContaining(text)),
  );
});
