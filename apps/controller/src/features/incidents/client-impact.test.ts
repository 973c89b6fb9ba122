/** Alerts follow the clients: what an errors-only webhook receives from a real controller, and how on-call staff respond. */
import { setTimeout as delay } from "node:timers/promises";
import { duration } from "@bulkhead/core/format";
import type { Incident } from "@bulkhead/core/incidents";
import type { ClusterView, FailoverRecord, NodeView, PairOperation } from "@bulkhead/core/mscs";
import {
  sampleGroupView,
  samplePairStatus,
  sampleResourceView,
  sampleView,
} from "@bulkhead/core/mscs/testing/sample";
import { primary, replicatedGroup, staleReplica } from "@bulkhead/core/mscs/testing/sample-replicas";
import { isAlert } from "@bulkhead/core/problems";
import type { RuleView, WlbsStatus } from "@bulkhead/core/wlbs";
import { afterAll, beforeAll, expect, it } from "vitest";
import { commandLine } from "../../testing/command-line.ts";
import type { Outputs } from "../../testing/rig.ts";
import { memberView, ruleView, wlbsStatus } from "../../testing/statuses.ts";
import { eventually, startStory } from "../../testing/story.ts";
import { advanceMonotonicClock } from "../../testing/test-clock.ts";
import { useTimeTravel } from "../../testing/time-travel.ts";
import { Visitor } from "../../testing/visitor.ts";
import { startWebhook } from "../../testing/webhook-receiver.ts";

const travel = useTimeTravel();
const story = startStory();
const bulkhead = commandLine(story);
let pager: Awaited<ReturnType<typeof startWebhook>>;

beforeAll(async () => {
  await story.deployAll();
  reportHosts([1, 2, 3]);
  reportPair({ owner: "db-1" });
  await untilStates("up", "up");
  // A controller holds back some alerts after its start and after a deployment. A fast machine would still be in these periods.
  await pass(15);
  pager = await startWebhook(story.rig, "error");
}, 60_000);
afterAll(() => pager.close());

type Page = { type: string; data: Incident & { title: string; state: string } };
const pagesOf = (place: string): Page[] =>
  pager.bodies.map((body) => JSON.parse(body) as Page).filter(({ data }) => data.place.name === place);
const lastPage = (place: string, type: string) =>
  eventually(() => {
    const page = pagesOf(place).at(-1);
    expect(page?.type).toBe(type);
    return (page as Page).data;
  });
const alerts = async () => (await story.snapshot()).problems.filter(isAlert).map(({ code }) => code);
const untilStates = (...states: string[]) =>
  eventually(async () => expect((await story.snapshot()).services.map(({ state }) => state)).toEqual(states));

/** These hosts share all buckets, and see only each other. */
function reportHosts(ids: number[], rule: Partial<RuleView> = {}): void {
  const members = ids.map((id) => memberView(id));
  for (const [index, hostId] of ids.entries()) {
    const ownedCount = Math.floor(4096 / ids.length) + (index === 0 ? 4096 % ids.length : 0);
    const rules = [ruleView({ health: "healthy", ownedCount, ...rule })];
    story.agent(`web-${hostId}`).status = wlbsStatus({ hostId, isDefaultHost: index === 0, members, rules });
  }
}

function reportIdle(hostId: number, state: WlbsStatus["state"]): void {
  story.agent(`web-${hostId}`).status = wlbsStatus({ hostId, state, rules: [ruleView({ ownedCount: 0 })] });
}

interface Pair {
  /** Null while the group runs nowhere. */
  owner: string | null;
  db1?: Partial<NodeView>;
  failovers?: FailoverRecord[];
}

