/** Two teams deploy to one fleet: neither advances the other's stopped rollout, and they wait only on the same cluster. */
import type { DeploymentView, PlanView } from "@bulkhead/api";
import type { Refusal } from "@bulkhead/core/fleet";
import type { ToController } from "@bulkhead/protocol";
import { beforeAll, describe, expect, it } from "vitest";
import { commandLine } from "../../testing/command-line.ts";
import { fleetYaml, mailNodes, twoPairsYaml, withPowerWait } from "../../testing/fleet-file.ts";
import { must } from "../../testing/rig.ts";
import { wlbsStatus } from "../../testing/statuses.ts";
import { eventually, startStory } from "../../testing/story.ts";
import { skipWatchPeriods, useTimeTravel } from "../../testing/time-travel.ts";
import { Visitor } from "../../testing/visitor.ts";

useTimeTravel();
const story = startStory();
skipWatchPeriods(story);
let root: Visitor;
let dataAdmin: Visitor;

beforeAll(async () => {
  await story.deployAll();
  const grant = { name: "data", role: "admin", clusters: ["data"] };
  const { data } = await story.rig.mutate<{ token: string }>("tokens.create", grant);
  root = new Visitor(story, story.rig.token);
  dataAdmin = new Visitor(story, data.token);
}, 60_000);

const refusal: Refusal = { rule: "R3", severity: "error", objects: [], message: "m", reason: "r", cure: "c" };
const file = (port: number, host = 50) =>
  fleetYaml({ groupIp: `10.77.0.${host}` }).replace("ports: 80", `ports: ${port}`);
const plan = async (who: Visitor, yaml: string, only: string[] = []) =>
  (await who.mutate<PlanView>("plans.create", { yaml, only })).data;
const send = (who: Visitor, { id, hash }: PlanView) =>
  who.mutate<DeploymentView>("deployments.start", { planId: id, hash, confirm: true });
const start = async (who: Visitor, yaml: string, only: string[] = []) =>
  (await send(who, await plan(who, yaml, only))).data;
const ended = ({ id }: DeploymentView) => story.rig.ended(id);
const view = async ({ id }: DeploymentView) =>
  (await root.query<DeploymentView>("deployments.get", { id })).data;
const isOnline = async (name: string) =>
  (await story.snapshot()).nodes.find((node) => node.name === name)?.online;

/** The port in each policy that the host has received. */
const portsOf = (name: string) =>
  story
    .agent(name)
    .bundles.map(({ policy }) => (policy.service === "wlbs" ? policy.wlbs.rules[0]?.startPort : null));

/** The node accepts its bundles, but responds only when the returned function is called. */
function delayAnswers(name: string): () => void {
  const agent = story.agent(name);
  const sendNow = agent.send.bind(agent);
  const held: ToController[] = [];
  agent.send = (frame) => (frame.type === "bundleResult" ? void held.push(frame) : sendNow(frame));
  return () => {
    agent.send = sendNow;
    for (const frame of held) sendNow(frame);
  };
}

async function restart(except = ""): Promise<void> {
  await story.rig.restart();
  root = new Visitor(story, story.rig.token);
  for (const [name, agent] of story.agents) {
    await agent.disconnect();
    agent.baseUrl = story.rig.controller.url;
    if (name !== except) agent.connect();
  }
}

