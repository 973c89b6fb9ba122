/** Commands to pairs: routing, confirmation, and their results in the snapshot and the audit log. */
import type { MscsStatus, PairCommand, PairOperation } from "@bulkhead/core/mscs";
import { samplePairStatus, sampleView } from "@bulkhead/core/mscs/testing/sample";
import { samplePostgres } from "@bulkhead/core/mscs/testing/sample-facts";
import { beforeAll, beforeEach, describe, expect, it } from "vitest";
import type { Command, FakeAgent } from "../../testing/fake-agent.ts";
import { losePower } from "../../testing/power-loss.ts";
import { must, type Outputs } from "../../testing/rig.ts";
import { eventually, startStory } from "../../testing/story.ts";

type Act = Outputs["mscs"]["command"];

const story = startStory();
beforeAll(() => story.deployAll(), 60_000);
beforeEach(() => {
  for (const name of ["db-1", "db-2"]) report(name, {});
});

const group = { kind: "group", name: "sql" };
const order = (change: Partial<PairCommand> | Record<string, unknown>, confirm = false) =>
  story.rig.mutate<Act>("mscs.command", {
    cluster: "data",
    order: { verb: "move", object: group, ...change },
    confirm,
  });

/** Sets a node's status. Its agent starts every command. */
function report(name: string, change: Partial<MscsStatus>): void {
  const agent = story.agent(name);
  agent.status = { service: "mscs", mscs: { ...samplePairStatus(name), ...change } };
  agent.answer = (command) => ({ code: "ok", message: "begun", data: actOf(command) });
}

function actOf({ args }: Command, change: Partial<PairOperation> = {}): PairOperation {
  return {
    id: args["id"] ?? "",
    order: JSON.parse(args["order"] ?? "{}") as PairCommand,
    by: args["by"] ?? "",
    state: "running",
    startedAt: 1_000,
    deadlineAt: 61_000,
    endedAt: null,
    steps: [{ at: 1_000, text: "asked the engine" }],
    message: "sql is moving to db-2",
    ...change,
  };
}

const ordersOf = (name: string) =>
  story.agent(name).commands.filter(({ verb }) => verb === "mscs.order").length;
const lastOf = (name: string) => story.agent(name).commands.at(-1);

