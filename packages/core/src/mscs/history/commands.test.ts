/**
 * Commands in the history: a restart in place is not a failover, and a finished command does not explain
 * later changes.
 */
import { expect, it } from "vitest";
import type { PairCommand, PairOperation } from "../commands/command.ts";
import type { ClusterView, GroupView } from "../live/view.ts";
import { sampleGroupView, sampleResourceView, sampleView } from "../testing/sample.ts";
import { emptyHistory, type FailoverHistory, failoversOf, stepHistory } from "./history.ts";

const actOf = (order: Partial<PairCommand>, startedAt: number, endedAt: number | null): PairOperation => ({
  id: "a1",
  order: {
    verb: "move",
    object: { kind: "group", name: "sql" },
    to: null,
    mode: null,
    deadlineS: null,
    ...order,
  },
  by: "anna",
  state: endedAt === null ? "running" : "done",
  startedAt,
  deadlineAt: startedAt + 60_000,
  endedAt,
  steps: [],
  message: "",
});

const group = (state: GroupView["state"], owner: string | null, isOrderedOffline = false): ClusterView =>
  sampleView({
    groups: [
      sampleGroupView({
        state,
        owner,
        since: null,
        isOrderedOffline,
        resources: [
          sampleResourceView({ state: state === "partial" ? "failed" : state, owner, isOrderedOffline }),
        ],
      }),
    ],
  });

/** Feeds each [time, view] in order, with `acts` as the known operations. */
function seen(
  views: readonly (readonly [number, ClusterView])[],
  acts: readonly PairOperation[],
): FailoverHistory {
  return views.reduce(
    (history, [at, view]) => stepHistory(history, { kind: "view", at, view, policy: null, acts }),
    emptyHistory,
  );
}

/** A group that a restart has pinned to its node. */
const pinned = (view: ClusterView): ClusterView => ({
  ...view,
  groups: view.groups.map((item) => ({ ...item, isPinned: true })),
});

const restart = [
  [10_000, group("online", "db-2")],
  [11_000, pinned(group("pending", "db-2", true))],
  [12_000, pinned(group("offline", null, true))],
  // Simulates a busy machine. This normally takes 200 ms.
  [18_000, pinned(group("offline", null, true))],
  [19_500, pinned(group("pending", "db-2"))],
  [21_000, group("online", "db-2")],
] as const;
const stopped = [
  [10_000, group("online", "db-2")],
  [11_000, group("pending", "db-2", true)],
  [12_000, group("offline", null, true)],
] as const;

it.each([
  ["the node that runs it", [actOf({ verb: "restart" }, 10_500, 21_000)]],
  ["the other node, which does not know of it", []],
])("does not report a restart in place: %s", (_, operations) => {
  expect(failoversOf(seen(restart, operations))).toEqual([]);
  expect(failoversOf(seen(restart.slice(0, 3), operations))).toEqual([]);
});

it.each([
  ["the node that runs both", [actOf({ verb: "restart" }, 10_300, 15_000)]],
  ["a node that knows of the move only", []],
])("reports a move, but not the restart in place that follows it: %s", (_, restarts) => {
  const operations = [actOf({ verb: "move", to: "db-2" }, 8_500, 10_000), ...restarts];
  const views = [
    [8_000, group("online", "db-1")],
    [9_000, group("pending", "db-1")],
    [10_100, group("online", "db-2")],
    [10_500, pinned(group("pending", "db-2", true))],
    [11_000, pinned(group("offline", null, true))],
    [14_000, pinned(group("pending", "db-2"))],
    [15_000, group("online", "db-2")],
  ] as const;
  expect(failoversOf(seen(views, operations))).toMatchObject([{ cause: "move", from: "db-1", to: "db-2" }]);
});