function reportPair({ owner, db1 = {}, failovers = [] }: Pair): void {
  const state = owner === null ? "offline" : "online";
  const resources = ["disk", "ip", "db"].map((name) => sampleResourceView({ name, state, owner }));
  const nodes: ClusterView["nodes"] = [
    { name: "db-1", state: "up", pause: null, ...db1 },
    { name: "db-2", state: "up", pause: null },
  ];
  const view = sampleView({ nodes, groups: [sampleGroupView({ state, owner, resources })] });
  for (const node of ["db-2", "db-1"])
    story.agent(node).status = { service: "mscs", mscs: { ...samplePairStatus(node, view), failovers } };
}

function failover(startedAt: number, change: Partial<FailoverRecord> = {}): FailoverRecord {
  const route = { group: "sql", from: "db-1", to: "db-2", startedAt, endedAt: Date.now(), steps: [] };
  const detail = "db-1 was lost and fenced by db-2";
  return { id: `sql@${startedAt}`, cause: "node-lost", detail, outcome: "online", ...route, ...change };
}

/** Advances both clocks in steps that are too short for a report to count as missed. */
async function pass(seconds: number): Promise<void> {
  for (let passed = 0; passed < seconds; passed++) {
    travel(1 / 60);
    advanceMonotonicClock(1_000);
    for (const agent of story.agents.values()) agent.report();
    // The round trip lets the reports arrive, and moves the history forward.
    await story.rig.query("history.periods", {
      service: "data/sql",
      from: Date.now() - 1_000,
      to: Date.now(),
    });
  }
}

it("a drill's preview expects the outage that the history has, not Pacemaker's time", async () => {
  const startedAt = Date.now();
  const move = { cause: "move", detail: "It was moved", from: "db-2", to: "db-1" } as const;
  reportPair({
    owner: null,
    failovers: [failover(startedAt, { ...move, outcome: "running", endedAt: null })],
  });
  await untilStates("up", "down");
  await pass(6);
  // A second attempt takes one second, but clients have waited since the first.
  reportPair({ owner: "db-1", failovers: [failover(Date.now() - 1_000, move)] });
  await untilStates("up", "up");
  const outageMs = await eventually(async () => {
    const { data } = await story.rig.query<Outputs["mscs"]["history"]>("mscs.history", { cluster: "data" });
    expect(data[0]?.outcome).toBe("online");
    return data[0]?.outage?.ms ?? 0;
  });
  expect(outageMs).toBeGreaterThan(5_000);
  const plan = await story.rig.mutate<Outputs["drills"]["plan"]>("drills.plan", { targets: ["db-1"] });
  expect(plan.data.steps[0]?.effect).toContain(`wait for about ${duration(outageMs)}.`);
});

it("a planned move pages nobody", async () => {
  const startedAt = Date.now();
  const move = { cause: "move", detail: "It was moved" } as const;
  reportPair({
    owner: null,
    failovers: [failover(startedAt, { ...move, outcome: "running", endedAt: null })],
  });
  await untilStates("up", "down");
  expect(await alerts()).toEqual([]);
  reportPair({ owner: "db-1", failovers: [failover(startedAt, { ...move, from: "db-2", to: "db-1" })] });
  await untilStates("up", "up");
  expect((await story.rig.query("incidents.list", {})).data).toEqual([]);
});

