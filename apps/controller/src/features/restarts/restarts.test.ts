/** Changes of an application's settings on a real controller and database, with simulated agents. Each case continues from the one before. */

import type { DeploymentView, FleetSnapshot, JobView, PlanView } from "@bulkhead/api";
import { serviceWithLog } from "@bulkhead/api/conditions";
import { startTestServer, type TestDatabase, type TestServer } from "@bulkhead/db/testing/database";
import * as fc from "fast-check";
import { afterAll, afterEach, beforeAll, beforeEach, expect, it, vi } from "vitest";
import { JobSimulation } from "../jobs/testing/job-simulation.ts";
import { machineNames, members, simulatedYaml } from "../jobs/testing/simulated-fleet.ts";

vi.setConfig({ testTimeout: 180_000, hookTimeout: 180_000 });
let server: TestServer;
let database: TestDatabase;
let fleet: JobSimulation;
/** For example "web-1 blue", with the value of MODE. */
let restarts: string[];
/** The restarts in which the unit exits, and those that leave the probe failing. */
let [failing, breaking]: [string[], string[]] = [[], []];

beforeAll(async () => {
  server = await startTestServer();
  database = await server.fresh();
  fleet = new JobSimulation(database);
  await fleet.open();
  fleet.approvals.add({ work: "patch", nodes: members.web }).add({ work: "policy", nodes: machineNames });
  for (const machine of members.web.map((name) => fleet.machine(name)))
    machine.restart = (application) => {
      const call = `${machine.name} ${application?.environment["MODE"] ?? "none"}`;
      restarts.push(call);
      if (!machine.isStopped) fleet.violations.push(`${call} without a drain`);
      machine.isBroken = [...failing, ...breaking].includes(call);
      return failing.includes(call) ? "failed" : "done";
    };
});
afterAll(async () => {
  await fleet.close();
  await database.close();
  await server.stop();
});
beforeEach(() => {
  [restarts, failing, breaking] = [[], [], []];
  fleet.machine("web-1").hasWorkerCrashed = () => false;
});
afterEach(() => expect(fleet.violations).toEqual([]));

/** More fields of the cluster. */
let more = "";

async function start(mode: string | null): Promise<string> {
  const application = `    application: { units: [shop], environment: { MODE: "${mode}" } }\n`;
  const yaml = simulatedYaml({ web: 80, shop: 80 }).replace(
    "  web:\n",
    (key) => key + more + (mode ? application : ""),
  );
  const { data: plan } = await fleet.rig.mutate<PlanView>("plans.create", { yaml });
  const { data, message } = await fleet.rig.mutate<DeploymentView>("deployments.start", {
    planId: plan.id,
    hash: plan.hash,
    confirm: mode === null,
  });
  expect(message).toBe("");
  return data.id;
}

async function ended(id: string): Promise<DeploymentView> {
  await fleet.until(async () => expect(await fleet.jobs()).toEqual([]));
  return (await fleet.rig.query<DeploymentView>("deployments.get", { id })).data;
}

const deploy = async (mode: string | null): Promise<DeploymentView> => ended(await start(mode));

async function untilRestarted(call: string): Promise<void> {
  for (let left = 900; left > 0 && !restarts.includes(call); left--) await fleet.pass(1);
  expect(restarts).toContain(call);
}

async function problems(): Promise<string[]> {
  await fleet.settle();
  const { data } = await fleet.rig.query<FleetSnapshot>("fleet.snapshot");
  return data.problems
    .filter(({ code }) => /settings-differ|patch-halted/.test(code))
    .map(({ message }) => message);
}

async function expectAllServing(): Promise<void> {
  expect(members.web.filter((name) => !fleet.machine(name).isWorking)).toEqual([]);
  expect(await problems()).toEqual([]);
}

it("refuses to restart a cluster without an application", async () => {
  const { message } = await fleet.rig.mutate("releases.restart", { cluster: "web" });
  expect(message).toContain("names no application for web");
});

it("takes the first settings back if the application cannot start with them", async () => {
  failing = ["web-1 red"];
  expect(await deploy("red")).toMatchObject({ state: "failed", rollbacks: [{ state: "done" }] });
  expect(restarts).toEqual(["web-1 red", "web-1 none"]);
  await expectAllServing();
});

it("restarts one drained host at a time", async () => {
  expect(await deploy("blue")).toMatchObject({
    state: "done",
    why: expect.stringContaining("on web-1 and web-2"),
  });
  expect(restarts).toEqual(["web-1 blue", "web-2 blue"]);
  await expectAllServing();
});

it("goes back when the last host fails, across restarts of the controller", async () => {
  breaking = ["web-2 red"];
  const id = await start("red");
  const expected = ["web-1 red", "web-2 red", "web-2 blue", "web-1 blue"];
  for (const call of expected) {
    await untilRestarted(call);
    await fleet.restart();
  }
  expect(await ended(id)).toMatchObject({
    state: "failed",
    why: expect.stringContaining("web-2 is not healthy after 30 s"),
    rollbacks: [{ state: "done" }],
    failedRestarts: [{ node: "web-2" }],
  });
  expect(restarts).toEqual(expected);
  expect((await fleet.rig.query<{ yaml: string }>("intent.current")).data.yaml).toContain("blue");
  await expectAllServing();
});

