/** Deployments watch the services that they change, and roll back a cluster that they harm. */
import type { DeploymentView, PlanView } from "@bulkhead/api";
import type { Refusal } from "@bulkhead/core/fleet";
import type { ResourceView } from "@bulkhead/core/mscs";
import { sampleGroupView, sampleResourceView } from "@bulkhead/core/mscs/testing/sample";
import { afterEach, beforeAll, describe, expect, it, vi } from "vitest";
import { commandLine } from "../../testing/command-line.ts";
import { fleetYaml } from "../../testing/fleet-file.ts";
import { mscsStatus, ruleView, wlbsStatus } from "../../testing/statuses.ts";
import { eventually, startStory } from "../../testing/story.ts";
import { useTimeTravel } from "../../testing/time-travel.ts";
import { Visitor } from "../../testing/visitor.ts";
import { type ProbingHost, probingHosts, withProbe } from "./testing/probing-hosts.ts";

const travel = useTimeTravel();
const story = startStory();
const good = withProbe("/ok");
const refusal: Refusal = { rule: "R3", severity: "error", objects: [], message: "m", reason: "r", cure: "c" };
let hosts: ReturnType<typeof probingHosts>;
/** Turn it off in a test that holds reports back, or their deadlines would pass too soon. */
let isClockFast = true;

const file = async () => (await story.rig.query<{ yaml: string }>("intent.current")).data.yaml;
const view = async (id: string) => (await story.rig.query<DeploymentView>("deployments.get", { id })).data;
const running = () => hosts.map(({ paths }) => paths.at(-1));
const got = (path: string) =>
  hosts.filter(({ paths }) => paths.includes(path)).map(({ agent }) => agent.name);
const deploymentCount = async () =>
  (await story.rig.query<unknown[]>("deployments.list", { limit: 500 })).data.length;

/** Waits until the controller has the hosts' verdicts. */
const untilHealth = (...healths: string[]) =>
  eventually(async () =>
    expect((await story.snapshot()).services[0]?.nodes.map(({ health }) => health)).toEqual(healths),
  );

async function start(yaml: string, options: object = {}): Promise<string> {
  const { data: plan } = await story.rig.mutate<PlanView>("plans.create", { yaml });
  const order = { planId: plan.id, hash: plan.hash, confirm: true, ...options };
  return (await story.rig.mutate<DeploymentView>("deployments.start", order)).data.id;
}

beforeAll(async () => {
  await story.joinAll();
  story.reportHealthy();
  hosts = probingHosts(story);
  expect((await story.rig.deploy(good)).state).toBe("done");
  for (const host of hosts) host.probe();
  // Runs the clock about six times as fast, in steps that are too short for a report to count as missed.
  const ticker = setInterval(() => {
    if (!isClockFast) return;
    travel(250 / 60_000);
    for (const agent of story.agents.values()) agent.report();
  }, 50);
  return () => clearInterval(ticker);
}, 60_000);

afterEach(async () => {
  isClockFast = true;
  for (const host of hosts) {
    Object.assign(host, { passes: (path: string) => path.startsWith("/ok"), onAccepted: () => {} });
    host.agent.refuseWith = null;
    host.agent.connect();
    host.probe();
  }
  await eventually(async () =>
    expect((await story.snapshot()).nodes.every(({ online }) => online)).toBe(true),
  );
  expect((await story.rig.deploy(good)).state).toBe("done");
  await untilHealth("works", "works", "works");
});