describe("an order", () => {
  it("goes to the coordinator's agent, and is told on as the node tells it", async () => {
    for (const name of ["db-1", "db-2"]) report(name, { view: sampleView({ dc: "db-2" }) });
    await eventually(async () =>
      must((await pair()).view?.dc === "db-2", "the picture names the coordinator"),
    );
    const before = ordersOf("db-1");
    const { data } = await order({ to: "db-2" });
    expect(data).toMatchObject({
      node: "db-2",
      state: "running",
      by: "local CLI",
      message: "sql is moving to db-2",
    });
    expect(ordersOf("db-1")).toBe(before);
    const ended: PairOperation = {
      ...data,
      state: "done",
      endedAt: 3_500,
      message: "Group sql is online on db-2",
    };
    report("db-2", { acts: [ended] });
    await eventually(async () =>
      expect((await pair()).acts).toMatchObject([{ node: "db-2", state: "done" }]),
    );
    await eventually(async () => expect(await story.auditOf("mscs.move")).toHaveLength(2));
    const [end, begin] = await story.auditOf("mscs.move");
    expect(begin).toMatchObject({ outcome: "done", actor: { name: "local CLI" } });
    expect(begin?.detail).toMatchObject({ phase: "begin", cluster: "data", to: "db-2", node: "db-2" });
    expect(end).toMatchObject({ outcome: "done", actor: { name: "local CLI" } });
    expect(end?.detail).toMatchObject({
      phase: "end",
      state: "done",
      tookMs: 2_500,
      steps: ["asked the engine"],
    });
  });

  it("by the first route for moves is answered when the group is there", async () => {
    const there = { state: "done", endedAt: 3_000, message: "Group sql is online on db-2" } as const;
    for (const name of ["db-1", "db-2"])
      story.agent(name).answer = (command) => ({ code: "ok", message: "", data: actOf(command, there) });
    const move = async (name: string) =>
      (await story.rig.mutate<Outputs["mscs"]["move"]>("mscs.move", { cluster: "data", group: name })).data;
    const moved = await move("sql");
    expect(moved).toMatchObject({ code: "ok", status: 1000, message: there.message });
    expect(lastOf(moved.node)).toMatchObject({ verb: "mscs.order", args: { wait: "true" } });
    expect(await move("mail")).toMatchObject({ node: "data", code: "not-found" });
  });

  it("whose move would break something needs a confirmation, by either route", async () => {
    const readinessOf = (isPrimary: boolean, glibc: string) => ({
      readiness: {
        lacks: [],
        services: [],
        mentions: [],
        postgres: [{ ...samplePostgres, isPrimary, versions: { glibc } }],
      },
    });
    report("db-1", readinessOf(true, "2.36"));
    report("db-2", readinessOf(false, "2.41"));
    const request = { cluster: "data", order: { verb: "move", object: group } };
    await eventually(async () =>
      expect((await story.rig.query<string[]>("mscs.warnings", request)).data.join()).toContain("glibc"),
    );
    const sent = () => ordersOf("db-1") + ordersOf("db-2");
    const before = sent();
    expect(await order({})).toMatchObject({ status: 409, refusals: [{ rule: "B-confirm" }] });
    const { data } = await story.rig.mutate("mscs.move", { cluster: "data", group: "sql" });
    expect(data).toMatchObject({ code: "refused", refusal: { reason: expect.stringContaining("glibc") } });
    expect(sent()).toBe(before);
    expect((await order({}, true)).data.state).toBe("running");
    for (const name of ["db-1", "db-2"]) report(name, {});
    await eventually(async () => expect((await story.rig.query("mscs.warnings", request)).data).toEqual([]));
  });

  it("that a node refuses is refused with its rule, and both are in the log", async () => {
    const refusal = {
      rule: "B-order",
      severity: "error" as const,
      objects: [{ kind: "group" as const, name: "sql" }],
      message: "Group sql is not online",
      reason: "Available: nothing to move.",
      cure: "Bring sql online.",
    };
    const refuse = (command: Command) => ({
      code: "refused" as const,
      message: refusal.message,
      refusal,
      data: actOf(command, { state: "refused", endedAt: 1_000, message: refusal.message }),
    });
    for (const name of ["db-1", "db-2"]) story.agent(name).answer = refuse;
    expect(await order({ verb: "moveBack" })).toMatchObject({ status: 409, refusals: [refusal] });
    await eventually(async () => {
      const log = (await story.auditOf("mscs.moveBack")).map(({ outcome, detail }) => [
        outcome,
        detail["phase"],
      ]);
      expect(log).toEqual([
        ["refused", "end"],
        ["done", "begin"],
      ]);
    });
  });

  it("is lost with words when no node is connected, and goes to the other when one is away", async () => {
    await story.agent("db-1").disconnect();
    await eventually(async () => must(!(await pair()).nodes[0]?.online, "db-1 is away"));
    expect((await order({ verb: "clear" })).data.node).toBe("db-2");
    await story.agent("db-2").disconnect();
    await eventually(async () => must(!(await pair()).nodes[1]?.online, "db-2 is away"));
    const lost = await order({ verb: "clear" });
    expect(lost).toMatchObject({ status: 409, refusals: [{ rule: "B-unreachable" }] });
    expect((await story.auditOf("mscs.clear"))[0]).toMatchObject({ outcome: "refused" });
    for (const name of ["db-1", "db-2"]) story.agent(name).connect();
    await eventually(async () =>
      must(
        (await pair()).nodes.every(({ online }) => online),
        "both are back",
      ),
    );
  });

  it.each([
    [{ object: { kind: "group", name: "mail" } }, "Available: sql."],
    [{ verb: "fail", object: { kind: "resource", name: "sql/tape" } }, "Available: disk, ip, db."],
    [{ verb: "resume", object: { kind: "node", name: "db-9" } }, "Available: db-1, db-2."],
    [{ to: "web-1" }, "Available: db-1, db-2."],
  ])("for what the pair does not have is a 404 that names what it has: %j", async (change, cure) => {
    const answer = await order(change);
    expect(answer).toMatchObject({ status: 404, message: expect.stringContaining(cure) });
  });

  it("that a node answers in a form that nobody knows is still followed by its end", async () => {
    const answer = (result: ReturnType<FakeAgent["answer"]>) => {
      for (const name of ["db-1", "db-2"]) story.agent(name).answer = () => result;
    };
    answer({ code: "ok", message: "begun", data: { state: "splendid" } });
    expect((await order({ verb: "restart" })).data).toMatchObject({ state: "running", message: "begun" });
    answer({ code: "failed", message: "cibadmin does not answer" });
    expect((await order({ verb: "online" })).data).toMatchObject({
      state: "failed",
      message: "cibadmin does not answer",
    });
    await eventually(async () =>
      expect((await story.auditOf("mscs.online"))[0]).toMatchObject({ outcome: "failed" }),
    );
  });
});