it("a slow replica opens no incident during a move, and the peer's record names the admin", async () => {
  const startedAt = Date.now();
  const order = {
    verb: "move",
    object: { kind: "group", name: "sql" },
    to: "db-1",
    mode: null,
    deadlineS: null,
  } as const;
  const act = {
    id: "slow",
    order,
    by: "Ada",
    startedAt,
    deadlineAt: startedAt + 120_000,
    steps: [],
    message: "",
  };
  const view = sampleView({ groups: [replicatedGroup(primary, staleReplica)] });
  const guess = {
    cause: "move",
    detail: "It was moved with another tool",
    from: "db-2",
    to: "db-1",
  } as const;
  const report = (acts: PairOperation[]): void => {
    story.agent("db-2").status = { service: "mscs", mscs: { ...samplePairStatus("db-2", view), acts } };
    story.agent("db-2").report();
  };
  const incidents = async () => (await story.rig.query<Incident[]>("incidents.list", {})).data;
  report([{ ...act, state: "running", endedAt: null }]);
  await eventually(async () => expect((await story.snapshot()).mscs[0]?.acts).toHaveLength(1));
  const failovers = [failover(startedAt, guess)];
  story.agent("db-1").status = { service: "mscs", mscs: { ...samplePairStatus("db-1", view), failovers } };
  await eventually(async () => expect(await alerts()).toEqual(["standby-not-ready"]));
  expect((await story.snapshot()).mscs[0]?.failovers[0]?.detail).toBe(
    "It was moved to db-1, requested by Ada",
  );
  await pass(30);
  // Incidents are checked once a second.
  await delay(1_500);
  expect(await incidents()).toEqual([]);
  report([{ ...act, state: "timeout", endedAt: Date.now() }]);
  await eventually(async () => {
    await pass(1);
    expect(await incidents()).toMatchObject([{ troubles: [{ code: "standby-not-ready" }] }]);
  });
  reportPair({ owner: "db-1" });
  await eventually(async () => {
    const id = (await incidents())[0]?.id;
    const { data } = await story.rig.query<Outputs["incidents"]["get"]>("incidents.get", { id });
    expect(data.incident.troubles[0]?.endedAt).toEqual(expect.any(Number));
  });
  await pass(31);
  await eventually(async () => expect((await incidents())[0]?.endedAt).toEqual(expect.any(Number)));
});

it("a service that is down pages at once, and the resolution begins with the summary", async () => {
  reportHosts([1, 2, 3], { health: "failing", healthText: "connection refused" });
  const begun = await lastPage("web", "incident.begin");
  expect(begun).toMatchObject({
    state: "error",
    title: expect.stringMatching(/^Error in web: .*web\/http/),
  });
  await untilStates("down", "up");
  expect((await bulkhead(["incidents"])).out).toContain(
    "web/http is down: no host passes the health check (connection refused).",
  );
  const { id } = begun;
  expect((await bulkhead(["incidents", "ack", id])).out).toMatch(/^Acknowledged by local CLI at /);
  expect((await bulkhead(["incidents", "note", id, "Restarting", "<b>nginx</b>"])).code).toBe(0);
  await pass(8);
  reportHosts([1, 2, 3]);
  await untilStates("up", "up");
  await pass(31);
  const ended = await lastPage("web", "incident.end");
  expect(ended.title).toMatch(/^Resolved in web: web\/http was down for \d+ s: no host passes/);
  expect(ended).toMatchObject({
    acknowledged: { by: "local CLI" },
    summary: { cause: "no host passes the health check (connection refused).", remaining: "Nothing." },
  });
  const [outage, ...others] = ended.summary?.outages ?? [];
  expect(others).toEqual([]);
  expect((outage?.endedAt ?? 0) - (outage?.beganAt ?? 0)).toBeGreaterThan(7_000);
  const { out } = await bulkhead(["incidents", id]);
  expect(out).toMatch(/^web\/http was down for .*\n\nImpact: +web\/http was down for \d+ s\./);
  expect(out).toContain("local CLI acknowledged the incident.");
  expect(out).toContain("local CLI added a note: Restarting <b>nginx</b>");
  expect((await story.auditOf("incident.note"))[0]?.detail).toEqual({
    id,
    message: "Restarting <b>nginx</b>",
  });
});

