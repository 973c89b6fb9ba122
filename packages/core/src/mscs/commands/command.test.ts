/** Commands to a pair: refusals, progress and deadlines. */
import { expect, it } from "vitest";
import type { ClusterView } from "../live/view.ts";
import { compileCib } from "../pacemaker/compile-cib.ts";
import {
  sampleGroup,
  sampleGroupView,
  samplePair,
  sampleResourceView,
  sampleView,
} from "../testing/sample.ts";
import type { MscsPolicy } from "../types.ts";
import type { PairCommand } from "./command.ts";
import { commandDeadlineS } from "./deadline.ts";
import { refusePairCommand, resolvePairCommand } from "./guard.ts";
import { withDependencies } from "./objects.ts";
import {
  clearProgress,
  drainProgress,
  failureOutcome,
  failureSeen,
  moveProgress,
  offlineProgress,
  offProgress,
  onlineProgress,
  renderProgress,
} from "./progress.ts";

const policy = samplePair();
const group = sampleGroupView({
  resources: ["disk", "ip", "db"].map((name) => sampleResourceView({ name })),
});
const view = sampleView({ groups: [group] });

const command = (change: Partial<PairCommand>): PairCommand => ({
  verb: "move",
  object: { kind: "group", name: "sql" },
  to: null,
  mode: null,
  deadlineS: null,
  ...change,
});
const refused = (change: Partial<PairCommand>, seen: ClusterView = view, wanted: MscsPolicy = policy) =>
  refusePairCommand({ policy: wanted, view: seen, order: resolvePairCommand(wanted, seen, command(change)) });
const db = { kind: "resource", name: "sql/db" } as const;
const node = (name: string) => ({ kind: "node", name }) as const;

it("forces quorum only against a node that is missing, and only with an agent that can", () => {
  const off = (name: string) => ({ verb: "confirmOff", object: node(name) }) as const;
  const alone: ClusterView = {
    ...view,
    hasQuorum: false,
    witness: { votes: false, isTls: null, why: null },
    nodes: [
      { name: "db-1", state: "unclean", pause: null },
      { name: "db-2", state: "up", pause: null },
    ],
  };
  const outvoted = { ...alone, witness: { ...alone.witness, isTls: true } };
  expect(refused(off("db-1"), alone)).toBeNull();
  expect(refused(off("db-2"), alone)?.message).toBe("db-2 is not off: Pacemaker is running there");
  expect(refused(off("db-1"), outvoted)?.message).toBe("db-1 is not off: the witness is voting for it");
});

it("accepts confirm-off only while the pair is waiting for fencing", () => {
  const asked = { verb: "confirmOff", object: node("db-1") } as const;
  const lost = (state: "unclean" | "down"): ClusterView => ({
    ...view,
    nodes: [
      { name: "db-1", state, pause: null },
      { name: "db-2", state: "up", pause: null },
    ],
  });
  expect(refused(asked)?.message).toBe("db-1 is up, so there is no need to confirm that it is off");
  expect(refused(asked, lost("down"))?.cure).toBe("No action is needed. The pair continues automatically.");
  expect(refused(asked, lost("unclean"))).toBeNull();
  expect(offProgress(lost("unclean"), "db-1").state).toBe("waiting");
  expect(offProgress(lost("down"), "db-1").state).toBe("done");
});

it("fills in defaults: the other node, the preferred owner, the first mode", () => {
  expect(resolvePairCommand(policy, view, command({}))).toMatchObject({ to: "db-2" });
  expect(resolvePairCommand(policy, view, command({ verb: "moveBack" }))).toMatchObject({ to: "db-1" });
  expect(resolvePairCommand(policy, view, command({ verb: "pause", object: node("db-1") }))).toMatchObject({
    mode: "keep",
  });
});

it.each<Partial<PairCommand>>([
  {},
  { to: "db-2" },
  { verb: "online" },
  { verb: "offline", object: db },
  { verb: "fail", object: db },
  { verb: "pause", object: node("db-1"), mode: "drain" },
  { verb: "evict", object: node("db-2") },
  { verb: "maintenance", object: { kind: "pair", name: "data" } },
])("allows %o", (change) => {
  expect(refused(change)).toBeNull();
});

