/** The History tab must show only what follows from the failover records. */
import type { FailoverRecord } from "@bulkhead/core/mscs";
import { sampleGroup, sampleGroupView, sampleView } from "@bulkhead/core/mscs/testing/sample";
import { expect, test } from "vitest";
import { samplePairSnapshot } from "../testing/sample-pair.ts";
import {
  defaultTimeRange,
  mergedHistory,
  ownershipSpans,
  sourceAndTarget,
  summarizeFailovers,
} from "./history-model.ts";

const record = (change: Partial<FailoverRecord>): FailoverRecord => ({
  id: "sql 100",
  group: "sql",
  cause: "node-lost",
  detail: "db-1 was lost",
  from: "db-1",
  to: "db-2",
  startedAt: 100,
  endedAt: 140,
  outcome: "online",
  steps: [],
  ...change,
});

test("a live failover record replaces the stored one", () => {
  const merged = mergedHistory(
    [record({ outcome: "online" })],
    [record({ outcome: "running", endedAt: null }), record({ id: "sql 50", startedAt: 50 })],
  );
  expect(merged.map(({ id, outcome }) => [id, outcome])).toEqual([
    ["sql 100", "online"],
    ["sql 50", "online"],
  ]);
});

test("ownership is derived before, between and after the records", () => {
  const pair = samplePairSnapshot({
    groups: [sampleGroup()],
    view: sampleView({ groups: [sampleGroupView({ owner: "db-2" })] }),
  });
  const spans = ownershipSpans(pair, [record({})], [0, 200]);
  expect(spans.map(({ node, kind, from, to }) => [node, kind, from, to])).toEqual([
    ["db-1", "owned", 0, 100],
    ["db-2", "moving", 100, 140],
    ["db-2", "owned", 140, 200],
  ]);
});

test("a running failover has no final owner, and an offline group has none at all", () => {
  const pair = samplePairSnapshot({ groups: [sampleGroup()], view: sampleView({ groups: [] }) });
  const running = ownershipSpans(pair, [record({ endedAt: null, outcome: "running" })], [0, 200]);
  expect(running.at(-1)).toMatchObject({ kind: "moving", to: 200 });
  const offline = ownershipSpans(pair, [record({ to: null, outcome: "offline" })], [0, 200]);
  expect(offline.at(-1)).toMatchObject({ kind: "nowhere", node: null });
});

test("the median covers only successful failovers", () => {
  const rows = [
    { ...record({}), outage: { ms: 70, isOngoing: false } },
    { ...record({ id: "b", cause: "move" }), outage: { ms: 400, isOngoing: false } },
    { ...record({ id: "c", outcome: "failed" }), outage: { ms: 10, isOngoing: false } },
  ];
  expect(summarizeFailovers(rows)).toEqual({ all: 3, unasked: 2, medianMs: 70 });
});

test("the chart defaults to the shortest range that contains a failover", () => {
  const now = 100 * 86_400_000;
  const ago = (ms: number) => [{ startedAt: now - 90 * 86_400_000 }, { startedAt: now - ms }];
  expect(defaultTimeRange(ago(60_000), now)).toBe(3_600_000);
  expect(defaultTimeRange(ago(3_700_000), now)).toBe(86_400_000);
  expect(defaultTimeRange(ago(3 * 86_400_000), now)).toBe(7 * 86_400_000);
  expect(defaultTimeRange(ago(60 * 86_400_000), now)).toBe(86_400_000);
  expect(defaultTimeRange([], now)).toBe(86_400_000);
});

test("a running failover is not shown as ending offline", () => {
  expect(sourceAndTarget({ from: "db-2", to: null, endedAt: null })).toEqual({
    from: "db-2",
    to: "not yet known",
  });
  expect(sourceAndTarget({ from: null, to: null, endedAt: 1 })).toEqual({ from: "offline", to: "offline" });
});
