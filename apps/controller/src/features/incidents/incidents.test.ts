/** Incidents on a real controller: their start and end, their timeline, and that they survive a restart. */
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import type { DeploymentView } from "@bulkhead/api";
import { closeAfterMs } from "@bulkhead/core/incidents";
import type { NetworkView } from "@bulkhead/core/mscs";
import { sampleGroupView } from "@bulkhead/core/mscs/testing/sample";
import { incidentDelayMs, isAlert, type Problem, worstFirst } from "@bulkhead/core/problems";
import type { HostProblem } from "@bulkhead/core/wlbs";
import type { ToController } from "@bulkhead/protocol";
import { beforeAll, expect, it, onTestFinished, vi } from "vitest";
import { commandLine } from "../../testing/command-line.ts";
import { fleetYaml } from "../../testing/fleet-file.ts";
import type { Outputs } from "../../testing/rig.ts";
import { memberView, mscsStatus, ruleView, wlbsStatus } from "../../testing/statuses.ts";
import { startStory } from "../../testing/story.ts";
import { passTime, skipWatchPeriods, useTimeTravel } from "../../testing/time-travel.ts";
import { Visitor } from "../../testing/visitor.ts";
import { addWebhook } from "../../testing/webhook-receiver.ts";

type Incidents = Outputs["incidents"]["list"];

useTimeTravel();
const story = startStory();
skipWatchPeriods(story);
vi.setConfig({ testTimeout: 120_000 });
beforeAll(async () => {
  await story.deployAll();
  // A controller holds back incidents after its start.
  await passTime(story, 15_000);
}, 60_000);

const incidents = async () => (await story.rig.query<Incidents>("incidents.list", {})).data;
const soon = <T>(check: () => Promise<T>, skippedMs = 0) =>
  vi.waitFor(check, { timeout: 90_000 - skippedMs, interval: 250 });

const cut: NetworkView = {
  name: "heartbeat",
  role: "internal",
  state: "partitioned",
  interfaces: [],
};

const differing: HostProblem = {
  kind: "policy-differs",
  severity: "warn",
  text: "web-1 and web-3 have different parameters or port rules.",
  cure: "Apply the fleet file again.",
  evidence: [],
  since: 1_000,
};

/** The agents accept their policy, but only confirm it when the returned function is called. */
function holdAnswers(names: readonly string[]): () => void {
  const ends = names.map((name) => {
    const agent = story.agent(name);
    const send = agent.send.bind(agent);
    const held: ToController[] = [];
    agent.send = (frame) => (frame.type === "bundleResult" ? void held.push(frame) : send(frame));
    return () => {
      agent.send = send;
      for (const frame of held) send(frame);
    };
  });
  return () => {
    for (const end of ends) end();
  };
}

