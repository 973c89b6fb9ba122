/** When incidents open, and that none is lost while the database is down. */

import type { Incident, PlacedAlert } from "@bulkhead/core/incidents";
import type { PolicyChange } from "@bulkhead/core/plan";
import { createProblem } from "@bulkhead/core/problems";
import { silentLogger } from "@bulkhead/runtime";
import { expect, it } from "vitest";
import { ManualClock } from "../../testing/manual-clock.ts";
import { IncidentWatch, type IncidentWatchOptions } from "./incident-watch.ts";

const place = { kind: "wlbs" as const, name: "web", nodes: ["web-1", "web-2"] };
const differ: PlacedAlert = {
  ...createProblem("rule-count-mismatch", place, { key: "rules", message: "They differ.", since: 0 }),
  place,
  severity: "error",
};

function start() {
  const clock = new ManualClock();
  const kept: Incident[] = [];
  const state = { alerts: [differ], changes: new Map<string, PolicyChange>(), isAway: false, isHung: false };
  const keep = async (incident: Incident) => void kept.push(incident);
  const tx = { incidents: { keep, forgetBefore: async () => {} }, audit: { append: () => {} } };
  const change = async (work: (given: typeof tx) => Promise<void>) => {
    if (state.isAway) throw new Error("away");
    if (state.isHung) await new Promise(() => {});
    await work(tx);
  };
  const watch = new IncidentWatch({
    db: {
      change,
      incidents: { open: async () => [], get: async () => null },
    } as unknown as IncidentWatchOptions["db"],
    find: () => state.alerts,
    changes: () => state.changes,
    busyPairs: () => [],
    isServed: () => true,
    describe: async (incident) => incident,
    onChange: () => {},
    clock,
    log: silentLogger,
  });
  const look = async (afterMs: number) => {
    clock.turn(afterMs);
    watch.check();
    await watch.settled();
  };
  return { state, kept, look, clock, watch };
}

it("waits until the nodes have reconnected and a deployment has settled", async () => {
  const { state, kept, look } = start();
  state.changes = new Map([["web-1", { before: null, after: null }]]);
  await look(14_000);
  await look(2_000);
  state.changes = new Map();
  await look(9_000);
  expect(kept).toEqual([]);
  await look(1_000);
  expect(kept).toMatchObject([{ place: { name: "web" }, beganAt: 0, endedAt: null }]);
});

it("opens no incident for a node that returns within 15 s", async () => {
  const { state, kept, look } = start();
  await look(20_000);
  const at = kept.length;
  state.alerts = [{ ...differ, key: "silence", code: "host-lost", since: 1_020_000 }];
  await look(10_000);
  expect(kept).toHaveLength(at);
  await look(5_000);
  expect(kept.at(-1)?.troubles.map(({ key }) => key)).toContain("silence");
});

it("retries writes that the database rejected", async () => {
  const { state, kept, look } = start();
  state.isAway = true;
  await look(20_000);
  state.alerts = [];
  await look(1_000);
  await look(60_000);
  expect(kept).toEqual([]);
  state.isAway = false;
  await look(1_000);
  expect(kept.map(({ endedAt }) => endedAt !== null)).toEqual([false, true]);
});

it("bypasses a hung database after 2 s for a new incident, and after 30 s for a resolution", async () => {
  const hung = start();
  hung.state.isHung = true;
  void hung.look(20_000);
  hung.clock.turn(1_999);
  expect(hung.watch.unstored).toEqual([]);
  hung.clock.turn(1);
  expect(hung.watch.unstored).toMatchObject([{ endedAt: null }]);

  const { state, look, clock, watch } = start();
  await look(20_000);
  state.alerts = [];
  await look(1_000);
  state.isHung = true;
  void look(30_000);
  clock.turn(29_999);
  expect(watch.unstored).toEqual([]);
  clock.turn(1);
  expect(watch.unstored).toMatchObject([{ endedAt: expect.any(Number) }]);
});