describe("a yes", () => {
  it.each([
    ["offline", group, "its clients are disconnected"],
    ["offline", { kind: "resource", name: "sql/ip" }, "everything that depends on it"],
    ["evict", { kind: "node", name: "db-2" }, "db-1 then runs alone"],
    ["rebuild", { kind: "node", name: "db-2" }, "db-1 runs alone"],
  ])("is needed for %s of %j", async (verb, object, reason) => {
    const before = ordersOf("db-1");
    const refused = await order({ verb, object });
    expect(refused).toMatchObject({
      status: 409,
      refusals: [{ rule: "B-confirm", reason: expect.stringContaining(reason) }],
    });
    expect(ordersOf("db-1")).toBe(before);
    expect((await order({ verb, object }, true)).status).toBe(200);
  });

  it("that a node is off is taken from a person, and not while its agent reports", async () => {
    const lost = sampleView({
      nodes: [
        { name: "db-1", state: "up", pause: null },
        { name: "db-2", state: "unclean", pause: null },
      ],
    });
    for (const name of ["db-1", "db-2"]) report(name, { view: lost });
    await eventually(async () => must((await pair()).view?.nodes[1]?.state === "unclean", "db-2 is lost"));
    const off = { verb: "confirmOff", object: { kind: "node", name: "db-2" } };
    expect(await order(off, true)).toMatchObject({
      refusals: [{ rule: "B-order", message: "db-2 is not off: its agent is connected" }],
    });
    await story.agent("db-2").disconnect();
    await eventually(async () => must(!(await pair()).nodes[1]?.online, "db-2 is away"));
    expect(await order(off)).toMatchObject({
      refusals: [
        { rule: "B-confirm", reason: expect.stringContaining("Check that the machine is powered off") },
      ],
    });
    expect((await order(off, true)).data.node).toBe("db-1");
    story.agent("db-2").connect();
    for (const name of ["db-1", "db-2"]) report(name, {});
    await eventually(async () => must((await pair()).view?.nodes[1]?.state === "up", "db-2 is back"));
  });

  it("is needed for a drain only when the groups have nowhere to go", async () => {
    const pause = { verb: "pause", object: { kind: "node", name: "db-1" }, mode: "drain" };
    expect((await order(pause)).status).toBe(200);
    const alone = sampleView({
      nodes: [
        { name: "db-1", state: "up", pause: null },
        { name: "db-2", state: "down", pause: null },
      ],
    });
    report("db-1", { view: alone });
    report("db-2", { view: alone });
    await eventually(async () => must((await pair()).view?.nodes[1]?.state === "down", "db-2 is down"));
    expect((await order(pause)).refusals[0]).toMatchObject({
      rule: "B-confirm",
      reason: expect.stringContaining("sql would have nowhere to go"),
    });
    expect((await order({ ...pause, mode: "keep" })).status).toBe(200);
  });
});

