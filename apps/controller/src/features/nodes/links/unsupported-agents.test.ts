/** A whole controller, and agents that greet it as each release did. */
import type { ToController } from "@bulkhead/protocol";
import { expect, it } from "vitest";
import type { FakeAgent } from "../../../testing/fake-agent.ts";
import { eventually, startStory } from "../../../testing/story.ts";

const story = startStory();

const sinceSecond = { wantsSignedOrders: true, sendsShortReports: true };
/** 0.2.0 called itself 0.1.0, and 0.4.0 called itself 0.3.0. */
const releases = [
  { name: "web-1", release: "0.1.0", agentVersion: "0.1.0", hello: { speaker: undefined } },
  { name: "web-2", release: "0.2.0", agentVersion: "0.1.0", hello: sinceSecond },
  { name: "web-3", release: "0.3.0", agentVersion: "0.3.0", hello: sinceSecond },
  { name: "db-1", release: "0.4.0", agentVersion: "0.3.0", hello: sinceSecond },
  { name: "db-2", release: "0.5.0", agentVersion: "0.5.0", hello: sinceSecond },
];

const nodeOf = async (node: string) => (await story.snapshot()).nodes.find(({ name }) => name === node);
const problemsOf = async (node: string) =>
  (await story.snapshot()).problems.filter(
    ({ code, subject }) => code === "agent-unsupported" && subject?.name === node,
  );
const eventsOf = async (node: string) =>
  (await story.auditOf("node.online")).filter(({ object }) => object.name === node);

/** Enrolls a node whose agent has no level. It also sends a report that this controller cannot read. */
async function enroll(name: string, agentVersion: string, hello: object): Promise<FakeAgent> {
  const agent = Object.assign(story.rig.agent(name), { level: null, machine: { agentVersion } });
  const send = agent.send.bind(agent);
  agent.send = (frame: ToController): void => {
    if (frame.type === "inventory" && agent.machine.agentVersion !== "0.6.0")
      agent.sendText('{"type":"figures","at":1,"changed":""}');
    send(frame.type === "hello" && agent.machine.agentVersion !== "0.6.0" ? { ...frame, ...hello } : frame);
  };
  await agent.enrol((await story.rig.mutate<{ token: string }>("nodes.createToken", { name })).data.token);
  return agent;
}

it.each(releases)(
  "refuses agent $release until it is replaced",
  async ({ name, release, agentVersion, hello }) => {
    const agent = await enroll(name, agentVersion, hello);
    agent.connect();
    await eventually(() => expect(agent.closes.length).toBeGreaterThan(2));
    expect(agent.closes[0]).toContain("run the install command");
    expect(agent.farewells[0]?.rule).toBe(release === "0.1.0" ? undefined : "B-node-unsupported");
    expect([agent.bundles, agent.commands, await eventsOf(name)]).toEqual([[], [], []]);
    expect(await problemsOf(name)).toMatchObject([{ fix: expect.stringContaining("install.sh") }]);

    agent.machine.agentVersion = "0.6.0";
    await eventually(async () =>
      expect(await nodeOf(name)).toMatchObject({ online: true, agentVersion: "0.6.0" }),
    );
    expect(await problemsOf(name)).toEqual([]);
  },
);

it("admits agent 0.6.0 at once, and refuses it after a downgrade", async () => {
  const agent = await enroll("witness-1", "0.6.0", sinceSecond);
  agent.connect();
  await eventually(async () => expect((await nodeOf("witness-1"))?.online).toBe(true));
  expect(agent.closes).toEqual([]);

  agent.send({ type: "inventory", inventory: { ...agent.inventory, agentVersion: "0.5.0" } });
  agent.machine.agentVersion = "0.5.0";
  await eventually(async () => expect(await problemsOf("witness-1")).toHaveLength(1));
  await eventually(() => expect(agent.farewells.length).toBeGreaterThan(2));
  expect(await eventsOf("witness-1")).toHaveLength(1);
});
