/** Releases on a real controller and database, with simulated agents. Each case continues from the versions of the one before. */
import type { FleetSnapshot, JobView, PlanView, ReleaseOutput } from "@bulkhead/api";
import type { ReleasePlan } from "@bulkhead/core/releases";
import { startTestServer, type TestDatabase, type TestServer } from "@bulkhead/db/testing/database";
import type { ReleaseCall } from "@bulkhead/protocol";
import { afterAll, afterEach, beforeAll, beforeEach, expect, it, vi } from "vitest";
import { JobSimulation } from "../jobs/testing/job-simulation.ts";
import { machineNames, members, simulatedYaml } from "../jobs/testing/simulated-fleet.ts";

vi.setConfig({ testTimeout: 180_000, hookTimeout: 180_000 });
let server: TestServer;
let database: TestDatabase;
let fleet: JobSimulation;
/** For example "install 2 web-1". */
let calls: string[];
/** The calls that exit with an error, and those that leave the probe failing. */
let [failing, breaking]: [string[], string[]] = [[], []];

function script({ phase, version, node }: ReleaseCall): "done" | "failed" {
  const call = `${phase} ${version} ${node}`;
  const machine = fleet.machine(node);
  calls.push(call);
  if (phase === "install" && !machine.isStopped) fleet.violations.push(`${call} without a drain`);
  if (phase === "install") machine.isBroken = breaking.includes(call);
  return failing.includes(call) ? "failed" : "done";
}

beforeAll(async () => {
  server = await startTestServer();
  database = await server.fresh();
  fleet = new JobSimulation(database);
  await fleet.open();
  fleet.approvals.add({ work: "patch", nodes: [...members.web, ...members.shop] });
});
afterAll(async () => {
  await fleet.close();
  await database.close();
  await server.stop();
});
beforeEach(() => {
  [calls, failing, breaking] = [[], [], []];
  for (const machine of fleet.machines.values()) machine.script = script;
});
afterEach(() => expect(fleet.violations).toEqual([]));

async function start(version: string | null, more: object = {}): Promise<string> {
  const { data, message } = await fleet.rig.mutate<JobView>("releases.start", {
    cluster: "web",
    version,
    ...more,
  });
  expect(message).toBe("");
  return data.id;
}

const job = async (id: string): Promise<JobView> => (await fleet.rig.query<JobView>("jobs.get", { id })).data;

async function ended(id: string): Promise<JobView> {
  await fleet.until(async () => expect((await job(id)).state).not.toBe("running"));
  return await job(id);
}

/** Returns within a second of the call. */
async function untilCalled(call: string): Promise<void> {
  for (let left = 900; left > 0 && !calls.includes(call); left--) await fleet.pass(1);
  expect(calls).toContain(call);
}

const release = async (version: string | null, more?: object): Promise<JobView> =>
  ended(await start(version, more));
const snapshot = async (): Promise<FleetSnapshot> =>
  (await fleet.rig.query<FleetSnapshot>("fleet.snapshot")).data;

async function problems(): Promise<string[]> {
  const all = (await snapshot()).problems;
  return all
    .filter(({ code }) => code === "version-differs" || code === "patch-halted")
    .map(({ message }) => message);
}

async function expectAllServing(version: string): Promise<void> {
  const cluster = (await snapshot()).wlbs.find(({ name }) => name === "web");
  expect(cluster?.version).toBe(version);
  expect(cluster?.hosts.map((host) => [host.version, host.unfinishedVersion])).toEqual([
    [version, undefined],
    [version, undefined],
  ]);
  expect(members.web.filter((name) => !fleet.machine(name).isWorking)).toEqual([]);
  expect(await problems()).toEqual([]);
}

it("refuses bad versions, a catch-up without a version, and a missing script", async () => {
  const refusals = async (version: string | null): Promise<unknown> =>
    (await fleet.rig.mutate<ReleasePlan>("releases.plan", { cluster: "WEB", version })).data.refusals;
  for (const version of ["", "-rf", "a\nb", "x".repeat(129), 1.1])
    expect((await fleet.rig.mutate("releases.start", { cluster: "web", version })).status).toBe(400);
  expect((await fleet.rig.mutate("releases.start", { cluster: "data", version: "1" })).status).toBe(404);
  expect(await refusals(null)).toMatchObject([{ rule: "B-patch-request" }]);
  fleet.machine("web-2").script = null;
  expect(await refusals("1")).toMatchObject([{ rule: "B-patch-node", objects: [{ name: "web-2" }] }]);
  expect((await fleet.rig.mutate("releases.start", { cluster: "web", version: "1" })).status).toBe(409);
  expect(calls).toEqual([]);
});