it("evict goes to both nodes, and the outcome of the one that stays counts", async () => {
  const object = { kind: "node", name: "db-1" };
  await eventually(async () => must((await pair()).view?.nodes[1]?.state === "up", "db-2 is up again"));
  const [before1, before2] = [ordersOf("db-1"), ordersOf("db-2")];
  const { data } = await order({ verb: "evict", object }, true);
  expect(data.node).toBe("db-2");
  expect([ordersOf("db-1"), ordersOf("db-2")]).toEqual([before1 + 1, before2 + 1]);
  expect(lastOf("db-1")?.args["id"]).toBe(lastOf("db-2")?.args["id"]);
  report("db-1", { acts: [{ ...data, state: "done", endedAt: 2_000, message: "engine wiped" }] });
  report("db-2", { acts: [{ ...data, state: "failed", endedAt: 3_000, message: "membership kept" }] });
  await eventually(async () => {
    const [last] = await story.auditOf("mscs.evict");
    expect(last).toMatchObject({ outcome: "failed", detail: { node: "db-2", message: "membership kept" } });
  });
  const ends = (await story.auditOf("mscs.evict")).filter(({ detail }) => detail["id"] === data.id);
  expect(ends.map(({ detail }) => detail["phase"])).toEqual(["end", "begin"]);
  expect((await pair()).acts.filter(({ id }) => id === data.id)).toMatchObject([{ node: "db-2" }]);
});

it("what was ordered on a node itself is in the log too, once", async () => {
  const act: PairOperation = {
    ...actOf({ type: "command", id: "c", verb: "mscs.order", args: { id: "local-1" } }),
    order: {
      verb: "maintenance",
      object: { kind: "pair", name: "data" },
      to: null,
      mode: "on",
      deadlineS: null,
    },
    by: "local",
    state: "timeout",
    endedAt: 9_000,
    message: "the engine does not answer",
  };
  report("db-2", { acts: [act] });
  await eventually(async () => expect(await story.auditOf("mscs.maintenance")).toHaveLength(1));
  await story.rig.restart();
  for (const name of ["db-1", "db-2"]) {
    story.agent(name).baseUrl = story.rig.controller.url;
    await story.agent(name).disconnect();
    story.agent(name).connect();
  }
  await eventually(async () => must((await pair()).acts.length > 0, "the act is in the picture again"));
  const log = await story.auditOf("mscs.maintenance");
  expect(log).toHaveLength(1);
  expect(log[0]).toMatchObject({
    outcome: "failed",
    actor: { kind: "node", name: "db-2" },
    detail: { by: "local" },
  });
});

async function pair() {
  const found = (await story.snapshot()).mscs[0];
  if (!found) throw new Error("no pair in the picture");
  return found;
}

describe("when the coordinator loses power", () => {
  const restart = () => order({ verb: "restart" });

  it("the next command goes to the survivor", async () => {
    await losePower(story.agent("db-1"));
    const before = ordersOf("db-2");
    expect((await restart()).data).toMatchObject({ node: "db-2", state: "running" });
    expect(ordersOf("db-2")).toBe(before + 1);
  });

  it("it can be confirmed as off before its link has timed out", async () => {
    const view = sampleView({
      nodes: [
        { name: "db-1", state: "unclean", pause: null },
        { name: "db-2", state: "up", pause: null },
      ],
    });
    for (const name of ["db-1", "db-2"]) report(name, { view });
    await eventually(async () => must((await pair()).view?.nodes[0]?.state === "unclean", "db-1 is lost"));
    await losePower(story.agent("db-1"));
    expect(await order({ verb: "confirmOff", object: { kind: "node", name: "db-1" } }, true)).toMatchObject({
      data: { node: "db-2", state: "running" },
    });
  });

  it("the survivor alone answers a query for both nodes", async () => {
    await losePower(story.agent("db-1"));
    story.agent("db-2").answer = () => ({ code: "ok", message: "", data: [] });
    expect(await story.rig.query("mscs.agents", { cluster: "data" })).toMatchObject({
      status: 200,
      data: [],
    });
  });

  it("a command that it may have run is not repeated", async () => {
    const [coordinator, before] = [story.agent("db-1"), ordersOf("db-2")];
    coordinator.answer = () => {
      void coordinator.disconnect();
      return null;
    };
    expect((await restart()).data).toMatchObject({ node: "db-1", state: "failed" });
    expect(ordersOf("db-2")).toBe(before);
  });
});
