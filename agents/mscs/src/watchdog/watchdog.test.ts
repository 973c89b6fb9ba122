/** The order of the steps that turn watchdog fencing on and off, and what a node refuses. */
import { readFile, writeFile } from "node:fs/promises";
import { compileCib, type Fencing, fenceOrder, type MscsPolicy, watchdogOf } from "@bulkhead/core/mscs";
import { samplePair } from "@bulkhead/core/mscs/testing/sample";
import {
  element,
  inspectCib,
  minimumWaitAttribute,
  reliesOnWatchdog,
  renderXml,
  sectionItems,
  watchdogAttribute,
} from "@bulkhead/pacemaker";
import { type Clock, silentLogger } from "@bulkhead/runtime";
import { describe, expect, it } from "vitest";
import { drbdSettingFaults } from "../inspector/prerequisites/drbd.ts";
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
  const machine = { drivers: null as string[] | null, startedWithS: 0 };
  const minimums = new Map<string, number>();
  runner.actions.announceMinimumWait = async (waitS) => void minimums.set("db-1", waitS);
  const announced = new Map<string, number | null>();
  const announce = (node: string, waitS: number | null) => {
    announced.set(node, waitS);
    const states = [...announced].map(([uname, value]) => {
      const pairs = value === null ? [] : [element("nvpair", { name: watchdogAttribute, value: `${value}` })];
      pairs.push(element("nvpair", { name: minimumWaitAttribute, value: `${minimums.get(uname) ?? ""}` }));
      const attributes = element("transient_attributes", {}, [element("instance_attributes", {}, pairs)]);
      return element("node_state", { uname, crmd: "online" }, [attributes]);
    });
    runner.live = { ...runner.live, children: runner.live.children.with(1, element("status", {}, states)) };
  };
  runner.actions.announceWatchdog = async (waitS) => announce("db-1", waitS);
  const service: SbdService = {
    driversOf: async () => machine.drivers,
    timeoutKnownToPacemaker: async () => machine.startedWithS,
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
  /** What can fence db-2, after each change of that. */
  const history: string[] = [];
  const devices = { working: true };
  runner.onOrder = () => {
    const ids = sectionItems(runner.live, "resources").flatMap(({ attributes }) =>
      attributes["class"] === "stonith" ? (attributes["id"] ?? []) : [],
    );
    const why = devices.working ? null : "Login failed";
    runner.view = { ...runner.view, fencing: ids.map((device) => ({ device, ...devices, why })) };
    const means = [
      ...ids.filter((id) => id.endsWith("db-2")),
      ...(reliesOnWatchdog(runner.live) ? ["watchdog"] : []),
    ].join();
    if (means !== history.at(-1)) history.push(means);
  };
  const write = (next: MscsPolicy) => runner.apply(next).then(runner.onOrder);
  const apply = async (next: MscsPolicy) => {
    await watchdog.prepare(next, write);
    await watchdog.start(next);
    await write(next);
    return supervise();
  };
  return { ...harness, sbd, machine, minimums, devices, history, announce, supervise, apply };
}

describe("a change of fencing", () => {
  const device = { agent: "fence_ipmilan", parameters: {}, nodes: {} };
  const setups = {
    watchdog: policy,
    device: { ...policy, fencing: device },
    fallback: { ...policy, fencing: { ...device, fallbacks: [device] } },
    both: { ...policy, fencing: { ...device, watchdog: true } },
    "both, slower": { ...policy, tokenMs: 2000, fencing: { ...device, watchdog: true } },
  } satisfies Record<string, MscsPolicy>;
  type Pair = Awaited<ReturnType<typeof runningPair>>;

  /** One node after the other, as in a rollout. */
  async function deploy(pair: Pair, next: MscsPolicy): Promise<void> {
    await pair.apply(next);
    expect(inspectCib(pair.runner.live, compileCib(next))).toMatchObject({
      isSamePolicy: true,
      drift: [],
      foreign: [],
    });
    pair.announce("db-2", watchdogOf(next)?.waitS ?? null);
    await pair.supervise();
  }

  const all = Object.entries<MscsPolicy>(setups);
  it.each(all.flatMap(([from, before]) => all.map(([to, after]) => ({ from, to, before, after }))))(
    "from $from to $to leaves no gap and no leftovers",
    async ({ before, after }) => {
      await using pair = await runningPair();
      await deploy(pair, before);
      pair.history.length = 0;
      await deploy(pair, after);
      expect(pair.history).not.toContain("");
      expect(pair.history.at(-1)).toBe(fenceOrder(after.fencing, "db-2").join());
      expect(sectionItems(pair.runner.live, "fencing-topology")).toHaveLength(
        compileCib(after).fenceLevels?.length ?? 0,
      );
    },
  );

  it("keeps the watchdog until its replacement works", async () => {
    await using pair = await runningPair();
    await deploy(pair, policy);
    pair.devices.working = false;
    await expect(pair.apply(setups.device)).rejects.toThrow(/stays on.*fence-db-1: Login failed/);
    expect([await pair.supervise(), pair.history.at(-1)]).toEqual([true, "fence-db-2,watchdog"]);
    pair.devices.working = true;
    expect(await pair.apply(setups.device)).toBe(false);
  });

  it("does not wait for checks in maintenance mode, where none run", async () => {
    await using pair = await runningPair();
    await deploy(pair, policy);
    pair.devices.working = false;
    pair.runner.view = { ...pair.runner.view, isMaintenance: true };
    expect(await pair.apply(setups.device)).toBe(false);
  });

  it("keeps the devices through further deployments while the peer has no sbd", async () => {
    await using pair = await runningPair();
    await deploy(pair, setups.fallback);
    await pair.apply(policy);
    await pair.apply({ ...policy, groups: [] });
    expect(pair.history).toEqual(["fence-db-2,fence2-db-2"]);
    await pair.apply({ ...policy, groups: [], fencing: null });
    expect(pair.history.at(-1)).toBe("");
  });

  it("is refused while the watchdog is fencing the peer", async () => {
    await using pair = await runningPair();
    await deploy(pair, policy);
    pair.runner.view = { ...pair.runner.view, nodes: [{ name: "db-2", state: "unclean", pause: null }] };
    await expect(pair.apply({ ...policy, tokenMs: 2000 })).rejects.toThrow("db-2 is being fenced");
    expect(await pair.supervise()).toBe(true);
  });

  it.each([
    [32, 5, 32],
    [5, 32, 32],
    [5, 5, 15],
  ])(
    "sets a wait that Pacemakers accept which started with timeouts of %i and %i s",
    async (own, peer, waitS) => {
      await using pair = await runningPair();
      pair.machine.startedWithS = own;
      pair.minimums.set("db-2", peer);
      await deploy(pair, policy);
      expect(renderXml(pair.runner.live)).toContain(`name="stonith-watchdog-timeout" value="${waitS}s"`);
    },
  );
});

describe("the watchdog's driver", () => {
  it("is added to an existing setup without stopping sbd, and remembered while it is not loaded", async () => {
    await using pair = await runningPair();
    const loadedWith = async (drivers: string[] | null) => {
      pair.machine.drivers = drivers;
      await pair.apply(policy);
      return (await readFile(pair.paths.sbdDropIn, "utf8")).match(/modprobe .*/g);
    };
    expect(await loadedWith([])).toBeNull();
    expect(await loadedWith(["i6300esb"])).toEqual(["modprobe i6300esb"]);
    expect(await loadedWith(null)).toEqual(["modprobe i6300esb"]);
    expect(pair.sbd.reliedOnAtStop).toEqual([]);
  });
});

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