const paused = sampleView({
  groups: [group],
  nodes: [
    { name: "db-1", state: "up", pause: null },
    { name: "db-2", state: "paused", pause: "keep" },
  ],
});
const offline = sampleView({ groups: [sampleGroupView({ state: "offline", owner: null })] });
const failsBack = samplePair({
  groups: [sampleGroup({ failback: { allow: true, windowHours: null } })],
});
const barred = samplePair({
  groups: [
    sampleGroup({
      resources: sampleGroup().resources.map((item) => ({ ...item, possibleOwners: ["db-1"] })),
    }),
  ],
});
it.each<{ why: string; change: Partial<PairCommand>; seen?: ClusterView; wanted?: MscsPolicy; says: RegExp }>(
  [
    { why: "a node does not move", change: { object: node("db-1") }, says: /does not apply to a node/ },
    { why: "no such group", change: { object: { kind: "group", name: "mail" } }, says: /has no group mail/ },
    { why: "no such node", change: { to: "db-9" }, says: /db-9 is not a node/ },
    {
      why: "no such mode",
      change: { verb: "resume", object: node("db-1"), mode: "now" },
      says: /no mode now/,
    },
    { why: "target paused", change: { to: "db-2" }, seen: paused, says: /db-2 is paused/ },
    { why: "offline, no target", change: {}, seen: offline, says: /Cannot determine where/ },
    { why: "offline", change: { to: "db-2" }, seen: offline, says: /is not online/ },
    { why: "fails back at once", change: {}, wanted: failsBack, says: /fails back immediately/ },
    { why: "no possible owner", change: {}, wanted: barred, says: /is not allowed to run on db-2/ },
    { why: "blind", change: {}, seen: sampleView({ engineBlind: "gone" }), says: /is not responding/ },
    {
      why: "no quorum",
      change: {},
      seen: sampleView({ groups: [group], hasQuorum: false }),
      says: /no quorum/,
    },
    {
      why: "maintenance",
      change: {},
      seen: sampleView({ groups: [group], isMaintenance: true }),
      says: /maintenance/,
    },
    {
      why: "nobody left",
      change: { verb: "evict", object: node("db-1") },
      seen: paused,
      says: /cannot leave the pair/,
    },
    {
      why: "not ours",
      change: { verb: "rebuild", object: node("db-1") },
      wanted: samplePair({ engine: "adopted" }),
      says: /was adopted/,
    },
  ],
)("refuses with a rule, objects and a fix: $why", ({ change, seen, wanted, says }) => {
  const refusal = refused(change, seen, wanted);
  expect(refusal?.message).toMatch(says);
  expect(refusal?.objects.at(-1)).toEqual({ kind: "mscs-cluster", name: "data" });
  expect(refusal?.cure).not.toBe("");
});

it("allows rebuilding an evicted node that came back alone and without quorum", () => {
  const nodes = [
    { name: "db-1", state: "unclean" as const, pause: null },
    { name: "db-2", state: "up" as const, pause: null },
  ];
  const change: Partial<PairCommand> = { verb: "rebuild", object: node("db-2") };
  expect(refused(change, sampleView({ nodes, hasQuorum: false }))).toBeNull();
  expect(refused(change, sampleView({ nodes }))?.message).toContain("cannot leave the pair");
});

const seen = (state: "online" | "failed" | "pending" | "offline", owner: string | null) =>
  sampleView({
    groups: [
      { ...group, state, owner, resources: group.resources.map((item) => ({ ...item, state, owner })) },
    ],
  });