/** Adds a webhook and returns the notifications that it receives, in order. */
async function told(): Promise<string[]> {
  const lines: string[] = [];
  const server = createServer((request, response) => {
    let body = "";
    request.on("data", (chunk) => (body += String(chunk)));
    request.on("end", () => {
      const { type, data } = JSON.parse(body) as { type: string; data: Incidents[number] };
      lines.push(`${type} ${data.place.name}`);
      response.end();
    });
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  onTestFinished(() => void server.close());
  const to = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  await story.rig.mutate("alerts.setContact", {
    name: "duty",
    kind: "webhook",
    settings: { to },
    replace: true,
  });
  return lines;
}

it("a cut cable and a lost host each open an incident, even during a deployment to the same places", async () => {
  const lines = await told();
  const yaml = fleetYaml().replace("affinity: none", "affinity: single").replace("fs: ext4", "fs: xfs");
  const plan = (await story.rig.mutate<Outputs["plans"]["create"]>("plans.create", { yaml })).data;
  const order = { planId: plan.id, hash: plan.hash, confirm: true };
  const answer = holdAnswers(["db-1", "db-2"]);
  const deployment = await story.rig.mutate<DeploymentView>("deployments.start", order);
  const isRunning = async () => {
    const { id } = deployment.data;
    return (await story.rig.query<DeploymentView>("deployments.get", { id })).data.state === "running";
  };
  const cutAt = Date.now();
  for (const name of ["db-1", "db-2"]) story.agent(name).status = mscsStatus(name, { networks: [cut] });
  for (const id of [1, 3])
    story.agent(`web-${id}`).status = wlbsStatus({
      hostId: id,
      members: [memberView(1), memberView(3)],
      findings: [differing],
    });
  await story.agent("web-2").disconnect();
  // An incident must be stored in real time, or its notification would not wait for the database.
  await soon(async () => expect(await incidents()).not.toEqual([]));
  await passTime(story, cutAt + incidentDelayMs - Date.now());
  await soon(
    async () => expect((await incidents()).map(({ place }) => place.name).sort()).toEqual(["data", "web"]),
    incidentDelayMs,
  );
  const found = (await incidents()).flatMap(({ endedAt, troubles }) => [
    endedAt,
    ...troubles.map(({ text }) => text),
  ]);
  expect(found).toContain("The nodes cannot reach each other on network heartbeat.");
  expect(found).toContain("web-2 is lost. The other hosts have taken over its clients.");
  expect(found).not.toContain(differing.text);
  expect(await isRunning()).toBe(true);

  answer();
  story.agent("web-2").connect();
  story.reportHealthy();
  await soon(async () => expect(await isRunning()).toBe(false));
  await passTime(story, closeAfterMs);
  await soon(
    async () => expect((await incidents()).every(({ endedAt }) => endedAt !== null)).toBe(true),
    closeAfterMs,
  );
  await soon(async () => expect(lines).toHaveLength(4));
  expect(lines.toSorted()).toEqual([
    "incident.begin data",
    "incident.begin web",
    "incident.end data",
    "incident.end web",
  ]);
  const web = (await incidents()).find(({ place }) => place.name === "web");
  const { data } = await story.rig.query<Outputs["incidents"]["get"]>("incidents.get", { id: web?.id });
  expect(data.deeds.map(({ action }) => action)).toEqual(
    expect.arrayContaining(["node.offline", "node.online"]),
  );
  expect((await story.auditOf("incident.begin")).map(({ object }) => object.name).sort()).toEqual([
    "data",
    "web",
  ]);
  expect(data.notices).toMatchObject([
    { contact: "duty", what: "begin", answer: "200 OK" },
    { contact: "duty", what: "end" },
  ]);
  const [end] = (await story.auditOf("incident.end")).filter(({ object }) => object.name === "data");
  expect(end?.detail).toMatchObject({
    tookMs: expect.any(Number),
    message: expect.stringContaining("heartbeat"),
  });
});

it("the API, the CLI, the metrics, incidents and notifications report the same problems", async () => {
  const bulkhead = commandLine(story);
  const notifications = await addWebhook(story.rig);
  const members = [1, 2, 3].map((id) => memberView(id));
  const failing = ruleView({ health: "failing", healthText: "status 502", ownedCount: 0 });
  // Old enough to open an incident at once.
  const since = Date.now() - 60_000;
  const findings: HostProblem[] = [{ ...differing, kind: "wrong-key", severity: "error", since }];
  story.agent("web-1").status = wlbsStatus({ members, findings, leaseAlive: false });
  story.agent("web-2").status = wlbsStatus({ hostId: 2, members, rules: [failing] });
  story.agent("web-3").status = wlbsStatus({
    hostId: 3,
    members,
    state: "stopped",
    rules: [ruleView({ ownedCount: 0 })],
  });
  story.agent("web-3").servicesSeen = ["wlbs", "mscs"];
  story.agent("web-3").reportInventory();
  const groups = [sampleGroupView({ state: "failed" })];
  for (const name of ["db-1", "db-2"])
    story.agent(name).status = mscsStatus(name, { groups, networks: [cut], fencingEnabled: false });
  const expected = [
    "data error group-failed",
    "data error not-protected",
    "data warn network-down",
    "wall error wall-both-services",
    "web error service-down",
    "web error wrong-key",
    "web note host-stopped",
    "web warn no-lease",
  ];
  const labels = (list: readonly Problem[]) =>
    list.map(({ place, severity, code }) => `${place.name} ${severity} ${code}`).sort();
  await soon(async () => expect(labels((await story.snapshot()).problems)).toEqual(expected));
  const { problems, mscs } = await story.snapshot();
  const alerts = problems.filter(isAlert);

  const listed = await bulkhead(["problems", "--json"]);
  expect([listed.code, JSON.parse(listed.out)]).toEqual([1, worstFirst(problems)]);
  const messagesOf = (name: string) =>
    problems
      .filter(({ place }) => place.name === name)
      .map(({ message }) => message)
      .sort();
  const ofWeb = JSON.parse((await bulkhead(["wlbs", "findings", "web", "--json"])).out) as HostProblem[];
  expect(ofWeb.map(({ text }) => text).sort()).toEqual(messagesOf("web"));
  expect(mscs[0]?.causes.map(({ text }) => text).sort()).toEqual(messagesOf("data"));

  const metrics = async (token: string) => {
    const page = await fetch(`${story.rig.controller.url}/metrics`, {
      headers: { authorization: `Bearer ${token}` },
    });
    return (await page.text())
      .split("\n")
      .filter((line) => /^bulkhead_(problems|wall)/.test(line))
      .sort();
  };
  const ofData = [
    'bulkhead_problems{kind="mscs",place="data",severity="error"} 2',
    'bulkhead_problems{kind="mscs",place="data",severity="warn"} 1',
  ];
  expect(await metrics(story.rig.token)).toEqual([
    ...ofData,
    'bulkhead_problems{kind="wall",place="wall",severity="error"} 1',
    'bulkhead_problems{kind="wlbs",place="web",severity="error"} 2',
    'bulkhead_problems{kind="wlbs",place="web",severity="warn"} 1',
    "bulkhead_wall_breached 1",
  ]);

  const lines = alerts.map(({ place, code, severity, message, fix, evidence }) =>
    JSON.stringify([place.name, code, severity, message, fix, evidence]),
  );
  // The hosts report one after another, so the incident may also record these steps on the way to the outage.
  const isStep = (code = "") => code === "service-degraded" || code === "probe-fails";
  const linesOf = ({ place, troubles }: Incidents[number]) =>
    troubles
      .filter(({ code }) => !isStep(code))
      .map(({ code, severity, text, cure, evidence }) =>
        JSON.stringify([place.name, code, severity, text, cure, evidence]),
      );
  await soon(async () => {
    const open = (await incidents()).filter(({ endedAt }) => endedAt === null);
    expect(open.flatMap(linesOf).sort()).toEqual(lines.toSorted());
  });
  await soon(async () => {
    const sent = notifications.map((body) => (JSON.parse(body) as { data: Incidents[number] }).data);
    expect(new Set(sent.map(({ place }) => place.name))).toEqual(new Set(["data", "wall", "web"]));
    expect(lines).toEqual(expect.arrayContaining(sent.flatMap(linesOf)));
  });

  for (const [cluster, visible] of [
    ["data", /^data/],
    ["web", /^(web|wall)/],
  ] as const) {
    const role = { name: cluster, role: "viewer", clusters: [cluster] };
    const { token } = (await story.rig.mutate<{ token: string }>("tokens.create", role)).data;
    const { data } = await new Visitor(story, token).query<Outputs["fleet"]["snapshot"]>("fleet.snapshot");
    expect(labels(data.problems)).toEqual(expected.filter((label) => visible.test(label)));
    if (cluster === "data") expect(await metrics(token)).toEqual(ofData);
  }
});

it("incidents survive a restart, and the restart opens no new one", async () => {
  const before = await incidents();
  await story.rig.restart();
  expect(await incidents()).toEqual(before);
  expect((await story.rig.query("incidents.get", { id: "none" })).status).toBe(404);
});
