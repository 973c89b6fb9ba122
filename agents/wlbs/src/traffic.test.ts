/** The traffic totals shown to admins. */
import { noTraffic } from "@bulkhead/core/wlbs";
import { expect, test } from "vitest";
import { TrafficTotals } from "./traffic.ts";

const { rules: _rules, vips: _vips, bucketGroups: _groups, ...flow } = noTraffic;
const rule = (acceptedPackets: number) => ({ ...flow, name: "web", acceptedPackets });

test("counters that reset are added to the earlier total", () => {
  const sum = new TrafficTotals();
  sum.update({ ...noTraffic, acceptedPackets: 10, acceptedBytes: 1_000 });
  sum.update({ ...noTraffic, acceptedPackets: 15, acceptedBytes: 1_500 });
  expect(sum.total).toMatchObject({ acceptedPackets: 15, acceptedBytes: 1_500 });
  sum.update({ ...noTraffic, acceptedPackets: 2, acceptedBytes: 200 });
  expect(sum.total).toMatchObject({ acceptedPackets: 17, acceptedBytes: 1_700 });
});

test("a rule that is removed and re-added keeps its count, as do bucket groups", () => {
  const sum = new TrafficTotals();
  sum.update({ ...noTraffic, rules: [rule(5)], bucketGroups: [1, 2] });
  sum.update({ ...noTraffic, rules: [], bucketGroups: [1, 3] });
  expect(sum.total.rules).toEqual([]);
  sum.update({ ...noTraffic, rules: [rule(4)], bucketGroups: [0, 4] });
  expect(sum.total.rules).toMatchObject([{ name: "web", acceptedPackets: 9 }]);
  expect(sum.total.bucketGroups).toEqual([1, 4]);
});

test("does not take the subtraction of strays for a reset", () => {
  const totals = new TrafficTotals();
  totals.update({ ...noTraffic, drainedPackets: 1003, strayPackets: 10 });
  totals.update({ ...noTraffic, drainedPackets: 1000, strayPackets: 13 });
  expect(totals.total.drainedPackets).toBe(1003);
  totals.update({ ...noTraffic, drainedPackets: 1005, strayPackets: 13 });
  expect(totals.total.drainedPackets).toBe(1008);
});