it("tracks a move, a start and a stop to completion", () => {
  const move = command({ to: "db-2" });
  expect(moveProgress(view, move).state).toBe("waiting");
  expect(moveProgress(seen("pending", "db-2"), move).state).toBe("waiting");
  expect(renderProgress(moveProgress(seen("online", "db-2"), move))).toEqual({
    state: "done",
    message: "data/sql is online on db-2",
  });
  expect(renderProgress(onlineProgress(seen("failed", null), command({ verb: "online" })))).toMatchObject({
    state: "failed",
    message: expect.stringContaining("disk failed"),
  });
  expect(offlineProgress(view, command({ verb: "offline" })).state).toBe("waiting");
  expect(offlineProgress(seen("offline", null), command({ verb: "offline", object: db })).state).toBe("done");
});

it("fails a move to a node where a resource has used up its restarts", () => {
  const move = command({ to: "db-2" });
  const failedOnTarget = (count: number, hard: "here" | null = null) => {
    const [disk, ...others] = group.resources;
    const failed = { ...disk!, failedOn: [{ node: "db-2", count, hard }], lastFailure: "no such device" };
    return sampleView({ groups: [{ ...group, resources: [failed, ...others] }] });
  };
  const own = { ...sampleGroup(), name: "sql" };
  const { threshold } = own.resources.find(({ name }) => name === "disk")!.restart;
  expect(moveProgress(failedOnTarget(threshold), move, own).state).toBe("waiting");
  expect(renderProgress(moveProgress(failedOnTarget(threshold + 1), move, own))).toMatchObject({
    state: "failed",
    message: expect.stringContaining("disk failed too often: no such device"),
  });
  expect(moveProgress(failedOnTarget(1, "here"), move, own).state).toBe("failed");
  expect(moveProgress(failedOnTarget(threshold + 1), command({ to: "db-1" }), own).state).toBe("done");
});

it("does not wait for a resource that was taken offline", () => {
  const [disk, ip, last] = group.resources;
  const resources = [
    disk!,
    ip!,
    { ...last!, state: "offline" as const, owner: null, isOrderedOffline: true },
  ];
  const partial = sampleView({ groups: [{ ...group, state: "partial", resources }] });
  expect(onlineProgress(partial, command({ verb: "online" })).state).toBe("done");
});

it("keeps waiting while Pacemaker is unresponsive", () => {
  const blind = sampleView({ engineBlind: "gone", groups: [] });
  expect(offlineProgress(blind, command({ verb: "offline" })).state).toBe("waiting");
  expect(drainProgress(blind, "db-1").state).toBe("waiting");
});

it("detects a failure and reports its outcome", () => {
  const fail = command({ verb: "fail", object: db });
  expect(failureSeen(view, view, fail).state).toBe("waiting");
  expect(failureSeen(view, seen("pending", "db-1"), fail).state).toBe("done");
  expect(renderProgress(failureOutcome(seen("online", "db-2"), fail)).message).toContain(
    "online again on db-2",
  );
  expect(failureOutcome(seen("failed", null), fail).state).toBe("failed");
  expect(clearProgress(seen("failed", null), command({ verb: "clear" })).state).toBe("waiting");
  expect(clearProgress(view, command({ verb: "clear" })).state).toBe("done");
});

it("drains until no resource is left on the node", () => {
  expect(drainProgress(view, "db-1").state).toBe("waiting");
  expect(drainProgress(view, "db-2").state).toBe("done");
});

it("sums the stop and start timeouts, unless a deadline is given", () => {
  const model = compileCib(policy);
  const members = model.groups[0]!.members.flatMap((item) => item.operations);
  const pending = members
    .filter(({ name }) => name !== "monitor")
    .reduce((sum, { timeoutS }) => sum + timeoutS, 0);
  expect(commandDeadlineS(model, command({}), { tokenMs: 5_000 })).toBe(pending + 30);
  expect(commandDeadlineS(model, command({}), { tokenMs: 10_000 })).toBe(pending + 60);
  expect(commandDeadlineS(model, command({ deadlineS: 7 }), { tokenMs: 5_000 })).toBe(7);
});

it("finds all transitive dependencies of a resource", () => {
  expect(withDependencies(sampleGroup(), "db").sort()).toEqual(["db", "disk", "ip"]);
  expect(withDependencies(sampleGroup(), "ip")).toEqual(["ip"]);
});