it("only an operator of that cluster can respond, with valid input", async () => {
  const id = pagesOf("web")[0]?.data.id;
  const statusFor = async (role: string, cluster: string, text = "Seen.") => {
    const grant = { name: `${role} ${cluster} ${text.length}`, role, clusters: [cluster] };
    const { token } = (await story.rig.mutate<{ token: string }>("tokens.create", grant)).data;
    return (await new Visitor(story, token).mutate("incidents.addNote", { id, text })).status;
  };
  expect(await statusFor("operator", "web")).toBe(200);
  expect(await statusFor("operator", "data")).toBe(404);
  expect(await statusFor("viewer", "web")).toBe(403);
  for (const text of [" ", "a\nb", "x".repeat(1_001)])
    expect(await statusFor("operator", "web", text)).toBe(400);
  await story.rig.mutate("incidents.acknowledge", { id });
  expect(await story.auditOf("incident.acknowledge")).toHaveLength(1);
  expect((await story.rig.mutate("incidents.acknowledge", { id: "none" })).status).toBe(404);
});

it("a clean failover is reported with its interruption, even if no report showed the outage", async () => {
  await story.agent("db-1").disconnect();
  const failovers = [failover(Date.now() - 3_300)];
  reportPair({ owner: "db-2", db1: { state: "down" }, failovers });
  const title =
    "db-1 failed. data/sql now runs on db-2 (3 s interruption). No node can take over until db-1 is back.";
  expect((await lastPage("data", "incident.begin")).title).toBe(`Error in data: ${title}`);
  await pass(31);
  const restored = await lastPage("data", "incident.restored");
  expect(restored).toMatchObject({
    state: "warn",
    title: `Service restored in data: ${title}`,
    summary: { impact: "data/sql was down for 3 s.", actions: "Moved data/sql from db-1 to db-2." },
  });
  story.agent("db-1").connect();
  reportPair({ owner: "db-2", failovers });
  await eventually(async () => expect(await alerts()).toEqual([]));
  await eventually(async () => {
    const { data } = await story.rig.query<Outputs["incidents"]["get"]>("incidents.get", { id: restored.id });
    expect(data.incident.troubles.filter(({ endedAt }) => endedAt === null)).toEqual([]);
  });
  await pass(31);
  const ended = await lastPage("data", "incident.end");
  expect(ended.title).toBe("Resolved in data: db-1 failed. data/sql failed over to db-2 (3 s interruption).");
});

it("drained and paused nodes may reboot for 15 minutes, across a restart, but a service still alerts", async () => {
  const before = (await story.rig.query<Incident[]>("incidents.list", {})).data;
  const windows = async () => (await story.snapshot()).plannedWork?.map(({ name }) => name).sort();
  reportIdle(3, "draining");
  reportHosts([1, 2]);
  reportPair({ owner: "db-2", db1: { state: "paused", pause: "drain" } });
  await eventually(async () =>
    expect((await story.snapshot()).problems.map(({ code }) => code)).toEqual(
      expect.arrayContaining(["host-draining", "node-paused"]),
    ),
  );
  await Promise.all(["web-3", "db-1"].map((name) => story.agent(name).disconnect()));
  reportPair({ owner: "db-2", db1: { state: "down" } });
  await eventually(async () => expect(await windows()).toEqual(["db-1", "web-3"]));
  await pass(20);
  expect(await alerts()).toEqual([]);
  expect((await story.rig.query("incidents.list", {})).data).toEqual(before);

  const restart = async (minutes: number) => {
    await story.rig.restart(() => travel(minutes));
    for (const name of ["web-1", "web-2", "db-2", "witness-1"]) {
      await story.agent(name).disconnect();
      story.agent(name).baseUrl = story.rig.controller.url;
      story.agent(name).connect();
    }
  };
  await restart(13);
  await eventually(async () => expect(await alerts()).toEqual([]));
  expect(await windows()).toEqual(["db-1", "web-3"]);
  reportHosts([1, 2], { health: "failing", healthText: "connection refused" });
  expect((await lastPage("web", "incident.begin")).state).toBe("error");
  reportHosts([1, 2]);

  await restart(2);
  await eventually(async () =>
    expect(await alerts()).toEqual(expect.arrayContaining(["host-lost", "not-protected"])),
  );
  expect(await windows()).toBeUndefined();
});
