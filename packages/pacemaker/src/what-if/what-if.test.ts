/**
 * End-to-end what-if on the sample pair, with one test per failover and quorum rule. Pacemaker's scheduler
 * predicts, and core explains.
 */

import {
  compileCib,
  explain,
  type GroupOutcome,
  type MscsGroup,
  type MscsPolicy,
  type PairState,
  type Prediction,
  plannedState,
  type WhatIfEvent,
} from "@bulkhead/core/mscs";
import { sampleCommon, sampleGroup, samplePair, sampleRestart } from "@bulkhead/core/mscs/testing/sample";
import { execute, missingPrograms } from "@bulkhead/runtime/machine";
import { expect, test } from "vitest";
import { simulate as simulateCib } from "../testing/simulate.ts";
import { simulate } from "./simulate.ts";

const missing = await missingPrograms(["crm_simulate"]);
const it = test.skipIf(missing.length > 0);

async function outcome(
  policy: MscsPolicy,
  event: WhatIfEvent,
  change: Partial<PairState> = {},
): Promise<Prediction & { group: GroupOutcome | undefined }> {
  const state = { ...plannedState(policy), ...change };
  const asked = { policy, state, event };
  const prediction = explain(asked, await simulate(execute, { ...asked, live: null }));
  return { ...prediction, group: prediction.groups[0] };
}
const lost: WhatIfEvent = { kind: "nodeLoss", node: "db-1" };
const failed = (resource: string, times: number): WhatIfEvent => ({
  kind: "resourceFailure",
  group: "sql",
  resource,
  times,
});
const pairWith = (change: Partial<MscsGroup>, pair: Partial<MscsPolicy> = {}) =>
  samplePair({ groups: [sampleGroup(change)], ...pair });
const address = (name: string, change: object = {}) => ({
  ...sampleCommon(name),
  type: "ipAddress" as const,
  address: "10.77.0.60",
  prefixLength: 24,
  interface: "eth0",
  ...change,
});

it("fences a lost node first, then starts its group in dependency order", async () => {
  const { fenced, group, steps, warnings } = await outcome(samplePair(), lost);
  expect(fenced).toEqual(["db-1"]);
  expect(group).toMatchObject({ from: "db-1", to: "db-2", verdict: "moves" });
  expect(group?.why).toBe("data/sql moves to db-2, because db-1 is lost.");
  expect(steps).toEqual([
    { order: 0, action: "fence", object: "db-1", node: "db-1" },
    { order: 1, action: "start", object: "sql/disk", node: "db-2" },
    { order: 2, action: "start", object: "sql/ip", node: "db-2" },
    { order: 3, action: "start", object: "sql/db", node: "db-2" },
  ]);
  expect(warnings).toEqual(["No redundancy: db-2 is the only node that can run groups."]);
});

it("restarts up to the threshold, then fails over", async () => {
  const restarted = await outcome(samplePair(), failed("ip", 3));
  expect(restarted.group).toMatchObject({ to: "db-1", verdict: "restarts" });
  expect(restarted.group?.why).toBe("ip is restarted on db-1 (restart 3 of 3).");
  expect(restarted.steps.map(({ action, object }) => `${action} ${object}`)).toEqual([
    "stop sql/db",
    "stop sql/ip",
    "start sql/ip",
    "start sql/db",
  ]);
  const moved = await outcome(samplePair(), failed("ip", 4));
  expect(moved.group).toMatchObject({ to: "db-2", verdict: "moves" });
  expect(moved.group?.why).toBe("data/sql moves to db-2, because ip has failed too often on db-1.");
});

it("does not touch a resource with restart action none", async () => {
  const restart = { ...sampleRestart, action: "none" as const };
  const policy = pairWith({ resources: [address("ip"), address("app", { dependsOn: ["ip"], restart })] });
  const { group, steps } = await outcome(policy, failed("app", 1));
  expect(group).toMatchObject({ verdict: "partial", stopped: ["sql/app"] });
  expect(group?.why).toBe("data/sql stays on db-1; app is not restarted. app stays failed.");
  expect(steps).toEqual([]);
});

it("leaves a group offline that has used up its failovers", async () => {
  const policy = pairWith({ failover: { threshold: 1, periodHours: 6 } });
  expect((await outcome(policy, lost)).warnings).toContain(
    "data/sql will have reached its failover limit: another failover within 6 h leaves it offline.",
  );
  const { group, steps } = await outcome(policy, lost, { failovers: { sql: 1 } });
  expect(group).toMatchObject({ to: null, verdict: "stops" });
  expect(group?.why).toBe(
    "data/sql is left offline: it has failed over 1 time within 6 h, and its limit is 1.",
  );
  expect(steps.filter((step) => step.action === "start")).toEqual([]);
});

it("pauses: keep leaves the groups, drain moves them", async () => {
  const pause = (mode: "keep" | "drain"): WhatIfEvent => ({ kind: "nodePause", node: "db-1", mode });
  expect((await outcome(samplePair(), pause("keep"))).group).toMatchObject({
    verdict: "stays",
    why: "data/sql stays on db-1.",
  });
  expect((await outcome(samplePair(), pause("drain"))).group).toMatchObject({
    to: "db-2",
    why: "data/sql moves to db-2, because db-1 is paused.",
  });
});

it("runs a group only where all of its resources may", async () => {
  const policy = pairWith({ resources: [address("ip"), address("app", { possibleOwners: ["db-1"] })] });
  const { group } = await outcome(policy, lost);
  expect(group).toMatchObject({ to: null, verdict: "stops" });
  expect(group?.why).toBe(
    "data/sql goes offline: db-1 is lost, and db-2 is not a possible owner of data/sql.",
  );
  const { group: moved } = await outcome(policy, { kind: "move", group: "sql", to: "db-2" });
  expect(moved?.why).toBe("data/sql stays on db-1: db-2 is not a possible owner of data/sql.");
});