describe("a rollout to web that has stopped at its first host", () => {
  it("stays stopped when the controller restarts while another lane runs", async () => {
    const answer = delayAnswers("db-1");
    story.agent("web-1").refuseWith = refusal;
    const deployment = await start(root, withPowerWait(2, file(666)));
    await eventually(async () => expect((await view(deployment)).why).toContain("web-1 refused"));
    story.agent("web-1").refuseWith = null;
    await restart("web-1");
    answer();
    expect((await ended(deployment)).state).toBe("refused");
    expect(portsOf("web-2")).toEqual([80]);
    story.agent("web-1").connect();
    await eventually(() => expect(story.agent("web-1").generation).toBe(2));
    story.agent("web-1").status = wlbsStatus({ lastError: "the new rule does not work" });
  });

  it("is not advanced by a limited role or by --only, whether or not the wall changes", async () => {
    const { yaml } = (await dataAdmin.query<{ yaml: string }>("intent.current")).data;
    expect(await ended(await start(dataAdmin, yaml))).toMatchObject({ state: "done", nodes: [] });
    for (const deployment of [
      await start(dataAdmin, yaml.replace("0.50/", "0.51/")),
      await start(root, file(80, 52), ["data"]),
    ])
      expect(await ended(deployment)).toMatchObject({
        state: "done",
        why: expect.stringContaining("not sent to web-2 and web-3"),
      });
    expect(story.agent("web-1").bundles.at(-1)?.policy.wall.mscsAddresses[0]?.address).toBe("10.77.0.52");
    expect([portsOf("web-2"), portsOf("web-3")]).toEqual([[80], [80]]);
  });

  it("is not advanced by a limited role that starts another person's plan", async () => {
    const whole = await plan(root, file(666, 52));
    expect(whole.report.refusals.find(({ rule }) => rule === "B-retry")?.message).toContain(
      "web-2 and web-3",
    );
    expect((await ended((await send(dataAdmin, whole)).data)).nodes).toEqual([]);
    expect((await ended((await send(dataAdmin, await plan(root, file(666), ["web"]))).data)).nodes).toEqual(
      [],
    );
  });

  it("is not advanced by a key rotation, a reconnect or a re-enrollment", async () => {
    expect((await root.mutate("clusters.rotateKey", { cluster: "web" })).rule).toBe("B-key-rotation");
    for (const name of ["db-2", "web-3"]) {
      const old = story.agent(name);
      await old.disconnect();
      await eventually(async () => expect(await isOnline(name)).toBe(false));
      const agent = story.rig.agent(name);
      await agent.enrol((await root.mutate<{ token: string }>("nodes.createToken", { name })).data.token);
      agent.status = old.status;
      story.agents.set(name, agent);
      agent.connect();
    }
    await eventually(() => expect(story.agent("db-2").bundles).toHaveLength(1));
    await eventually(async () => {
      const { nodes } = await story.snapshot();
      expect(nodes.find(({ name }) => name === "web-3")?.lastRefusal?.rule).toBe("B-stopped");
    });
    expect([portsOf("web-2"), portsOf("web-3")]).toEqual([[80], []]);
  });

  it("is retried by the next deployment to web", async () => {
    story.reportHealthy();
    expect(await ended(await start(root, file(666), ["web"]))).toMatchObject({ state: "done", why: null });
    expect([portsOf("web-2"), portsOf("web-3")]).toEqual([[80, 666], [666]]);
  });
});

describe("deployments to different clusters", () => {
  it("run concurrently, even if both were planned on the same revision", async () => {
    const answer = delayAnswers("db-1");
    const yaml = withPowerWait(3, file(81, 52));
    const plans = await Promise.all([
      plan(root, yaml, ["data"]),
      plan(root, yaml, ["web"]),
      plan(root, file(82), ["web"]),
    ]);
    const [data, web] = await Promise.all([send(root, plans[0]), send(root, plans[1])]);
    expect(await ended(web.data)).toMatchObject({ state: "done", nodes: { length: 3 } });
    expect((await send(root, plans[2])).rule).toBe("B-stale-plan");
    // Deploying the whole file does not disturb the running rollout either.
    expect((await story.rig.deploy(withPowerWait(3, file(83, 52)))).nodes).toHaveLength(3);
    expect((await view(data.data)).state).toBe("running");
    answer();
    expect(await ended(data.data)).toMatchObject({ state: "done", why: null });
  });
});

