/** What-if through a whole controller, from the live pair and from a plan. */
import type { FailoverRecord, Prediction } from "@bulkhead/core/mscs";
import { samplePairStatus } from "@bulkhead/core/mscs/testing/sample";
import { beforeAll, expect, it } from "vitest";
import { fleetYaml } from "../../testing/fleet-file.ts";
import { must, type Outputs } from "../../testing/rig.ts";
import { eventually, startStory } from "../../testing/story.ts";

type Answer = Outputs["mscs"]["whatIf"];

const story = startStory();
beforeAll(() => story.deployAll(), 60_000);

const ask = (question: Record<string, unknown>, from = "live") =>
  story.rig.query<Answer>("mscs.whatIf", { cluster: "data", from, question });
const nodeLoss = { kind: "nodeLoss", node: "db-1" };

const at = Date.now() - 3_600_000;
const failover: FailoverRecord = {
  id: "sql 1",
  group: "sql",
  cause: "node-fenced",
  detail: "db-1 was fenced",
  from: "db-1",
  to: "db-2",
  startedAt: at,
  endedAt: at + 3_100,
  outcome: "online",
  steps: [],
};

const moved: Prediction = {
  hasQuorum: true,
  fenced: ["db-1"],
  groups: [{ group: "sql", from: "db-1", to: "db-2", verdict: "moves", stopped: [], why: "" }],
  steps: [],
  warnings: [],
};

/** Null makes the Pacemaker query fail. */
function engineSays(data: Prediction | null): void {
  for (const name of ["db-1", "db-2"])
    story.agent(name).answer = () =>
      data === null
        ? { code: "failed", message: "crm_simulate is not installed" }
        : { code: "ok", message: "", data };
}

it("explains what the engine says, and tells how long it took last", async () => {
  engineSays(moved);
  story.agent("db-2").status = {
    service: "mscs",
    mscs: { ...samplePairStatus("db-2"), failovers: [failover] },
  };
  await eventually(async () => must((await story.snapshot()).mscs[0]?.failovers.length === 1, "the history"));
  await eventually(async () => {
    const { data } = await ask(nodeLoss);
    expect(data).toMatchObject({ from: "live", differences: [], tookLast: { sql: [3_100] } });
    expect(data.prediction.groups[0]?.why).toBe("data/sql moves to db-2, because db-1 is lost.");
    expect(data.engine).toEqual(data.prediction);
  });
  const { args } = story.agent("db-1").commands.at(-1) ?? { args: {} as Record<string, string> };
  expect(JSON.parse(args["event"] ?? "")).toEqual(nodeLoss);
  expect(JSON.parse(args["state"] ?? "")).toMatchObject({ owners: { sql: "db-1" } });
  expect(args["from"]).toBe("live");
});

it("says so when the engine cannot be asked", async () => {
  engineSays(null);
  expect((await ask(nodeLoss)).refusals[0]?.reason).toBe("crm_simulate is not installed.");
});

it("a plan is asked about as it would become, also for a pair that does not run", async () => {
  engineSays(moved);
  const yaml = fleetYaml().replace("preferredOwners: [db-1, db-2]", "preferredOwners: [db-2, db-1]");
  const plan = (await story.rig.mutate<Outputs["plans"]["create"]>("plans.create", { yaml })).data;
  const { data, status } = await ask({ kind: "plan", planId: plan.id }, "planned");
  expect(status).toBe(200);
  expect(data.prediction.groups).toMatchObject([{ group: "sql", from: "db-1" }]);
  expect((await ask({ kind: "plan", planId: "nope" })).status).toBe(404);
  const refused = (
    await story.rig.mutate<Outputs["plans"]["create"]>("plans.create", { yaml: "version: 1\nmscs: 5\n" })
  ).data;
  expect((await ask({ kind: "plan", planId: refused.id })).refusals[0]?.rule).toBe("B-plan-unreadable");
});

it.each([
  [{ kind: "nodeLoss", node: "web-1" }, "Available: db-1, db-2."],
  [{ kind: "move", group: "mail", to: "db-1" }, "Available: sql."],
  [{ kind: "resourceFailure", group: "sql", resource: "tape" }, "Available: disk, ip, db."],
  [{ kind: "linkLoss", network: "beat" }, "Available:"],
])("an event about nothing is a 404, not a calm answer: %j", async (question, fix) => {
  expect(await ask(question)).toMatchObject({ status: 404, message: expect.stringContaining(fix) });
});

it("an unknown state is no state to start from", async () => {
  for (const name of ["db-1", "db-2"]) await story.agent(name).disconnect();
  await eventually(async () => expect((await ask(nodeLoss)).refusals[0]?.rule).toBe("B-unreachable"));
});
