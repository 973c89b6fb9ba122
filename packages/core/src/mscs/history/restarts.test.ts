/** Shutdowns and power losses are identified, although the affected node sees little of them. */
import { expect, it } from "vitest";
import type { NodeView } from "../live/view.ts";
import { sampleGroup, sampleGroupView, sampleResourceView, sampleView } from "../testing/sample.ts";
import { failoversCounted } from "./failover-limit.ts";
import { fromReported } from "./failovers.ts";
import { emptyHistory, failoversOf, type HistoryEvent, stepHistory } from "./history.ts";
import { mergeFailovers } from "./merge.ts";

/** The group has been online on `owner` since `since`. A null owner means that it is moving. */
function seen(
  at: number,
  owner: string | null,
  { since = at, first = {} as Partial<NodeView> } = {},
): HistoryEvent {
  const state = owner === null ? "pending" : "online";
  const view = sampleView({
    nodes: [
      { name: "db-1", state: "up", pause: null, ...first },
      { name: "db-2", state: "up", pause: null },
    ],
    groups: [sampleGroupView({ state, owner, since, resources: [sampleResourceView({ state, owner })] })],
  });
  return { kind: "view", at, view, policy: null, acts: [] };
}

const boot = (node: string, wasClean: boolean): HistoryEvent => ({
  kind: "boot",
  boot: { node, at: 50_000, wasClean },
});
const reported = (...events: HistoryEvent[]) =>
  failoversOf([seen(1000, "db-1"), ...events].reduce(stepHistory, emptyHistory));
const causes = (...events: HistoryEvent[]) => reported(...events).map((record) => fromReported(record).cause);

it("reports a shutdown in a format that older controllers accept, without counting it toward the limit", () => {
  const records = reported(
    seen(2000, null, { first: { isShuttingDown: true } }),
    seen(4000, "db-2", { first: { state: "down" } }),
  );
  expect(records).toMatchObject([{ cause: "pause", laterCause: "node-shutdown", from: "db-1", to: "db-2" }]);
  expect(failoversCounted(sampleGroup(), records, { now: 5000 })).toBe(0);
  expect(causes(boot("db-1", true), seen(60_000, "db-2"))).toEqual(["node-shutdown"]);
});

it("reports a site power loss, wherever the group restarts", () => {
  for (const node of ["db-1", "db-2"])
    for (const owner of ["db-1", "db-2"])
      expect(causes(boot(node, false), seen(60_000, owner))).toEqual(["power-loss"]);
});

it("records nothing for a group that kept running, and forgets the boot once the group is stable", () => {
  const ranOn = [boot("db-2", false), seen(60_000, "db-1", { since: 1000 })];
  expect(causes(...ranOn)).toEqual([]);
  expect(causes(...ranOn, seen(70_000, "db-2"))).toEqual(["unknown"]);
});

it("prefers the record of the node that stayed up", () => {
  const own = reported(boot("db-1", false), seen(60_000, "db-2")).map(fromReported);
  const peers = reported(seen(2000, null, { first: { state: "unclean" } }), seen(4000, "db-2"));
  expect(mergeFailovers(own, peers)).toMatchObject([{ cause: "node-lost" }]);
});

/** Nothing of the group is online, and db-2 has a replica. */
function withoutPrimary(at: number, canBePromoted: boolean): HistoryEvent {
  const instances = [{ node: "db-2", state: "online", role: "replica", canBePromoted } as const];
  const resources = [sampleResourceView({ state: "offline", owner: null, runs: "replicated", instances })];
  const view = sampleView({
    nodes: [
      { name: "db-1", state: "down", pause: null },
      { name: "db-2", state: "up", pause: null },
    ],
    groups: [sampleGroupView({ state: "offline", owner: null, resources })],
  });
  return { kind: "view", at, view, policy: null, acts: [] };
}

it("records a slow promotion as one failover, and an impossible one as an outage", () => {
  const waiting = (canBePromoted: boolean) => [2000, 20_000].map((at) => withoutPrimary(at, canBePromoted));
  expect(reported(...waiting(true), seen(25_000, "db-2"))).toMatchObject([
    { cause: "node-lost", from: "db-1", to: "db-2" },
  ]);
  expect(reported(...waiting(false))).toMatchObject([{ cause: "node-lost", outcome: "offline" }]);
  expect(reported(...waiting(true), withoutPrimary(70_000, true))).toMatchObject([{ outcome: "offline" }]);
});