describe("a wrong probe path", () => {
  it("stops at the first host, and only that cluster is rolled back", async () => {
    const yaml = withProbe("/nope", fleetYaml({ groupIp: "10.77.0.51" })).replace(
      "0.100/24]",
      "0.100/24, 10.77.0.101/24]",
    );
    const { code, out, err } = await commandLine(story)(["apply", "-f", "-", "-m", "New check"], yaml);
    const [rollback, failed] = (await story.rig.query<DeploymentView[]>("deployments.list", { limit: 2 }))
      .data;
    const [id, rollbackId] = [failed?.id.slice(0, 8), rollback?.id.slice(0, 8)];
    // The test report shortens values, but not a message.
    expect({ code, out }, `${err}\n${out.slice(out.search(/^deployment /m))}`).toEqual({
      code: 1,
      out: expect.stringContaining(
        `deployment ${id}: rolled back\nWLBS cluster web: port rule web/http stopped working on web-1: `,
      ),
    });
    expect(failed).toMatchObject({
      state: "failed",
      why: expect.stringMatching(new RegExp(`status 404.* Rolled back by deployment ${rollbackId}`)),
      comment: "New check",
      summary: "web: change the probe of web/http; change vips; data: change resource ip in data/sql",
      rollbacks: [{ cluster: "web", id: rollback?.id, state: "done" }],
    });
    expect(rollback).toMatchObject({
      state: "done",
      rollbackOf: failed?.id,
      services: [{ result: "working" }],
    });
    expect(out).toContain("  web-1: rolled back\n  web-2: not changed\n  web-3: not changed");
    expect(out).toContain("  db-1: accepted\n");
    expect([got("/nope"), running()]).toEqual([["web-1"], ["/ok", "/ok", "/ok"]]);
    expect(await file()).toBe(withProbe("/ok", fleetYaml({ groupIp: "10.77.0.51" })));
    expect(story.agent("db-1").bundles.at(-1)?.policy.wall.vips).toHaveLength(1);
  });

  it("is tried on a second host if the first was already down", async () => {
    hosts[0].passes = () => false;
    hosts[0].probe();
    await untilHealth("fails", "works", "works");
    const { why, rollbacks } = await story.rig.deploy(withProbe("/nope-2"));
    expect([got("/nope-2"), rollbacks?.[0]?.state]).toEqual([["web-1", "web-2"], "done"]);
    expect(why).toContain("stopped working on web-2");
  });

  it("is kept without rollback, and reaches the other hosts only if it is applied again", async () => {
    const kept = await story.rig.ended(await start(withProbe("/kept"), { rollback: false }));
    expect(kept).toMatchObject({ state: "failed", rollbacks: [], why: expect.stringContaining("was kept") });
    expect([await file(), ...running()]).toEqual([withProbe("/kept"), "/kept", "/ok", "/ok"]);
    await story.rig.ended(await start(withProbe("/kept"), { rollback: false }));
    expect(running()).toEqual(["/kept", "/kept", "/kept"]);
  });

  it("that an earlier deployment left in the file is rolled back to what last worked", async () => {
    await story.rig.ended(await start(withProbe("/left"), { rollback: false }));
    expect((await story.rig.deploy(withProbe("/left"))).rollbacks).toMatchObject([{ state: "done" }]);
    expect([await file(), got("/left")]).toEqual([good, ["web-1", "web-2"]]);
  });
});

describe("a deployment is rolled back", () => {
  const harmed = { why: expect.stringContaining("on web-1: status 404"), rollbacks: [{ state: "done" }] };
  const onceAccepted = (act: (host: ProbingHost) => void) => {
    hosts[0].onAccepted = () => {
      hosts[0].onAccepted = () => {};
      act(hosts[0]);
    };
  };

  it("if the controller reads a failure and the recovery together", async () => {
    onceAccepted((host) => {
      for (const isUp of [false, true]) Object.assign(host, { passes: () => isUp }).probe();
    });
    expect(await story.rig.deploy(withProbe("/ok-flap"))).toMatchObject(harmed);
    expect(got("/ok-flap")).toEqual(["web-1"]);
  });

  it("at the first host, if that stalls before its new probe has a verdict", async () => {
    onceAccepted(({ agent }) => {
      const leftOver = wlbsStatus({ rules: [ruleView({ health: "healthy" })], pendingProbes: ["http"] });
      let reports = 0;
      const stall = vi.spyOn(agent, "report").mockImplementation(() => {
        agent.status = leftOver;
        if (++reports === 12) stall.mockRestore();
      });
    });
    expect(await story.rig.deploy(withProbe("/late"))).toMatchObject(harmed);
    expect(got("/late")).toEqual(["web-1"]);
  });

  it("if only the agent saw the failure", async () => {
    onceAccepted(({ agent }) => {
      const probeFailures = [{ rule: "http", text: "status 404" }];
      agent.status = wlbsStatus({ rules: [ruleView({ health: "healthy" })], probeFailures });
    });
    expect(await story.rig.deploy(withProbe("/ok-unseen"))).toMatchObject(harmed);
  });

  it("if there were no current reports when it started", async () => {
    for (const { agent } of hosts) agent.isWelcome = false;
    await story.snapshot();
    travel(5 / 60);
    const id = await start(withProbe("/stalled"));
    await eventually(async () =>
      expect(JSON.stringify((await story.rig.query("jobs.get", { id })).data)).toContain("Waiting for"),
    );
    for (const { agent } of hosts) agent.isWelcome = true;
    expect(await story.rig.ended(id)).toMatchObject(harmed);
  });
});

