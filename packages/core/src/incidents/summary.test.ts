/** Titles, summaries and the sentences of the timeline. */
import { expect, it } from "vitest";
import type { AuditEvent } from "../audit/index.ts";
import type { FailoverRecord } from "../mscs/index.ts";
import { createProblem, type ProblemCode } from "../problems/index.ts";
import {
  eventText,
  type Incident,
  type IncidentProblem,
  type ServicePeriod,
  type SummaryFacts,
  summarize,
  timelineOf,
  worstFact,
} from "./index.ts";

const place = { kind: "mscs" as const, name: "data", nodes: ["db-1", "db-2"] };
const problem = (change: Partial<IncidentProblem>): IncidentProblem => ({
  key: "key",
  severity: "warn",
  text: "db-1 is down.",
  cure: null,
  evidence: [],
  beganAt: 1_000,
  endedAt: null,
  ...change,
});
const noStandby = problem({
  code: "not-protected",
  key: "data protection db-1 is down",
  cure: "Bring db-1 back.",
});
const outage = (name: string, endedAt: number | null): IncidentProblem =>
  problem({
    severity: "error",
    text: `${name} is down: db failed.`,
    service: { id: `data/${name}`, title: name, reason: "db failed" },
    endedAt,
  });
const period = (name: string, state: string, [beganAt, endedAt]: [number, number | null]): ServicePeriod => ({
  service: `data/${name}`,
  title: name,
  reason: "db failed",
  state,
  beganAt,
  endedAt,
});
const failover = (group: string, change: Partial<FailoverRecord> = {}): FailoverRecord => ({
  id: group,
  group,
  cause: "node-lost",
  detail: "db-1 was lost and fenced by db-2",
  from: "db-1",
  to: "db-2",
  startedAt: 1_000,
  endedAt: 4_300,
  outcome: "online",
  steps: [],
  ...change,
});
const event = (action: string, name: string, change: Partial<AuditEvent> = {}): AuditEvent => ({
  at: 0,
  actor: { kind: "user", id: "1", name: "Ada" },
  action,
  object: { kind: "node", name },
  outcome: "done",
  detail: {},
  ...change,
});

function described(troubles: IncidentProblem[], given: Partial<SummaryFacts> = {}) {
  const endedAt = troubles.some((one) => one.endedAt === null) ? null : 70_000;
  const incident: Incident = { id: "i", place, beganAt: 1_000, endedAt, troubles };
  const facts = { periods: [], failovers: [], events: [], problems: [], now: 71_000, ...given };
  return { title: worstFact(incident, facts), ...summarize(incident, facts) };
}

it("changes the title with the worst fact", () => {
  expect(described([noStandby]).title).toBe("db-1 is down.");
  expect(described([noStandby, outage("sql", null)]).title).toBe("sql is down: db failed.");
  expect(described([outage("sql", null), outage("queue", null)]).title).toBe(
    "data/sql and data/queue are down: db failed.",
  );
  expect(described([outage("sql", 5_000), outage("queue", null)]).title).toBe("queue is down: db failed.");
  expect(described([noStandby, outage("sql", 5_000)]).title).toBe("data/sql was down for 4 s: db failed.");
});

it("describes a clean failover by its effect on clients", () => {
  const failovers = [failover("sql"), failover("queue"), failover("old", { startedAt: -9e6, endedAt: -8e6 })];
  const periods = [period("sql", "down", [1_000, 4_300])];
  expect(described([noStandby, outage("sql", 9_000)], { failovers, periods })).toMatchObject({
    title:
      "db-1 failed. data/queue and data/sql now run on db-2 (3 s interruption). No node can take over until db-1 is back.",
    impact: "data/sql was down for 3 s. data/queue was down for 3 s.",
    cause: "db-1 was lost and fenced by db-2.",
    actions: "Moved data/queue and data/sql from db-1 to db-2.",
    remaining: "Bring db-1 back. Find out why db-1 failed.",
  });
  const planned = [failover("sql", { cause: "move" })];
  expect(described([noStandby], { failovers: planned }).title).toBe("db-1 is down.");
});

