/** Node identity: replacing a dead machine, its return, a clone, and a controller that moves. */
import { beforeAll, describe, expect, it } from "vitest";
import type { FakeAgent } from "../../testing/fake-agent.ts";
import { must, type Outputs } from "../../testing/rig.ts";
import { mscsStatus, wlbsStatus } from "../../testing/statuses.ts";
import { eventually, startStory } from "../../testing/story.ts";

const story = startStory();
type Token = Outputs["nodes"]["replace"];

beforeAll(() => story.deployAll(), 120_000);

async function nodeOf(name: string) {
  return (await story.snapshot()).nodes.find((node) => node.name === name);
}

/** Powered off for good, and the controller knows it. */
async function lose(name: string): Promise<FakeAgent> {
  const old = story.agent(name);
  await old.disconnect();
  await eventually(async () => must((await nodeOf(name))?.online === false, `${name} is gone`));
  return old;
}

/** Another machine enrolls with the token and connects. */
async function succeed(name: string, token: string, status: FakeAgent["status"]): Promise<FakeAgent> {
  const successor = story.rig.agent(name, `new-${name}`);
  const enrolled = await successor.enrol(token);
  expect(enrolled.body).toContain(`"node":"${name}"`);
  successor.status = status;
  story.agents.set(name, successor);
  successor.connect();
  return successor;
}

describe("a machine that is gone", () => {
  it("is replaced with one token, and the successor gets the policy by itself", async () => {
    const reports = await story.rig.mutate<Token>("nodes.replace", { name: "web-2" });
    expect(reports.refusals).toMatchObject([{ rule: "B-node-reports" }]);
    const old = await lose("web-2");
    const { data } = await story.rig.mutate<Token>("nodes.replace", { name: "WEB-2" });
    expect(data.note).toContain("replaces web-2 and gets its policy");
    const untouched = story.agent("web-1").bundles.length;
    const successor = await succeed("web-2", data.token, wlbsStatus({ hostId: 2 }));
    await eventually(() => expect(successor.bundles.at(-1)?.policy.service).toBe("wlbs"));
    expect(successor.secrets.at(-1)?.heartbeatKeys).toEqual(old.secrets.at(-1)?.heartbeatKeys);
    expect(story.agent("web-1").bundles).toHaveLength(untouched);
    old.connect();
    await eventually(() => expect(old.closes.join()).toContain("This machine was replaced"));
    expect(old.bundles.at(-1)).toMatchObject({ machineId: "machine-web-2", policy: { service: "none" } });
    expect((await nodeOf("web-2"))?.online).toBe(true);
    await old.disconnect();
    expect(await story.auditOf("node.former-machine")).toHaveLength(1);
  });

  it("was a node of a pair: its peer takes the new heartbeat key first", async () => {
    const key = story.agent("db-2").secrets.at(-1)?.corosyncAuthkey;
    await lose("db-1");
    // Any token for an offline machine's name allows replacing it.
    const { data } = await story.rig.mutate<Token>("nodes.createToken", { name: "db-1" });
    const order: string[] = [];
    const peer = story.agent("db-2");
    const successor = await succeed("db-1", data.token, { service: "none" });
    await eventually(() => {
      if (peer.secrets.at(-1)?.corosyncAuthkey !== key && order.length === 0) order.push("db-2");
      if (successor.bundles.length > 0 && !order.includes("db-1")) order.push("db-1");
      must(order.length === 2, "both have their bundles");
    });
    successor.status = mscsStatus("db-1");
    expect(order).toEqual(["db-2", "db-1"]);
    const renewed = successor.secrets.at(-1)?.corosyncAuthkey;
    expect(renewed).toBe(peer.secrets.at(-1)?.corosyncAuthkey);
    expect(renewed).not.toBe(key);
  });
});

describe("a clone", () => {
  it("does not take the link from the machine that enrolled, and one finding names both", async () => {
    const first = story.agent("web-1");
    const copy = first.clone({ address: "10.77.0.99" });
    copy.speaker = {
      instance: "copy",
      machineId: "machine-web-1",
      hostname: "copied",
      address: "10.77.0.99",
      controller: story.rig.controller.url,
    };
    const closes = first.closes.length;
    copy.connect();
    await eventually(() => expect(copy.farewells).toMatchObject([{ rule: "B-clone" }]));
    const found = (await story.snapshot()).violations.filter(({ rule }) => rule === "B-clone");
    expect(found).toMatchObject([{ objects: [{ kind: "node", name: "web-1" }] }]);
    expect(found[0]?.message).toMatch(/10\.77\.0\.1, .* is connected, copied \(10\.77\.0\.99, .* is refused/);
    expect(found[0]?.cure).toContain("systemd-machine-id-setup");
    expect((await nodeOf("web-1"))?.clone?.rule).toBe("B-clone");
    expect(first.closes).toHaveLength(closes);
    await copy.disconnect();
  });

  it("that has the link already gives it to the machine that enrolled", async () => {
    const enrolled = story.agent("web-3");
    await lose("web-3");
    const copy = enrolled.clone({ machineId: "machine-of-the-copy" });
    copy.connect();
    await eventually(async () => must((await nodeOf("web-3"))?.online === true, "the copy has the link"));
    enrolled.connect();
    await eventually(() => expect(copy.closes.join()).toContain("Two machines claim to be web-3"));
    await copy.disconnect();
    await eventually(() => must(enrolled.isWelcome, "the enrolled machine is linked"));
  });
});

it("tells agents a new address, and who has taken it", async () => {
  const set = (urls: string[]) => story.rig.mutate<{ urls: string[] }>("nodes.setControllers", { urls });
  expect((await set(["bulkhead.example.org"])).refusals).toMatchObject([{ rule: "B-controller-address" }]);
  const agent = story.agent("web-3");
  expect((await set(["https://new.example.org/"])).data).toEqual({ urls: ["https://new.example.org"] });
  const states = async () => {
    const { nodes } = await story.snapshot();
    return Object.fromEntries(nodes.map(({ name, newController }) => [name, newController?.state]));
  };
  await eventually(async () => expect(await states()).toMatchObject({ "web-3": "known", "web-1": "known" }));
  agent.reached = ["https://new.example.org"];
  await set(["https://new.example.org"]);
  await eventually(async () => expect(await states()).toMatchObject({ "web-3": "reached" }));
  await set([]);
  expect((await nodeOf("web-3"))?.newController).toBeUndefined();
});