it("rolls a secret's new value out, and goes back to the earlier value", async () => {
  const reference = (version: string): string => `\${secret:mode${version}}`;
  await fleet.rig.mutate("secrets.set", { name: "mode", value: "first value" });
  await deploy(reference(""));
  await fleet.rig.mutate("secrets.set", { name: "mode", value: "second value" });
  restarts = [];
  failing = [`web-1 ${reference("@2")}`];
  const message = "cannot log in with second value";
  fleet.machine("web-1").journal = [{ at: 1, priority: 3, source: "shop", message, isCut: false }];
  const deployment = await deploy(reference(""));
  expect(deployment).toMatchObject({ state: "failed", rollbacks: [{ state: "done" }] });
  const { job: id, node } = deployment.failedRestarts![0]!;
  const { output } = (await fleet.rig.query<{ output: string }>("patch.output", { id, node })).data;
  expect(output).toMatch(/^The log of shop.service:\ncannot log in with \S+\n$/);
  expect(output).not.toContain("second value");
  // Viewers can read the deployment, but no logs.
  expect(JSON.stringify(deployment)).not.toContain("cannot log in");
  expect(restarts).toEqual([...failing, `web-1 ${reference("@1")}`]);
  await expectAllServing();
});

it("points the problem of a failing host at the application, with its log", async () => {
  const host = fleet.machine("web-2");
  host.journal = [{ at: 1, priority: 3, source: "shop", message: "out of memory", isCut: false }];
  host.isBroken = true;
  await fleet.until(async () => {
    const { services, problems } = (await fleet.rig.query<FleetSnapshot>("fleet.snapshot")).data;
    const problem = problems.find(({ code }) => code === "probe-fails");
    expect(problem && serviceWithLog(services, problem)?.log).toEqual(["out of memory"]);
    expect(services.find(({ id }) => id === "web/http")).toMatchObject({
      applicationUnits: ["shop.service"],
      fix: expect.stringContaining("--unit shop.service"),
      log: ["out of memory"],
    });
  });
  host.isBroken = false;
  await expectAllServing();
});

it("stops after the host that is taken when the deployment is canceled, and a restart finishes the change", async () => {
  const id = await start("green");
  await untilRestarted("web-1 green");
  await fleet.rig.mutate("jobs.cancel", { id });
  await ended(id);
  expect(await problems()).toEqual(["The application on web-2 has not restarted with the settings of web."]);
  const { data } = await fleet.rig.mutate<JobView>("releases.restart", { cluster: "web" });
  await ended(id);
  expect((await fleet.rig.query<JobView>("jobs.get", { id: data.id })).data.state).toBe("done");
  expect(restarts).toEqual(["web-1 green", "web-1 green", "web-2 green"]);
  await expectAllServing();
});

it("restarts a host that has missed a change when it is back", async () => {
  const id = await start("gray");
  await untilRestarted("web-1 gray");
  await fleet.until(() => expect(fleet.machine("web-1").isWorking).toBe(true));
  const host = fleet.machine("web-2");
  // Its peer no longer hears it.
  host.isStopped = true;
  await host.disconnect();
  expect(await ended(id)).toMatchObject({ state: "done", why: expect.stringContaining("Skipped: web-2") });
  host.isStopped = false;
  host.connect();
  await untilRestarted("web-2 gray");
  await ended(id);
  await expectAllServing();
});

it("ends with every host serving the fleet file's settings, in seeded random histories", async () => {
  const change = fc.record({
    fault: fc.constantFrom("none", "exit", "probe"),
    host: fc.constantFrom(...members.web),
    restartsAfterS: fc.option(fc.nat(40), { freq: 2 }),
  });
  let expected = "gray";
  const history = await fc.sample(change, { seed: 98, numRuns: 6 });
  for (const [round, { fault, host, restartsAfterS }] of history.entries()) {
    const mode = `round-${round}`;
    failing = fault === "exit" ? [`${host} ${mode}`] : [];
    breaking = fault === "probe" ? [`${host} ${mode}`] : [];
    const id = await start(mode);
    if (restartsAfterS !== null) await fleet.pass(restartsAfterS).then(() => fleet.restart());
    expect((await ended(id)).state, mode).toBe(fault === "none" ? "done" : "failed");
    if (fault === "none") expected = mode;
    for (const name of members.web)
      expect(restarts.findLast((call) => call.startsWith(name)) ?? `${name} gray`).toBe(
        `${name} ${expected}`,
      );
    await expectAllServing();
  }
});

it("goes back if a worker crashes with the new settings after the last host has returned", async () => {
  await deploy("calm");
  more = "    workers: { jobs: { unit: jobs.service } }\n";
  expect((await deploy("calm")).state).toBe("done");
  restarts = [];
  const id = await start("wild");
  await untilRestarted("web-1 wild");
  await fleet.until(async () =>
    expect((await fleet.rig.query<JobView>("jobs.get", { id })).data.steps[0]?.message).toContain("Workers"),
  );
  fleet.machine("web-1").hasWorkerCrashed = () => !restarts.includes("web-1 calm");
  expect(await ended(id)).toMatchObject({
    why: expect.stringContaining("web/jobs does not keep running with the new settings"),
    rollbacks: [{ state: "done" }],
  });
  expect(restarts.slice(2).sort()).toEqual(["web-1 calm", "web-2 calm"]);
  await expectAllServing();
});

it("restarts the application without its environment when the file no longer names it", async () => {
  expect((await deploy(null)).state).toBe("done");
  expect(restarts.sort()).toEqual(["web-1 none", "web-2 none"]);
  await expectAllServing();
});
