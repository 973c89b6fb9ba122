/** A whole controller in which everything has an awkward name. The story fails if the controller logs an error. */
import { sampleGroupView, sampleResourceView } from "@bulkhead/core/mscs/testing/sample";
import type { NodePolicy } from "@bulkhead/core/plan";
import { fleetFileWith } from "@bulkhead/core/plan/testing/names";
import { afterAll, expect, it } from "vitest";
import { commandLine } from "../testing/command-line.ts";
import { FakeAgent } from "../testing/fake-agent.ts";
import type { Outputs } from "../testing/rig.ts";
import { memberView, mscsStatus, ruleView, wlbsStatus } from "../testing/statuses.ts";
import { eventually, startStory } from "../testing/story.ts";

const story = startStory();
afterAll(async () => void (await Promise.all([...story.agents.values()].map((agent) => agent.disconnect()))));

const name = "constructor";
const nodes = [name, "toJSON", "valueOf", "prototype", "hasOwnProperty"];
const [cluster, pair] = ["toString", name];
const parts = [name, "toJSON"];
const yaml = fleetFileWith({ nodes, clusters: [cluster, pair], parts });

async function call<T>(kind: "query" | "mutate", path: string, input?: object): Promise<T> {
  const { status, message, data } = await story.rig[kind]<T>(path, input);
  expect(status, `${path}: ${message}`).toBe(200);
  expect(JSON.stringify([data]), path).not.toContain("native code");
  return data;
}

async function join(node: string, id: number): Promise<void> {
  const address = `10.77.0.${id}`;
  const agent = new FakeAgent({ baseUrl: story.rig.controller.url, machineId: `machine-${id}`, address });
  agent.machine = { addresses: [{ interface: name, address, prefixLength: 24 }] };
  const { token } = await call<Outputs["nodes"]["createToken"]>("mutate", "nodes.createToken", {
    name: node,
  });
  await agent.enrol(token);
  story.agents.set(node, agent);
  agent.connect();
  await eventually(async () =>
    expect((await story.snapshot()).nodes.find((one) => one.name === node)?.addresses).toHaveLength(1),
  );
}

function reportHealthy(): void {
  const members = nodes.slice(0, 2).map((node, index) => memberView(index + 1, { node }));
  const rules = parts.map((rule) => ruleView({ name: rule, ownedCount: 2048 }));
  for (const { node, hostId } of members)
    story.agent(node).status = wlbsStatus({ cluster, hostId, isDefaultHost: hostId === 1, members, rules });
  const owner = "valueOf";
  const resources = parts.map((resource) => sampleResourceView({ name: resource, owner }));
  const groups = parts.map((group) => sampleGroupView({ name: group, owner, resources }));
  const both = nodes.slice(2, 4).map((node) => ({ name: node, state: "up" as const, pause: null }));
  for (const node of both)
    story.agent(node.name).status = mscsStatus(node.name, { cluster: pair, dc: owner, nodes: both, groups });
}

it("deploys the fleet, and enrolls a node that is not in it", async () => {
  for (const [index, node] of nodes.entries()) await join(node, index + 1);
  reportHealthy();
  await call("mutate", "secrets.set", { name, value: "a fence password" });
  expect(await story.rig.deploy(yaml)).toMatchObject({ state: "done" });
  await call("mutate", "tokens.create", { name, role: "viewer", clusters: [pair] });
  await join("isPrototypeOf", 9);
  expect((story.agent(name).bundles.at(-1)?.policy as NodePolicy | undefined)?.service).toBe("wlbs");
  expect(story.agent("valueOf").secrets.at(-1)?.corosyncAuthkey).toBeTypeOf("string");
  expect((await story.snapshot()).services.map(({ state }) => state)).toEqual(["up", "up", "up", "up"]);
});

it("shows it in the API, the metrics and the command line", async () => {
  for (const list of ["plans", "deployments", "jobs", "audit", "incidents"])
    await call("query", `${list}.list`, {});
  for (const part of ["periods", "metrics", "markers"])
    await call("query", `history.${part}`, { service: `${cluster}/${name}`, from: 0 });
  const { controller, token } = story.rig;
  const metrics = await fetch(`${controller.url}/metrics`, { headers: { authorization: `Bearer ${token}` } });
  expect(await metrics.text()).toContain(`node="${name}"`);
  for (const line of ["status", "export", `mscs show ${pair}`]) {
    const { out, err } = await commandLine(story)(line.split(" "));
    expect(out, err).toContain(name);
    expect(out).not.toContain("native code");
  }
});

it("opens it again after a restart", async () => {
  await call("mutate", "alerts.setContact", {
    name,
    kind: "webhook",
    settings: { to: `${story.rig.controller.url}/hook` },
  });
  await story.rig.restart();
  expect((await story.snapshot()).nodes).toHaveLength(nodes.length + 1);
  expect(await call("query", "alerts.contacts")).toMatchObject([{ name }]);
  const { report } = await call<Outputs["plans"]["create"]>("mutate", "plans.create", { yaml });
  expect(report.plan?.changes).toEqual([]);
});
