/** How problems are grouped into incidents, and when an incident ends. */
import { expect, it } from "vitest";
import {
  belongsTo,
  closeAfterMs,
  followIncidents,
  type Incident,
  isOutage,
  joinMs,
  mainProblem,
  type PlacedAlert,
  placeText,
  problemsPerIncidentMax,
  timelineOf,
  withRecoveries,
} from "./index.ts";

const place = { kind: "mscs" as const, name: "data", nodes: ["db-1", "db-2"] };
const trouble = (key: string, since: number, change: Partial<PlacedAlert> = {}): PlacedAlert => ({
  place,
  key,
  severity: "warn",
  code: "not-protected",
  subject: null,
  nodes: [],
  message: `${key} is wrong.`,
  fix: null,
  evidence: [],
  since,
  ...change,
});

/** Runs the steps in order, and returns the changes and the incidents that are still open. */
function play(moments: readonly [at: number, troubles: PlacedAlert[]][]): {
  open: Incident[];
  told: string[];
  last: Incident | undefined;
} {
  let open: Incident[] = [];
  let last: Incident | undefined;
  const told: string[] = [];
  for (const [at, troubles] of moments) {
    const step = withRecoveries(followIncidents(open, troubles, at), (id) => id === "data/sql", at);
    open = step.open;
    for (const { what, incident, problems: news } of step.changes) {
      told.push(`${at} ${what} ${incident.place.name}: ${news.map(({ key }) => key).join(" ")}`);
      last = incident;
    }
  }
  return { open, told, last };
}

it("records a lost node and its consequences as one incident", () => {
  const lost = trouble("silence", 900);
  const unprotected = trouble("protection", 2_000, {
    severity: "error",
    message: "One more failure stops it.",
  });
  const { open, told, last } = play([
    [1_000, [lost]],
    [2_000, [lost, unprotected]],
    [9_000, [{ ...unprotected, message: "Not protected for 7 s." }]],
    [10_000, []],
    [10_000 + closeAfterMs - 1, []],
    [10_000 + closeAfterMs, []],
  ]);
  expect(open).toEqual([]);
  expect(told).toEqual([
    "1000 begin data: silence",
    "2000 more data: protection",
    "40000 end data: silence protection",
  ]);
  expect(last).toMatchObject({ beganAt: 900, endedAt: 10_000 });
  expect(last?.troubles.map(({ beganAt, endedAt, text }) => [beganAt, endedAt, text])).toEqual([
    [900, 9_000, "silence is wrong."],
    [2_000, 10_000, "Not protected for 7 s."],
  ]);
  expect(last && mainProblem(last)?.key).toBe("protection");
});

it("reports only once that a warning has become an error", () => {
  const weak = trouble("protection", 0);
  const { told } = play([
    [0, [weak]],
    [1, [{ ...weak, severity: "error" }]],
    [2, [weak]],
    [3, [{ ...weak, severity: "error" }]],
  ]);
  expect(told).toEqual(["0 begin data: protection", "1 more data: protection"]);
});

it("adds a second entry for a problem that returns after a quiet period", () => {
  const standing = trouble("probe", 0);
  const later = 5_000 + closeAfterMs;
  const again = trouble("blocked", later, { message: "A switch." });
  const { open, told } = play([
    [1_000, [standing, trouble("blocked", 1_000, { message: "A firewall.", severity: "error" })]],
    [5_000, [standing]],
    [later, [standing, again]],
    [later + 1, [standing, again]],
    [later + 2, [standing]],
  ]);
  expect(told).toEqual(["1000 begin data: probe blocked", `${later} more data: blocked`]);
  expect(open[0]?.troubles.slice(1)).toMatchObject([
    { text: "A firewall.", beganAt: 1_000, endedAt: 5_000 },
    { text: "A switch.", beganAt: later, endedAt: later + 2 },
  ]);
});

it("closes a stored incident that has two open entries with the same key", () => {
  const { open } = followIncidents([], [trouble("group", 0), trouble("group", 0)], 0);
  const quiet = followIncidents(open, [], 1_000).open;
  expect(followIncidents(quiet, [], 1_000 + closeAfterMs).open).toEqual([]);
});

const service = { id: "data/sql", title: "sql on data", reason: "db failed" };

it("reports a service that is down again, and that is back while other problems remain", () => {
  const standing = trouble("witness", 0);
  const down = trouble("sql", 0, { severity: "error", service });
  const { told } = play([
    [0, [standing, down]],
    [3_000, [standing]],
    [9_000, [standing, down]],
    [10_000, [standing]],
    [9_999 + closeAfterMs, [standing]],
    [10_000 + closeAfterMs, [standing]],
    [90_000, [standing]],
  ]);
  expect(told).toEqual(["0 begin data: witness sql", "9000 more data: sql", "40000 restored data: sql"]);
});

it("does not report a service as restored that is not known to be served", () => {
  const unknown = trouble("unseen", 0);
  const { told } = play([
    [0, [trouble("queue", 0, { severity: "error", service: { ...service, id: "data/queue" } })]],
    [1_000, [unknown]],
    [90_000, [unknown]],
  ]);
  expect(told).toEqual(["0 begin data: queue", "1000 more data: unseen"]);
});