describe("is no reason to roll back:", () => {
  it("a new rule without a server, or its removal", async () => {
    const rule = "      api: { ports: 81, protocol: tcp, probe: { http: { path: /new, periodMs: 100 } } }\n";
    expect(await story.rig.deploy(good.replace("mscs:", `${rule}mscs:`))).toMatchObject({
      state: "done",
      why: expect.stringMatching(
        /port rule web\/api doesn't work yet on web-1, web-2 and web-3: .*status 404/,
      ),
      services: [{ name: "api", result: "never-worked" }],
    });
    expect(await story.rig.deploy(good)).toMatchObject({ state: "done", why: null, services: [] });
  });

  it("a service that was already broken", async () => {
    for (const host of hosts) Object.assign(host, { passes: () => false }).probe();
    await untilHealth("fails", "fails", "fails");
    expect(await story.rig.deploy(withProbe("/ok-2"))).toMatchObject({
      state: "done",
      services: [{ result: "already-broken" }],
    });
  });

  it("a host that goes offline during the watch, but the deployment stops", { tags: "long" }, async () => {
    hosts[0].onAccepted = () => void hosts[0].agent.disconnect().then(() => hosts[0].probe());
    const id = await start(withProbe("/ok-3"));
    await eventually(async () => expect((await view(id)).nodes[0]?.state).toBe("accepted"));
    await expect.poll(async () => (await view(id)).state, { timeout: 40_000, interval: 500 }).toBe("failed");
    expect(await view(id)).toMatchObject({ rollbacks: [], services: [{ result: "unverified" }] });
    expect(got("/ok-3")).toEqual(["web-1"]);
  });
});

