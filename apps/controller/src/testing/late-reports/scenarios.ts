/** The simulation's scenarios. Each compares a result with the model's true state. */
import type { PairCommand } from "@bulkhead/core/mscs";
import { defaultSettings, type PatchRequest } from "@bulkhead/core/patching";
import { expect } from "vitest";
import { drillDataOf } from "../../features/drills/stored-drill.ts";
import { admin } from "./controller.ts";
import { blockedText } from "./model-agent.ts";
import { hostNames, wrongPath } from "./model-cluster.ts";
import { type ModelFleet, modelYaml } from "./model-fleet.ts";
import { pairNodes } from "./model-pair.ts";

type Scenario = (fleet: ModelFleet) => Promise<void>;

const moveOrder: PairCommand = {
  verb: "move",
  object: { kind: "group", name: "sql" },
  to: "db-2",
  mode: null,
  deadlineS: null,
};
const schedule = { startAt: null, endAt: null, healthTimeoutS: 60, drainTimeoutS: 60 };
const patchOf = (node: string): PatchRequest => ({ ...defaultSettings, ...schedule, targets: [node] });

/** Collects the outages of the group that are not shown as planned. */
function unplannedOutages({ controller }: ModelFleet): string[] {
  const reasons: string[] = [];
  controller.monitor.onChange.add(({ id, service }) => {
    if (id === "data/sql" && service?.state === "down" && !service.isPlanned) reasons.push(service.reason);
  });
  return reasons;
}

/** Fails if `check` does at any time during the next seconds. */
async function expectToStay({ world }: ModelFleet, seconds: number, check: () => void): Promise<void> {
  const end = world.clock.nowMs() + seconds * 1000;
  await world.until(() => {
    check();
    return world.clock.nowMs() >= end;
  });
}

const move: Scenario = async (fleet) => {
  const { world, pair, controller, weather } = fleet;
  pair.failCount = 1;
  const outages = unplannedOutages(fleet);
  void fleet.disturb(pairNodes);
  await world.sleep(1_000, 4_000);
  const { code, message } = await controller.api.mscs.move(admin, {
    cluster: "data",
    group: "sql",
    to: "db-2",
  });
  world.log(`move: ${code}. ${message}`);
  if (weather !== "rough") expect(code).toBe("ok");
  if (weather === "late") expect(outages).toEqual([]);
  if (code !== "ok") return;
  expect(pair).toMatchObject({ owner: "db-2", isServing: true });
  await expectToStay(fleet, 6, () => {
    expect(fleet.service("data/sql").cause, "an older report has replaced the result").not.toBe("transition");
    expect(fleet.shownOn("data/sql")).not.toContain("db-1");
  });
};

const harmfulMove: Scenario = async (fleet) => {
  const { world, pair, controller, weather } = fleet;
  pair.firewalled = "db-2";
  void fleet.disturb(pairNodes);
  const { code, message } = await controller.api.mscs.move(admin, {
    cluster: "data",
    group: "sql",
    to: "db-2",
  });
  world.log(`move: ${code}. ${message}`);
  expect(code).not.toBe("ok");
  if (weather === "rough") return;
  expect(pair).toMatchObject({ owner: "db-1", isServing: true });
  expect(fleet.shownOn("data/sql")).toEqual(["db-1"]);
  expect(fleet.service("data/sql")).toMatchObject({ state: "up", outside: { state: "passing" } });
};

/** The controller knows of the move only from the node's reports, which the move then delays. */
const moveOnBusyNode: Scenario = async (fleet) => {
  const { world, pair, controller } = fleet;
  Object.assign(pair, { failCount: 1, shortestMoveMs: 7_000 });
  await world.sleep(2_000, 2_000);
  const moved = pair.operate("db-1", "local", moveOrder);
  await world.until(() => controller.snapshots.now().mscs[0]?.acts.length === 1);
  const outages = unplannedOutages(fleet);
  fleet.agent("db-1").channel.stall(world.random.between(6_000, 10_000));
  await moved;
  await world.sleep(3_000, 3_000);
  expect(outages).toEqual([]);
};

/** The owner's last reports arrive after those of its peer. */
const powerLoss: Scenario = async (fleet) => {
  const { world, controller } = fleet;
  const owner = fleet.agent("db-1");
  owner.channel.stall(world.random.between(2_000, 6_000));
  await world.sleep(1_000, 1_200);
  owner.losePower(60_000);
  await world.until(() => {
    const status = controller.live.get("db-2")?.status;
    return status?.service === "mscs" && status.mscs.view.nodes[0]?.state !== "up";
  });
  await expectToStay(fleet, 12, () => {
    if (fleet.service("data/sql").state === "up") expect(fleet.shownOn("data/sql")).not.toContain("db-1");
  });
  await world.until(() => fleet.shownOn("data/sql")[0] === "db-2");
};

const hostCommands: Scenario = async (fleet) => {
  const { world, cluster, controller, weather } = fleet;
  void fleet.disturb(hostNames);
  for (const verb of ["stop", "start", "drainstop", "start"] as const) {
    await world.sleep(0, 3_000);
    const request = { cluster: "web", host: "web-2", verb, target: null, deadlineS: null, confirm: true };
    const answer = await controller.api.wlbs.command(admin, request);
    const code = Array.isArray(answer) ? answer[0]?.code : "refused";
    world.log(`${verb}: ${code}`);
    if (weather !== "rough") expect(code).toBe("ok");
    if (code !== "ok") continue;
    expect(cluster.host("web-2").isStarted).toBe(verb === "start");
    expect(controller.live.get("web-2")?.status).toMatchObject({
      wlbs: { state: verb === "start" ? "converged" : "stopped" },
    });
  }
};