it("keeps an outage apart from what its problem was before and afterward", () => {
  const partial = trouble("sql", 0, { severity: "error", service: { ...service, isPartial: true } });
  const { open } = play([
    [0, [partial]],
    [5_000, [{ ...partial, service, since: 4_000 }]],
    [9_000, [{ ...partial, since: 9_000 }]],
  ]);
  expect(open[0]?.troubles.map((one) => [isOutage(one), one.beganAt, one.endedAt])).toEqual([
    [false, 0, 5_000],
    [true, 4_000, 9_000],
    [false, 9_000, null],
  ]);
});

it("tells of a backdated outage after the partial one that it replaces, which was never resolved", () => {
  const partial = trouble("sql", 2_000, { message: "some fail", service: { ...service, isPartial: true } });
  const { open } = play([
    [2_000, [partial]],
    [5_000, [{ ...partial, message: "most fail" }]],
    [8_000, [{ ...partial, message: "all fail", service, since: 0 }]],
    [9_000, []],
  ]);
  const steps = timelineOf(open[0]!, [], []);
  expect(steps.map((step) => `${step.at} ${step.what} ${"trouble" in step && step.trouble.text}`)).toEqual([
    "2000 began some fail",
    "5000 began most fail",
    "8000 began all fail",
    "9000 ended all fail",
  ]);
});

it("names its place", () => {
  expect(placeText({ place })).toBe("Pair data");
  expect(placeText({ place: { kind: "wall", name: "wall" } })).toBe("The wall");
});

it("keeps a flapping problem in one incident, and opens another for a different place", () => {
  const flap = trouble("network", 0);
  const elsewhere = trouble("host", 5_000, { place: { kind: "wlbs", name: "web", nodes: [] } });
  const { told, open } = play([
    [0, [flap]],
    [5_000, [elsewhere]],
    [10_000, [flap, elsewhere]],
    [15_000, [elsewhere]],
  ]);
  expect(told).toEqual(["0 begin data: network", "5000 begin web: host"]);
  expect(open.map(({ troubles }) => troubles.length)).toEqual([1, 1]);
});

it("opens a new incident for a new problem in a place with a long-standing one", () => {
  const witness = trouble("witness", 0);
  const lost = trouble("silence", 2 * joinMs);
  const again = trouble("silence", 4 * joinMs);
  const { told, open } = play([
    [0, [witness]],
    [2 * joinMs, [witness, lost]],
    [2 * joinMs + 1_000, [witness]],
    [2 * joinMs + 1_000 + closeAfterMs, [witness]],
    [4 * joinMs, [witness, again]],
  ]);
  expect(told).toEqual([
    "0 begin data: witness",
    "1200000 begin data: silence",
    "1231000 end data: silence",
    "2400000 begin data: silence",
  ]);
  expect(open).toHaveLength(2);
});

it("opens further incidents when one is full", () => {
  const many = Array.from({ length: 250 }, (_, at) => trouble(`t${at}`, 0));
  const { open } = play([
    [0, many.slice(0, 60)],
    [1, many],
    [2, many],
    [3, many],
    [4, many],
  ]);
  expect(open.map(({ troubles }) => troubles.length)).toEqual([
    problemsPerIncidentMax,
    problemsPerIncidentMax,
    50,
  ]);
  expect(new Set(open.map(({ id }) => id)).size).toBe(3);
});

it("matches audit events by whole names", () => {
  const record = (action: string, name: string, detail = {}) => ({
    action,
    actor: { kind: "user", name: "Ada" },
    object: { kind: "group", name },
    detail,
  });
  const incident = { place };
  expect(belongsTo(record("mscs.move", "sql", { cluster: "data" }), incident)).toBe(true);
  expect(belongsTo(record("mscs.failover", "sql", { said: "It fenced db-1." }), incident)).toBe(true);
  expect(belongsTo(record("node.offline", "db-10"), incident)).toBe(false);
  expect(belongsTo(record("people.end", "ann", { role: "operator of data" }), incident)).toBe(false);
  expect(belongsTo(record("incident.begin", "data"), incident)).toBe(false);
  const said = record("node.event", "data", { message: "db-1 of data is fine" });
  expect(belongsTo({ ...said, actor: { kind: "node", name: "db-2" } }, incident)).toBe(true);
  expect(belongsTo({ ...said, actor: { kind: "node", name: "web-1" } }, incident)).toBe(false);
  expect(belongsTo(record("mscs.move", "post", { cluster: "mail", message: "db-1" }), incident)).toBe(false);
});

it("keeps the words of each moment in the timeline, and adds a change as a new line", () => {
  const saying = (message: string) => [trouble("risk", 0, { message })];
  const moments: [number, PlacedAlert[]][] = [
    [0, saying("db-1 has been down for 0 s.")],
    [1_000, saying("db-1 has been down for 1 min 5 s.")],
    [2_000, saying("db-2 has been down for 0 s.")],
    [3_000, []],
    [4_000, saying("The disk is full.")],
  ];
  const linesAfter = (count: number) =>
    timelineOf(play(moments.slice(0, count)).open[0]!, [], []).map(
      (step) => `${step.at} ${step.what} ${"trouble" in step && step.trouble.text}`,
    );
  const all = [
    "0 began db-1 has been down for 0 s.",
    "2000 began db-2 has been down for 0 s.",
    "3000 ended db-2 has been down for 0 s.",
    "4000 began The disk is full.",
  ];
  expect([1, 2, 3, 4, 5].map(linesAfter)).toEqual([1, 1, 2, 3, 4].map((length) => all.slice(0, length)));
});