describe("a rollback", () => {
  it("replaces a deployment that is queued behind the harmful one, and survives a restart", async () => {
    isClockFast = false;
    // The probe fails only once both deployments exist.
    hosts[0].passes = () => true;
    const send = hosts[0].agent.send;
    hosts[0].agent.send = (frame) => (frame.type === "status" ? undefined : send(frame));
    const first = await start(withProbe("/queued"));
    const second = await start(withProbe("/queued").replace("heartbeat: fast", "heartbeat: nlb"));
    await eventually(() => expect(got("/queued")).toEqual(["web-1"]));
    hosts[0].agent.send = (frame) => (frame.type === "bundleResult" ? undefined : send(frame));
    Object.assign(hosts[0], { passes: (path: string) => path === "/ok" }).probe();
    await eventually(() => expect(running()).toEqual(["/ok", "/ok", "/ok"]));
    const count = await deploymentCount();
    const { id: rollback } = (await view(first)).rollbacks?.[0] ?? {};
    expect((await story.rig.mutate("deployments.cancel", { id: rollback })).status).toBe(409);

    await story.rig.restart();
    hosts[0].agent.send = send;
    hosts[0].probe();
    for (const agent of story.agents.values()) {
      await agent.disconnect();
      Object.assign(agent, { baseUrl: story.rig.controller.url }).connect();
    }
    expect((await story.rig.ended(first)).rollbacks).toEqual([
      { cluster: "web", id: rollback, state: "done" },
    ]);
    expect(await view(second)).toMatchObject({
      state: "failed",
      why: expect.stringContaining(`based on deployment ${first.slice(0, 8)}`),
    });
    expect([await file(), got("/queued"), await deploymentCount()]).toEqual([good, ["web-1"], count]);
  });

  it("that a host refuses is reported, and not repeated", async () => {
    hosts[0].onAccepted = () => (hosts[0].agent.refuseWith = refusal);
    const count = await deploymentCount();
    expect(await story.rig.deploy(withProbe("/stuck"))).toMatchObject({
      state: "failed",
      why: expect.stringMatching(/The rollback \(deployment \w+\) failed .* web-1 refused its policy/),
      rollbacks: [{ state: "failed" }],
    });
    expect([await file(), await deploymentCount()]).toEqual([good, count + 2]);
  });

  it("happens once if the probe flaps", async () => {
    const count = await deploymentCount();
    let flapping: NodeJS.Timeout | undefined;
    let isUp = true;
    hosts[0].onAccepted = () => {
      hosts[0].passes = () => (isUp = !isUp);
      flapping ??= setInterval(() => hosts[0].probe(), 250);
    };
    const { state, rollbacks } = await story.rig.deploy(withProbe("/ok-4"));
    clearInterval(flapping);
    expect([state, rollbacks?.length, await deploymentCount()]).toEqual(["failed", 1, count + 2]);
    expect([await file(), got("/ok-4")]).toEqual([good, ["web-1"]]);
  });

  it("says so if the service does not recover", async () => {
    hosts[0].onAccepted = () => (hosts[0].passes = () => false);
    expect(await story.rig.deploy(withProbe("/ok-5"))).toMatchObject({
      why: expect.stringContaining("still doesn't work on web-1"),
      rollbacks: [{ state: "failed" }],
    });
  });

  it("restores the earlier value of a secret", async () => {
    const yaml = good.replace(
      /http: \{ path.*?\}/,
      "script: { command: /bin/check, args: ['${secret:key}'], periodMs: 100 }",
    );
    await story.rig.mutate("secrets.set", { name: "key", value: "the-right-value" });
    const value = ({ agent }: ProbingHost) => Object.values(agent.secrets.at(-1)?.named ?? {}).join();
    for (const host of hosts) host.passes = () => value(host) !== "the-wrong-value";
    expect((await story.rig.deploy(yaml)).state).toBe("done");
    await story.rig.mutate("secrets.set", { name: "key", value: "the-wrong-value" });
    expect((await story.rig.deploy(yaml)).rollbacks).toMatchObject([{ state: "done" }]);
    expect(hosts.map(value)).toEqual(hosts.map(() => "the-right-value"));
  });
});