describe("deployments to the same cluster", () => {
  it("queue and report it, even if the first host reconnects or the controller restarts", async () => {
    const answer = delayAnswers("web-1");
    const first = await start(root, file(84), ["web"]);
    const cli = commandLine(story)(["apply", "-f", "-", "--only", "web", "--yes"], file(85));
    const second = await eventually(async () => {
      const [newest = first] = (await root.query<DeploymentView[]>("deployments.list")).data;
      expect(newest).toMatchObject({ state: "running", queue: { isQueued: true } });
      return newest;
    });
    const text = `WLBS cluster web: queued behind deployment ${first.id.slice(0, 8)} by local CLI.`;
    expect(second.why).toBe(text);
    expect(portsOf("web-1").at(-1)).toBe(84);
    // The response is lost when the connection closes.
    await story.agent("web-1").disconnect();
    answer();
    story.agent("web-1").connect();
    expect(await cli).toMatchObject({ code: 0, err: expect.stringContaining(text) });
    expect((await ended(first)).state).toBe("done");

    const answerAgain = delayAnswers("web-1");
    const both = [await start(root, file(86), ["web"]), await start(root, file(87), ["web"])];
    await restart();
    answerAgain();
    for (const deployment of both)
      expect(await ended(deployment)).toMatchObject({ state: "done", why: null });
    expect(portsOf("web-2").slice(-4)).toEqual([84, 85, 86, 87]);
  });

  it("do not spread a change that halts while they are queued", async () => {
    story.agent("web-1").refuseWith = refusal;
    const answer = delayAnswers("web-1");
    const first = await start(root, file(667), ["web"]);
    const again = await start(root, file(667), ["web"]);
    const wall = await start(root, file(80, 53), ["data"]);
    answer();
    const states = await Promise.all([first, again, wall].map(ended));
    expect(states.map(({ state }) => state)).toEqual(["refused", "failed", "done"]);
    expect(portsOf("web-2")).not.toContain(667);
    story.agent("web-1").refuseWith = null;
    expect((await story.rig.deploy(file(80))).state).toBe("done");
  });

  it("queue behind a key rotation, which does not spread their change if they halt", async () => {
    const host = story.agent("web-1");
    const answer = delayAnswers("web-1");
    const sent = host.bundles.length;
    await root.mutate("clusters.rotateKey", { cluster: "web" });
    await eventually(() => expect(host.bundles).toHaveLength(sent + 1));
    host.refuseWith = refusal;
    const deployment = await start(root, file(668), ["web"]);
    expect(deployment.queue?.text).toContain("(heartbeat key)");
    answer();
    expect((await ended(deployment)).state).toBe("refused");
    host.refuseWith = null;
    expect((await root.mutate("clusters.rotateKey", { cluster: "web" })).data).toMatchObject({ step: "add" });
    expect((await story.rig.deploy(file(80))).state).toBe("done");
    await eventually(async () => expect((await story.snapshot()).wlbs[0]?.keyRotation?.step).toBe("done"));
    expect(portsOf("web-2")).not.toContain(668);
  });

  it("delay a key rotation, which does not report that as a problem", async () => {
    const rotation = async () => (await story.snapshot()).wlbs[0]?.keyRotation;
    const answer = delayAnswers("web-1");
    const cli = commandLine(story)(["wlbs", "rotate-key", "web"]);
    await eventually(async () => expect((await rotation())?.step).toBe("add"));
    // The deployment keeps the lock while its last host is unhealthy.
    const last = story.agent("web-3");
    const sendNow = last.send.bind(last);
    last.send = (frame) => {
      if (frame.type === "bundleResult" && portsOf("web-3").at(-1) === 88)
        last.status = wlbsStatus({ lastError: "slow" });
      sendNow(frame);
    };
    const deployment = await start(root, file(88), ["web"]);
    answer();
    await eventually(async () =>
      expect(await rotation()).toMatchObject({
        step: "sign",
        why: null,
        queue: `Queued behind deployment ${deployment.id.slice(0, 8)} by local CLI.`,
      }),
    );
    await eventually(() => expect(portsOf("web-3").at(-1)).toBe(88));
    last.send = sendNow;
    story.reportHealthy();
    expect(await cli).toMatchObject({ code: 0, out: expect.stringContaining("is in use on all hosts") });
  });

  it("are undone while a host of another cluster is unplugged and refuses its address lists", async () => {
    const change = await ended(await start(root, file(88, 59), ["data"]));
    const host = story.agent("web-2");
    host.machine = { addresses: [] };
    host.status = wlbsStatus({ lastError: "eth0 is down" });
    host.refuseWith = { ...refusal, rule: "B-bundle-apply" };
    host.reportInventory();
    await eventually(async () => expect(JSON.stringify(await story.snapshot())).toContain("eth0 is down"));
    const undo = (await root.mutate<PlanView>("deployments.planUndo", { id: change.id })).data;
    expect(undo.report.refusals).toContainEqual(expect.objectContaining({ rule: "R15", severity: "warn" }));
    const { state, nodes } = await ended((await send(root, undo)).data);
    expect(state).toBe("done");
    expect(nodes.filter((row) => row.state !== "accepted")).toMatchObject([
      { node: "web-2", state: "refused" },
    ]);
    [host.machine, host.refuseWith] = [{}, null];
    host.reportInventory();
    story.reportHealthy();
    await eventually(async () => expect((await plan(root, file(88), ["web"])).report.plan).not.toBeNull());
    expect((await ended(await start(root, file(88), ["web"]))).state).toBe("done");
  });

  it("reach a pair although a front host refuses to leave its cluster", async () => {
    story.agent("web-3").refuseWith = refusal;
    const { state, nodes } = await ended(
      await start(root, withPowerWait(7, file(88)).replace(/ *web-3:.*\n/, "")),
    );
    expect(state).toBe("refused");
    expect(nodes.filter((row) => row.state === "accepted").map(({ node }) => node)).toEqual(["db-1", "db-2"]);
    story.agent("web-3").refuseWith = null;
    expect((await ended(await start(root, file(88)))).state).toBe("done");
  });

  it("supersede one that waits for a new pair to connect", async () => {
    for (const name of mailNodes) await (await story.rig.join(name)).disconnect();
    await eventually(async () => expect(await isOnline("mail-2")).toBe(false));
    const first = await start(root, twoPairsYaml());
    const second = await story.rig.deploy(fleetYaml());
    expect(second.state).toBe("done");
    expect((await ended(first)).why).toContain(`superseded by deployment ${second.id.slice(0, 8)}`);
  });
});

it("a running pair is deployed while one node is offline and the other's agent restarts", async () => {
  for (const name of ["db-1", "db-2"]) await story.agent(name).disconnect();
  await eventually(async () =>
    must(!(await isOnline("db-1")) && !(await isOnline("db-2")), "both are offline"),
  );
  const deployment = await start(root, withPowerWait(2, fleetYaml()), ["data"]);
  story.agent("db-1").connect();
  const { state, nodes } = await ended(deployment);
  expect([state, ...nodes.map((node) => node.state)]).toEqual(["done", "accepted", "offline"]);
});