it("adds up the stored outages of a flapping service", () => {
  const periods = [period("sql", "down", [1_000, 4_000]), period("sql", "down", [66_000, null])];
  expect(described([outage("sql", null)], { periods }).impact).toBe(
    "data/sql is down (8 s in 2 outages so far).",
  );
});

it("never claims that no service was down without evidence", () => {
  const over = [problem({ endedAt: 70_000 })];
  expect(described(over).impact).toBe("No service went down.");
  expect(described(over, { periods: null }).impact).toMatch(/^Unknown/);
  expect(described(over, { periods: [period("sql", "unknown", [1_000, 21_000])] }).impact).toBe(
    "No outage was seen. The state of data/sql was unknown for 20 s.",
  );
  const service = { id: "data/sql", title: "sql", reason: "db failed", isPartial: true as const };
  expect(described([problem({ service, endedAt: 9_000 })]).impact).toBe(
    "Some clients of data/sql failed for 8 s.",
  );
});

it("credits Bulkhead only with what no user did, and lists what is left", () => {
  const actor = { kind: "node" as const, id: "db-1", name: "db-1" };
  const failed = event("mscs.group-state", "sql", { actor, outcome: "failed" });
  const back = event("mscs.group-state", "sql", {
    actor,
    detail: { to: { state: "online", owner: "db-1" } },
  });
  const over = [outage("sql", 5_000)];
  expect(described(over, { events: [failed, back] }).actions).toBe("Restarted data/sql on db-1.");
  const cleared = [failed, event("mscs.clear", "sql"), back];
  expect(described(over, { events: cleared })).toMatchObject({
    actions: "No automatic action.",
    remaining: "Nothing.",
  });
  const events = [event("deployment.apply", "b", { detail: { rollbackOf: "5e2b004b-0000" } })];
  const problems = [
    createProblem<ProblemCode>("node-paused", place, {
      key: "p",
      message: "db-2 is paused.",
      fix: "Resume it.",
    }),
  ];
  expect(described(over, { events, problems })).toMatchObject({
    actions: "Started a rollback of deployment 5e2b004b.",
    remaining:
      "db-2 is paused. Resume it. Correct the change in deployment 5e2b004b before you apply it again.",
  });
});

it.each<[AuditEvent, string]>([
  [event("mscs.resume", "db-2", { detail: { phase: "end", message: "db-2 is up" } }), "Ada resumed db-2."],
  [event("mscs.offline", "sql", { detail: { phase: "begin" } }), "Ada asked to take sql offline."],
  [
    event("mscs.move", "sql", { outcome: "failed", detail: { message: "Timed out." } }),
    "Ada could not move sql: Timed out.",
  ],
  [event("wlbs.disable", "web-1", { detail: { target: "80" } }), "Ada disabled port 80 on web-1."],
  [
    event("wlbs.stop", "web-1", { outcome: "refused", detail: { refusals: [null] } }),
    "Ada tried to stop web-1, which was refused.",
  ],
  [event("node.online", "db-1", { detail: { appliedGeneration: 6 } }), "db-1 connected to the controller."],
  [
    event("mscs.failover", "sql", {
      detail: { from: "db-1", to: "db-2", tookMs: 3_300, said: "db-1 was lost" },
    }),
    "sql moved from db-1 to db-2: db-1 was lost.",
  ],
  [
    event("wlbs.rule", "http", {
      detail: { host: "web-1", from: "enabled", to: "enabled, failing", said: "status 502" },
    }),
    "The health check of http fails on web-1 (status 502).",
  ],
  [event("constructor", "$&", { detail: { id: 7 } }), 'Ada performed "constructor" on $&.'],
])("writes event %# as a sentence", (given, text) => {
  expect(eventText(given)).toBe(text);
});