it("leaves the host out if a first release fails without a previous version", async () => {
  breaking = ["install 1 web"];
  failing = ["install 1 shop-2"];
  const { state, message } = await release("1", { cluster: "shop" });
  expect(state).toBe("failed");
  expect(message).toMatch(/shop-2 stays out of service.*shop-2 could not go back/);
  expect(await problems()).toEqual([expect.stringContaining("The release halted")]);
  const again = await fleet.rig.mutate("releases.start", { cluster: "shop", version: "2" });
  expect(again.refusals).toMatchObject([{ message: "web is the last serving host of shop" }]);
  await fleet.rig.mutate("wlbs.command", { cluster: "shop", host: "shop-2", verb: "start" });
  await fleet.until(async () => expect(await problems()).toEqual([]));
});

it("returns a failed first release to the version in from", async () => {
  failing = ["install 1 web-1"];
  const { id, message } = await release("1", { from: "0.9" });
  expect(calls).toEqual(["migrate 1 web-1", "install 1 web-1", "install 0.9 web-1"]);
  expect(message).toMatch(/"no such file"\. web-1 went back to 0\.9\. The migration was not undone\./);
  expect((await fleet.rig.query<ReleaseOutput[]>("releases.output", { id })).data).toEqual([
    { step: "web-1", node: "web-1", output: "unpacking\nno such file\n" },
  ]);
});

it("queues releases, and decides what each installs when it has its turn", async () => {
  const ids = [await start("1"), await start("1.10"), await start("1.10")];
  const jobs: JobView[] = [];
  for (const id of ids) jobs.push(await ended(id));
  expect(jobs.map(({ state, release }) => [state, release?.previous, release?.isCatchUp])).toEqual([
    ["done", null, false],
    ["done", "1", false],
    ["done", "1.10", true],
  ]);
  expect(calls).toEqual(
    ["1", "1.10"].flatMap((v) => [`migrate ${v} web-1`, `install ${v} web-1`, `install ${v} web-2`]),
  );
  await expectAllServing("1.10");
});

it("changes no host if the migration fails", async () => {
  failing = ["migrate 2 web-1"];
  expect(await release("2")).toMatchObject({
    state: "failed",
    message: expect.stringContaining("No host was changed."),
  });
  expect(calls).toEqual(failing);
  await expectAllServing("1.10");
});

it("undoes a broken release before a queued one, across restarts of the controller", async () => {
  breaking = ["install 2 web-2"];
  const [broken, next] = [await start("2"), await start("3")];
  const expected = [
    "migrate 2 web-1",
    "install 2 web-1",
    "install 2 web-2",
    "install 1.10 web-2",
    "install 1.10 web-1",
  ];
  for (const call of expected) {
    await untilCalled(call);
    await fleet.restart();
  }
  expect(await ended(broken)).toMatchObject({
    state: "failed",
    message: expect.stringMatching(/web-2 is not healthy after 30 s.*web-2 and web-1 went back to 1\.10/),
  });
  expect(await ended(next)).toMatchObject({ state: "done", release: { previous: "1.10" } });
  expect(calls).toEqual([...expected, "migrate 3 web-1", "install 3 web-1", "install 3 web-2"]);
  await expectAllServing("3");
});

it("undoes a canceled release", async () => {
  const id = await start("4");
  await untilCalled("install 4 web-2");
  await fleet.rig.mutate("jobs.cancel", { id });
  expect(await ended(id)).toMatchObject({ state: "canceled", release: { isUndone: true } });
  expect(calls.slice(3)).toEqual(["install 3 web-2", "install 3 web-1"]);
  await expectAllServing("3");
});

it("repairs a cluster whose probes all fail", async () => {
  for (const name of members.web) fleet.machine(name).isBroken = true;
  await fleet.settle();
  expect((await release("5")).state).toBe("done");
  await expectAllServing("5");
});

it("names a host with another version, keeps clients from it, and catches up only that host automatically", async () => {
  fleet.machine("web-2").installed = { cluster: "web", version: "3", unfinished: null };
  await fleet.settle();
  expect(await problems()).toEqual(["web-2 has version 3. The version of web is 5."]);
  expect(members.web.map((name) => fleet.machine(name).behindHosts)).toEqual([[2], [2]]);
  await untilCalled("install 5 web-2");
  // It waits for the automatic one, and finds nothing to do.
  expect((await release(null)).state).toBe("done");
  expect(calls).toEqual(["install 5 web-2"]);
  expect(members.web.map((name) => fleet.machine(name).behindHosts)).toEqual([[], []]);
  await expectAllServing("5");
});

it("takes a host that has missed a release first, and never leaves the clients to it", async () => {
  fleet.machine("web-2").installed = { cluster: "web", version: "3", unfinished: null };
  // Without the script, it cannot catch up.
  fleet.machine("web-2").script = null;
  await fleet.settle();
  const refused = await fleet.rig.mutate("patch.start", { targets: ["web-1"], update: "manual" });
  expect(refused.refusals).toMatchObject([
    { message: "web-1 is the last healthy host with the current version of web" },
  ]);
  fleet.machine("web-2").script = script;
  expect((await release("5.0")).state).toBe("done");
  expect(calls).toEqual(["migrate 5.0 web-1", "install 5.0 web-2", "install 5.0 web-1"]);
});