/** The node answers, and is never heard from again. */
const lostAfterAnswer: Scenario = async (fleet) => {
  const agent = fleet.agent("web-2");
  const { onFrame } = agent;
  agent.onFrame = (frame) => {
    onFrame(frame);
    if (frame.type === "commandResult" && frame.result.data === undefined) agent.onFrame = () => {};
  };
  const request = {
    cluster: "web",
    host: "web-2",
    verb: "stop",
    target: null,
    deadlineS: null,
    confirm: true,
  } as const;
  expect(await fleet.controller.api.wlbs.command(admin, request)).toMatchObject([
    { code: "timeout", isUnconfirmed: true },
  ]);
};

const deployProbe: Scenario = async (fleet) => {
  const { world, cluster, controller, weather } = fleet;
  const isHarmful = world.random.chance(0.5);
  void fleet.disturb(hostNames);
  const { state, message, services } = await controller.deploy(
    modelYaml(isHarmful ? wrongPath : "/ready"),
    "web",
    hostNames,
  );
  world.log(`deployment: ${state}. ${message}`);
  const results = services.map(({ result }) => result);
  if (weather !== "rough") expect(results).toEqual([isHarmful ? "harmed" : "working"]);
  if (state === "done") expect(hostNames.filter((host) => cluster.host(host).isBroken)).toEqual([]);
  if (!isHarmful) expect(results).not.toContain("harmed");
};

const deployGroup: Scenario = async (fleet) => {
  const { world, controller, weather } = fleet;
  const added =
    "      mail:\n        resources:\n          ip: { type: ipAddress, address: 10.77.0.51/24 }\n";
  void fleet.disturb(pairNodes);
  const { state, message, services } = await controller.deploy(modelYaml() + added, "data", pairNodes);
  world.log(`deployment: ${state}. ${message}`);
  if (weather !== "rough") expect(state).toBe("done");
  if (state === "done") expect(services).toMatchObject([{ name: "mail", result: "working" }]);
};

const patchHost: Scenario = async (fleet) => {
  const { world, cluster, controller, weather } = fleet;
  const isHarmful = world.random.chance(0.5);
  const brokenStarts: string[] = [];
  fleet.agent("web-1").needsReboot = !isHarmful;
  fleet.agent("web-1").onUpdate = () => cluster.setBroken("web-1", isHarmful);
  cluster.onStart = (name) => cluster.host(name).isBroken && brokenStarts.push(name);
  const started = await controller.api.patch.start(admin, { ...patchOf("web-1"), healthTimeoutS: 25 }, null);
  void fleet.disturb(hostNames);
  const { state } = await fleet.finished(started);
  expect(brokenStarts, "a broken host was returned to service").toEqual([]);
  if (weather !== "rough") expect(state).toBe(isHarmful ? "failed" : "done");
  if (state === "done")
    expect(cluster.host("web-1")).toMatchObject({ isOn: true, isStarted: true, isBroken: false });
};

/** The drain moves the group to a node on which its clients fail, and then moves it back. */
const patchBehindFirewall: Scenario = async (fleet) => {
  fleet.pair.firewalled = "db-2";
  // Sometimes the repair begins at once, so that the first symptom is brief.
  if (fleet.world.random.chance(0.7))
    void fleet.world
      .until(() => fleet.service("data/sql").reason.includes(blockedText))
      .then(() => fleet.pair.operate("db-1", "local", { ...moveOrder, to: "db-1" }));
  const started = await fleet.controller.api.patch.start(admin, patchOf("db-1"), null);
  void fleet.disturb(pairNodes);
  const { state, steps } = await fleet.finished(started);
  expect(state).toBe("failed");
  if (fleet.weather === "late")
    expect(steps[0]?.message, "the halt names the first symptom").toContain(blockedText);
};

const drill: Scenario = async (fleet) => {
  const { world, pair, controller, weather } = fleet;
  pair.failCount = 1;
  // The fenced node may boot and reconnect before its peer does.
  if (weather === "rough")
    pair.onFence = (peer) => void fleet.dropLink(peer, world.random.between(5_000, 20_000));
  const request = { targets: ["db-1"], isHard: false, reason: null, ...schedule };
  const started = await controller.api.drills.start(admin, request, null);
  void fleet.disturb(pairNodes);
  const { state, steps } = await fleet.finished(started);
  expect(
    steps.flatMap((step) => drillDataOf(step).progress?.fenceTest?.failure ?? []),
    "a working fence device is blamed",
  ).toEqual([]);
  if (weather !== "rough") expect(state).toBe("done");
  if (state === "done") expect(pair).toMatchObject({ owner: "db-1", isServing: true, paused: new Set() });
};

export const scenarios: Readonly<Record<string, Scenario>> = {
  move,
  harmfulMove,
  moveOnBusyNode,
  powerLoss,
  hostCommands,
  lostAfterAnswer,
  deployProbe,
  deployGroup,
  patchHost,
  patchBehindFirewall,
  drill,
};