it("warns about a move that would be undone, and about a broken fence device", async () => {
  const policy = pairWith({ failback: { allow: true, windowHours: null } });
  const moved = await outcome(policy, { kind: "move", group: "sql", to: "db-2" });
  expect(moved.group?.why).toBe("data/sql moves to db-2.");
  expect(moved.warnings).toEqual([
    "data/sql fails back immediately: it returns to db-1 as soon as the move is done.",
  ]);
  const { warnings } = await outcome(policy, lost, { brokenFencing: ["db-1"] });
  expect(warnings[0]).toContain("until fencing succeeds");
});

it("restarts changed groups, starts added ones, and stops removed ones", async () => {
  const policy = samplePair({
    groups: [sampleGroup(), sampleGroup({ name: "old", resources: [address("ip")] })],
  });
  const resources = sampleGroup().resources.map((item) =>
    item.type === "postgresql" ? { ...item, port: 5433 } : item,
  );
  const next = samplePair({
    groups: [sampleGroup({ resources }), sampleGroup({ name: "new", resources: [address("ip")] })],
  });
  const { groups, steps } = await outcome(policy, { kind: "policy", policy: next });
  expect(groups.map(({ group, verdict, why }) => [group, verdict, why])).toEqual([
    ["sql", "restarts", "data/sql stays on db-1; restarted with the new settings: db."],
    ["new", "starts", "data/new comes online on db-1."],
    ["old", "stops", "data/old is no longer in the policy: it goes offline and is removed."],
  ]);
  expect(steps.map(({ action, object }) => `${action} ${object}`).sort()).toEqual([
    "start new/ip",
    "start sql/db",
    "stop old/ip",
    "stop sql/db",
  ]);
});

it("stops everything when a node is lost without the witness, and fences nobody", async () => {
  const { hasQuorum, fenced, group } = await outcome(
    samplePair(),
    { kind: "nodeLoss", node: "db-2" },
    { hasWitness: false },
  );
  expect({ hasQuorum, fenced }).toEqual({ hasQuorum: false, fenced: [] });
  expect(group).toMatchObject({ from: "db-1", to: null, verdict: "stops" });
  expect(group?.why).toBe("data/sql goes offline: the pair loses quorum.");
});

it("splits the pair when the last heartbeat network is gone", async () => {
  const cut: WhatIfEvent = { kind: "linkLoss", network: "service" };
  const last = await outcome(pairWith({ preferredOwners: ["db-2"] }), cut);
  expect(last).toMatchObject({ fenced: ["db-2"], group: { to: "db-1" } });
  expect(last.group?.why).toBe("data/sql moves to db-1, because db-2 is cut off.");
  const without = await outcome(pairWith({}, { witness: null }), cut, { coordinator: "db-2" });
  // Fencing of the first node is delayed, so it wins regardless of the coordinator.
  expect(without).toMatchObject({ fenced: ["db-2"], group: { to: "db-1" } });
  expect(without.warnings.join()).toContain("assumes that db-1 wins");
  const fencing = { agent: "fence_ipmilan", parameters: { delay: "0" }, nodes: {} };
  const race = await outcome(pairWith({}, { witness: null, fencing }), cut, { coordinator: "db-2" });
  expect(race).toMatchObject({ fenced: ["db-1"], group: { to: "db-2" } });
  expect(race.warnings.join()).toContain("assumes that db-2 wins");
  const open = await outcome(pairWith({}, { witness: null, fencing: null }), cut);
  expect(open.warnings[0]).toMatch(/^Split-brain/);
});

const stateful = (name: string, runs: "both" | "replicated") => ({
  ...sampleCommon(name),
  type: "ocf" as const,
  agent: "ocf:pacemaker:Stateful",
  parameters: {},
  holdsSharedDisk: false,
  runs,
});
const replicated = samplePair({
  groups: [
    sampleGroup({ resources: [stateful("db", "replicated"), address("ip")] }),
    sampleGroup({ name: "web", resources: [stateful("proxy", "both")] }),
    sampleGroup({ name: "jobs", dependsOn: ["sql"], resources: [address("ip")] }),
  ],
});

it("a move is a switchover, which takes dependent groups along", async () => {
  const { groups, steps } = await outcome(replicated, { kind: "move", group: "sql", to: "db-2" });
  expect(groups.map(({ why }) => why)).toEqual([
    "data/sql moves to db-2.",
    "data/web keeps running on db-1 and db-2.",
    "data/jobs moves to db-2, because it runs on the same node as data/sql.",
  ]);
  expect(steps.filter(({ object }) => object === "sql/db")).toMatchObject([
    { action: "demote", node: "db-1" },
    { action: "promote", node: "db-2" },
  ]);
});

it("a replica without a promotion score does not take over", async () => {
  await simulateCib(compileCib(replicated), async (pair) => {
    await pair.setAttribute("master-sql.db", [10, null]);
    await pair.step();
    const state = { ...plannedState(replicated), unpromotable: [{ node: "db-2", resource: "sql/db" }] };
    const asked = { policy: replicated, state, event: lost };
    const { groups } = explain(asked, await simulate(execute, { ...asked, live: await pair.cib() }));
    expect(groups.map(({ verdict, why }) => [verdict, why])).toEqual([
      ["stops", "data/sql goes offline: db-1 is lost, and the replica of sql/db on db-2 cannot be promoted."],
      ["stays", "data/web stops on db-1, and runs on db-2."],
      ["stops", "data/jobs goes offline: db-1 is lost, and it needs data/sql, which is offline."],
    ]);
  });
});