describe("on a pair", () => {
  const online = ["disk", "ip", "db"].map((name) => sampleResourceView({ name }));
  const failure = {
    state: "failed",
    failCount: 1,
    lastFailure: "exit status 1",
    failureLog: ["bad port"],
  } as const;
  const report = (state: "online" | "partial" | "failed", resources: object[]) => {
    const groups = [sampleGroupView({ state, resources: resources as ResourceView[] })];
    for (const name of ["db-1", "db-2"]) story.agent(name).status = mscsStatus(name, { groups, dc: "db-2" });
  };
  const sentTo = (name: string) => story.agent(name).bundles.length;
  afterEach(() => ["db-1", "db-2"].forEach((name) => (story.agent(name).status = mscsStatus(name))));

  it("a resource that stops working is rolled back, at the coordinator first", async () => {
    report("online", online);
    const [first, second] = [sentTo("db-2"), sentTo("db-1")];
    const id = await start(good.replace("/srv/sql/data", "/srv/sql/typo"));
    await eventually(() => expect(sentTo("db-2")).toBe(first + 1));
    report("failed", [...online.slice(0, 2), { ...online[2], ...failure }]);
    await eventually(() => expect(sentTo("db-2")).toBe(first + 2));
    expect(sentTo("db-1")).toBe(second);
    report("online", online);
    expect(await story.rig.ended(id)).toMatchObject({
      services: [{ name: "sql", result: "harmed", log: ["bad port"] }],
      rollbacks: [{ cluster: "data", state: "done" }],
    });
    expect(await file()).toBe(good);
  });

  it("a new timing that stops the group a moment after the second node has it is rolled back", async () => {
    report("online", online);
    const [first, second] = [sentTo("db-2"), sentTo("db-1")];
    const id = await start(good.replace("tokenMs: 1000", "tokenMs: 30000"));
    await eventually(() => expect(sentTo("db-1")).toBe(second + 1));
    const sentAt = Date.now();
    await eventually(() => expect(Date.now() - sentAt).toBeGreaterThan(10_000));
    report("failed", [...online.slice(0, 2), { ...online[2], ...failure }]);
    await eventually(() => expect(sentTo("db-2")).toBe(first + 2));
    report("online", online);
    expect(await story.rig.ended(id)).toMatchObject({
      services: [{ name: "sql", result: "harmed" }],
      rollbacks: [{ cluster: "data", state: "done" }],
    });
  });

  it("a new resource that cannot start fails the deployment with its log, and is kept", async () => {
    report("online", online);
    const yaml = `${good}          exporter: { type: genericService, unit: exporter.service }\n`;
    const sent = sentTo("db-2");
    const applied = commandLine(story)(["apply", "-f", "-"], yaml);
    await eventually(() => expect(sentTo("db-2")).toBe(sent + 1));
    report("partial", [
      ...online,
      { ...sampleResourceView({ name: "exporter" }), ...failure, trial: "failed" },
    ]);
    expect(await applied).toMatchObject({
      code: 1,
      out: expect.stringMatching(
        /: failed\n.*resource exporter failed: exit status 1.*\| bad port.*db-1: accepted/s,
      ),
    });
    expect(await file()).toBe(yaml);
  });

  it("a group without resources is deployed, but not sent to Pacemaker", async () => {
    const { state } = await story.rig.deploy(`${good}      reports: { resources: {} }\n`);
    expect([state, (await story.snapshot()).mscs[0]?.groups.length]).toEqual(["done", 2]);
    expect(story.agent("db-1").bundles.at(-1)?.policy).toMatchObject({ mscs: { groups: [{ name: "sql" }] } });
  });
});

it("undo reverts one deployment and keeps later ones, unless they conflict", async () => {
  const token = (ms: number, yaml = good) => yaml.replace("tokenMs: 1000", `tokenMs: ${ms}`);
  const slow = (yaml: string) => yaml.replace("heartbeat: fast", "heartbeat: nlb");
  const early = await story.rig.deploy(token(2000));
  const { id } = await story.rig.deploy(token(2500));
  await story.rig.deploy(slow(token(2500)));
  const refused = await story.rig.mutate("deployments.planUndo", { id: early.id });
  expect(refused.refusals).toMatchObject([
    { rule: "B-undo", reason: expect.stringContaining("mscs.data.tokenMs") },
  ]);

  const grant = { name: "data", role: "admin", clusters: ["data"] };
  const limited = new Visitor(
    story,
    (await story.rig.mutate<{ token: string }>("tokens.create", grant)).data.token,
  );
  const { status, text } = await limited.mutate("deployments.planUndo", { id });
  expect([status, text.includes("web-1")]).toEqual([200, false]);

  expect(await commandLine(story)(["deployments", "undo", id.slice(0, 6)])).toMatchObject({
    code: 0,
    out: expect.stringContaining(`Comment: Undo deployment ${id.slice(0, 8)}`),
  });
  expect(await file()).toBe(slow(token(2000)));
  const again = await story.rig.mutate("deployments.planUndo", { id });
  expect(again.refusals[0]?.reason).toBe("Its changes have already been reverted.");
});