it("shows an operation once, and the users' responses in order", () => {
  const [begin, end] = ["begin", "end"].map((phase) =>
    event("mscs.resume", "db-2", { detail: { phase, id: "1" } }),
  );
  const incident = {
    troubles: [],
    acknowledged: { by: "Ada", at: 2 },
    notes: [{ by: "Bob", at: 1, text: "On it" }],
  };
  expect(
    timelineOf(
      incident,
      [begin, end].filter((one) => one !== undefined),
      [],
    ),
  ).toMatchObject([
    { deed: end },
    { text: "Bob added a note: On it" },
    { text: "Ada acknowledged the incident." },
  ]);
});

it("names the cause of the last outage, and not an earlier one of the same incident", () => {
  const periods = [
    period("sql", "down", [1_000, 4_300]),
    { ...period("sql", "down", [60_000, 61_000]), reason: "its disk is full" },
  ];
  const { title, cause } = described([outage("sql", 4_300), outage("sql", 61_000)], {
    periods,
    failovers: [failover("sql")],
  });
  expect(title).toBe("data/sql was down for 4 s: its disk is full.");
  expect(cause).toBe("its disk is full. db-1 was lost and fenced by db-2.");
});

it("leads with the problem that explains the worst one, and leaves only its fix to do", () => {
  const effect = problem({
    key: "standby",
    severity: "error",
    text: "No standby.",
    cure: "Wait.",
    rootCause: "disk",
  });
  const disk = problem({
    key: "disk",
    severity: "error",
    text: "The disk is full.",
    cure: "Free some space.",
  });
  expect(described([effect, disk])).toMatchObject({
    title: disk.text,
    cause: disk.text,
    remaining: disk.cure,
  });
});

it("keeps a lost host as the main event when the others pause later", () => {
  const text = "web-2 is lost. The other hosts have taken over its clients.";
  const lost = problem({
    // Its peers see it return before its agent connects.
    code: "host-not-reporting",
    node: "web-2",
    text: "web-2 is not reporting.",
    wordings: [{ at: 1_000, code: "host-lost", severity: "warn", text, evidence: [] }],
    endedAt: 60_000,
  });
  const pause = { ...outage("http", 33_000), beganAt: 30_000 };
  const periods = [period("http", "degraded", [4_000, 30_000]), period("http", "down", [30_000, 33_000])];
  expect(described([lost, pause], { periods })).toMatchObject({
    title: `${text} Later, data/http was down for 3 s: db failed.`,
    actions: "Moved the clients of web-2 to the other hosts.",
  });
  expect(described([lost, outage("http", 60_000)])).toMatchObject({
    title: "data/http was down for 59 s: db failed.",
    actions: "No automatic action.",
  });
});

it("names the witness as a cause, whether it failed with the node or later", () => {
  const noQuorum = problem({ code: "no-quorum", concerns: "witness-1", endedAt: 50_000 });
  const nodeDown = { ...noStandby, concerns: "db-1", endedAt: 60_000 };
  const stop = failover("sql", { cause: "quorum-lost", to: null, outcome: "offline" });
  const start = failover("sql", { cause: "pair-start", from: null, startedAt: 49_000, endedAt: 51_000 });
  const cause = "db-1 and the witness witness-1 were unreachable, so the pair had no quorum.";
  const both = [outage("sql", 51_000), noQuorum, nodeDown];
  expect(described(both, { failovers: [start, stop] })).toMatchObject({
    title: "db-1 and the witness witness-1 failed. data/sql failed over to db-2 (50 s interruption).",
    cause,
    actions: "Moved data/sql from db-1 to db-2.",
  });
  expect(described(both, { failovers: [start, { ...stop, from: "db-2" }] })).toMatchObject({
    title: `data/sql was down for 50 s: ${cause}`,
    cause,
  });
  const failovers = [failover("sql")];
  const periods = [period("sql", "down", [1_000, 4_000]), period("sql", "down", [30_000, 50_000])];
  const troubles = [
    outage("sql", 4_000),
    { ...noStandby, concerns: "db-1" },
    { ...noQuorum, beganAt: 30_000 },
  ];
  expect(described(troubles, { failovers, periods })).toMatchObject({
    title: expect.stringMatching(
      /^db-1 failed. .* \(3 s interruption\)\..* Later, data\/sql was down for 20 s/,
    ),
    cause: expect.stringContaining("witness-1"),
  });
});