it("ends only once the other hosts keep clients from a host that it has skipped", async () => {
  const [first, lost] = [fleet.machine("web-1"), fleet.machine("web-2")];
  const [answer, obey] = [first.answer, lost.answer];
  first.answer = (command) =>
    command.verb === "wlbs.behind" ? { code: "failed", message: "Busy." } : answer(command);
  lost.answer = (command) => {
    if (command.verb !== "wlbs.drainstop") return obey(command);
    lost.answer = obey;
    lost.isStopped = true;
    void lost.disconnect();
    return null;
  };
  const id = await start("5.1");
  await fleet.until(async () => expect((await job(id)).steps[2]?.state).toBe("skipped"));
  await fleet.pass(20);
  expect((await job(id)).state).toBe("running");
  first.answer = answer;
  expect(await ended(id)).toMatchObject({
    state: "done",
    message: expect.stringContaining("Skipped: web-2."),
  });
  expect(first.behindHosts).toEqual([2]);

  lost.isStopped = false;
  lost.connect();
  await untilCalled("install 5.1 web-2");
  expect((await release("5")).state).toBe("done");
  await expectAllServing("5");
});

it("starts no migration until the node of the last one says that it has ended", async () => {
  const refusals = async (version: string | null): Promise<string[]> => {
    const { data } = await fleet.rig.mutate<ReleasePlan>("releases.plan", { cluster: "web", version });
    return data.refusals.map(({ message }) => message);
  };
  const host = fleet.machine("web-1");
  host.updateState = "running";
  const [slow, queued] = [await start("6", { updateTimeoutS: 10 }), await start("6")];
  expect((await ended(slow)).message).toContain("still running after 10 s");
  expect((await ended(queued)).message).toContain("An earlier migration is still running on web-1");
  await fleet.restart();
  expect(await refusals("6")).toEqual(["An earlier migration is still running on web-1"]);
  expect(await refusals(null)).toEqual([]);
  host.updateState = "silent";
  expect(await refusals("6")).toEqual(["An earlier migration may still be running on web-1"]);
  expect(calls).toEqual(["migrate 6 web-1"]);

  host.updateState = null;
  failing = ["migrate 6 web-1"];
  expect((await release("6")).message).toContain("The migration failed on web-1.");
  host.updateState = "silent";
  expect(await refusals("6")).toEqual([]);
  host.updateState = null;
});

it("waits in an undo for a host that starts slowly", async () => {
  breaking = ["install 7 web-1", "install 5 web-1"];
  const id = await start("7");
  await untilCalled("install 5 web-1");
  await fleet.pass(100);
  expect(fleet.machine("web-1").isStopped).toBe(true);
  fleet.machine("web-1").isBroken = false;
  expect((await ended(id)).message).toContain("web-1 went back to 5.");
  await expectAllServing("5");
});

it("starts a host whose probes outlast the undo, so that it serves once they pass", async () => {
  breaking = ["install 7 web-1", "install 5 web-1"];
  expect((await release("7")).message).toContain("It gets clients as soon as its probes pass.");
  fleet.machine("web-1").isBroken = false;
  await fleet.settle();
  await expectAllServing("5");
});

/** Much longer than a host's step takes on the fast clock. */
const slowStart = { healthTimeoutS: 180 };

it("goes back if a worker crashes after the last host has returned", async () => {
  const yaml = simulatedYaml({ web: 80, shop: 80 }).replace(
    "    rules:",
    "    workers: { jobs: { unit: jobs.service } }\n    rules:",
  );
  fleet.approvals.add({ work: "policy", nodes: machineNames });
  const { data: plan } = await fleet.rig.mutate<PlanView>("plans.create", { yaml });
  await fleet.rig.mutate("deployments.start", { planId: plan.id, hash: plan.hash });
  await fleet.until(async () => expect(await fleet.jobs()).toEqual([]));
  for (const machine of fleet.machines.values())
    machine.hasWorkerCrashed = (afterMs) => machine.installed?.version === "8" && afterMs >= 150_000;

  const { state, message, steps } = await release("8", slowStart);
  expect(state).toBe("failed");
  expect(steps.find((step) => step.state === "failed")?.name).toBe("Workers");
  expect(message).toMatch(
    /web\/jobs does not keep running with 8\..*status 1.*web-1 and web-2 went back to 5/,
  );
  await expectAllServing("5");
});

it("watches a worker again after a restart of the controller, and undoes a release that is canceled then", async () => {
  const watching = (id: string): Promise<void> =>
    fleet.until(async () => expect((await job(id)).steps[3]?.state).toBe("running"));
  const id = await start("9", slowStart);
  await watching(id);
  await fleet.restart();
  await fleet.pass(120);
  expect((await job(id)).state).toBe("running");
  expect((await ended(id)).steps[3]).toMatchObject({ message: "web/jobs has run on web-1 for 3 min." });
  await expectAllServing("9");

  const canceled = await start("10", slowStart);
  await watching(canceled);
  await fleet.rig.mutate("jobs.cancel", { id: canceled });
  expect(await ended(canceled)).toMatchObject({ state: "canceled", release: { isUndone: true } });
  await expectAllServing("9");
});
