/** From a probe's results and a server's queue to the report, and to the failures that Pacemaker is told about. */
import type { ClusterView, MscsResource, ResourceView, ServerFacts } from "@bulkhead/core/mscs";
import {
  sampleGroup,
  sampleGroupView,
  samplePair,
  sampleResourceView,
  sampleView,
} from "@bulkhead/core/mscs/testing/sample";
import type { Probe, ProbeOutcome } from "@bulkhead/core/probes";
import { ManualClock } from "@bulkhead/runtime/testing/manual-clock";
import { expect, it } from "vitest";
import { ServerWatch } from "./server-watch.ts";

const probe: Probe = {
  check: { kind: "tcp", port: 6379 },
  periodMs: 1_000,
  timeoutMs: 1_000,
  rise: 2,
  fall: 10,
  whenAllFail: "serve",
};
const [passes, fails] = [
  { ok: true, text: "" },
  { ok: false, text: "no response" },
];
const failedOn = (first: number, second = 0) => ({
  failedOn: [first, second].map((count, at) => ({ node: `db-${at + 1}`, count, hard: null })),
});

function node(settings: object = { probe }, error: string | null = null) {
  const clock = new ManualClock();
  const rig = {
    settings,
    seen: {} as Partial<ResourceView>,
    view: {} as Partial<ClusterView>,
    queues: new Map<string, NonNullable<ServerFacts["queue"]>>(),
  };
  const declared: string[] = [];
  let outcome: ProbeOutcome = passes;
  const watch = new ServerWatch({
    node: "db-1",
    clock,
    log: { debug() {}, info() {}, warn() {}, error() {} },
    onStatus() {},
    actions: { declareFailed: async (...[, , reason]) => void declared.push(reason) },
    queueWatch: { queues: rig.queues, error, check: async () => undefined },
    attempt: async () => outcome,
  });
  /** Resolves with the reported kinds, and the failures that were declared meanwhile. */
  async function run(seconds: number, result: ProbeOutcome = passes) {
    outcome = result;
    const resource = {
      ...sampleGroup().resources[0],
      name: "app",
      type: "genericService",
      unit: "app",
      ...rig.settings,
    } as MscsResource;
    const view = sampleView({
      groups: [sampleGroupView({ resources: [sampleResourceView({ name: "app", ...rig.seen })] })],
      ...rig.view,
    });
    for (let second = 0; second < seconds; second += 1) {
      watch.follow(samplePair({ groups: [sampleGroup({ resources: [resource] })] }), view);
      await clock.pass(1_000);
    }
    return [
      ...(watch.describe(view).groups[0]?.resources[0]?.observations ?? []).map(({ kind }) => kind),
      ...declared.splice(0),
    ];
  }
  return Object.assign(rig, { run });
}

const restarted = ["failing", "its probe fails: no response"];

it("ignores a short stall, declares a lasting failure once, and soon again if the restart did not help", async () => {
  const rig = node();
  await rig.run(2);
  expect([await rig.run(4, fails), await rig.run(2)]).toEqual([["passing"], ["passing"]]);
  expect(await rig.run(20, fails)).toEqual(restarted);
  rig.seen = failedOn(1);
  expect([await rig.run(10, fails), await rig.run(10, fails)]).toEqual([["starting"], restarted]);
});

it("gives a server its pending timeout to start", async () => {
  const { run } = node();
  expect([await run(95, fails), await run(10, fails)]).toEqual([["starting"], restarted]);
});

it.each<[string, Partial<ReturnType<typeof node>>, string[]]>([
  ["a changed probe that has never passed", { settings: { probe: { ...probe, fall: 3 } } }, ["on-trial"]],
  ["maintenance mode", { view: { isMaintenance: true } }, []],
  [
    "a stalled disk",
    { seen: { observations: [{ node: "db-1", kind: "outage", text: "" }] } },
    ["outage", "failing"],
  ],
  ["no node left to try", { seen: failedOn(3, 4) }, ["failing"]],
  ["the standby", { seen: { owner: "db-2" } }, []],
])("restarts nothing with %s", async (_, change, kinds) => {
  const rig = node();
  await rig.run(2);
  expect(await Object.assign(rig, change).run(120, fails)).toEqual(kinds);
});

it("stops the last server only if the probe says so", async () => {
  const rig = Object.assign(node({ probe: { ...probe, whenAllFail: "stop" } }), { seen: failedOn(3, 4) });
  await rig.run(2);
  expect(await rig.run(12, fails)).toEqual(restarted);
});

it("restarts nothing for a probe that cannot run", async () => {
  expect(await node().run(120, { ...fails, isUnasked: true })).toEqual(["unable"]);
});

it("restarts a server that accepts nothing only if it is stuck", async () => {
  const { run, queues } = node({});
  queues.set("sql.app", { port: 6379, stalledMs: 60_000, isStuck: false });
  expect(await run(20)).toEqual(["unaccepted"]);
  queues.set("sql.app", { port: 6379, stalledMs: 60_000, isStuck: true });
  expect(await run(1)).toEqual(["unaccepted", "it accepts no connections on port 6379"]);
});

it("reports a queue that cannot be read, unless a probe checks the server", async () => {
  expect(await node({}, "no ss").run(120)).toEqual(["unwatched"]);
  expect(await node({ probe }, "no ss").run(120)).toEqual(["passing"]);
});

it("reports a replicated primary whose check proves nothing, and does not restart it", async () => {
  const rig = node({ type: "replicatedPostgresql", looksAliveS: null });
  expect(await rig.run(9)).toEqual([]);
  expect(await rig.run(60)).toEqual(["unproven"]);
});