it.each(["fail", "clear", "restart", "offline"] as const)(
  "does not report a resource that is briefly down because of %s",
  (verb) => {
    const operations = [actOf({ verb, object: { kind: "resource", name: "sql/ip" } }, 10_500, 12_500)];
    const views = [
      [10_000, group("online", "db-1")],
      [11_000, group("partial", "db-1")],
      [13_000, group("online", "db-1")],
    ] as const;
    expect(failoversOf(seen(views, operations))).toEqual([]);
  },
);

it("reports an offline command once the group has stayed offline", () => {
  const views = [...stopped, [15_000, group("offline", null, true)]] as const;
  expect(failoversOf(seen(views, []))).toMatchObject([
    { cause: "offline-ordered", from: "db-2", to: null, outcome: "offline", endedAt: 12_000 },
  ]);
  const offline = [actOf({ verb: "offline" }, 10_500, 12_000)];
  expect(failoversOf(seen(stopped, offline))).toMatchObject([{ by: "anna", outcome: "offline" }]);
});

it("does not attribute a change to a move that finished earlier", () => {
  const operations = [actOf({ verb: "move", to: "db-2" }, 9_000, 10_000)];
  const views = [
    [9_500, group("online", "db-1")],
    [10_000, group("online", "db-2")],
    [15_000, group("online", "db-2")],
    [16_000, group("pending", "db-2")],
    [17_000, group("online", "db-1")],
  ] as const;
  const [later, move] = failoversOf(seen(views, operations));
  expect(move).toMatchObject({ cause: "move", by: "anna", from: "db-1", to: "db-2" });
  expect(later).toMatchObject({ cause: "unknown", from: "db-2", to: "db-1" });
});

it("attributes a recovery to clearing failures, but not a later failover", () => {
  const clear = actOf({ verb: "clear", object: { kind: "pair", name: "data" } }, 9_000, 9_500);
  const leaving = [
    [10_000, group("online", "db-1")],
    [12_000, group("online", "db-2")],
  ] as const;
  expect(failoversOf(seen(leaving, [clear]))).toMatchObject([{ cause: "unknown" }]);
  const returning = [
    [8_000, group("failed", null)],
    [12_000, group("online", "db-2")],
  ] as const;
  expect(failoversOf(seen(returning, [clear]))).toMatchObject([{ cause: "online-ordered", by: "anna" }]);
});

it("does not attribute a failover to a pause that keeps the groups", () => {
  const pause = { verb: "pause", mode: "keep", object: { kind: "node", name: "db-1" } } as const;
  const views = [
    [10_000, group("online", "db-1")],
    [12_000, group("online", "db-2")],
  ] as const;
  expect(failoversOf(seen(views, [actOf(pause, 9_500, 9_700)]))).toMatchObject([{ cause: "unknown" }]);
  const drain = actOf({ ...pause, mode: "drain" }, 9_500, null);
  expect(failoversOf(seen(views, [drain]))).toMatchObject([{ cause: "pause", by: "anna" }]);
});

it.each([
  ["db-2", {}, { cause: "failback", by: "anna" }],
  ["db-1", {}, { cause: "unknown" }],
  ["db-1", { state: "down" }, { cause: "node-lost" }],
  ["db-2", { state: "down" }, { cause: "node-lost" }],
  ["db-2", { isShuttingDown: true }, { laterCause: "node-shutdown" }],
  ["db-2", { pause: "drain" }, { cause: "pause" }],
] as const)("soon after a resume of %s, a group leaves db-1 with %o: %o", (name, owner, expected) => {
  const resume = actOf({ verb: "resume", mode: "policy", object: { kind: "node", name } }, 9_000, 9_500);
  const moved = group("online", "db-2");
  const nodes = moved.nodes.map((node) => (node.name === "db-1" ? { ...node, ...owner } : node));
  const views = [
    [10_000, group("online", "db-1")],
    [20_000, { ...moved, nodes }],
  ] as const;
  expect(failoversOf(seen(views, [resume]))).toMatchObject([expected]);
});
