/** The pair's view does not depend on which node's report arrives last. */
import type { ClusterView, NodeState } from "@bulkhead/core/mscs";
import { sampleGroupView, samplePair } from "@bulkhead/core/mscs/testing/sample";
import { expect, it } from "vitest";
import { ManualClock } from "../../testing/manual-clock.ts";
import { mscsStatus } from "../../testing/statuses.ts";
import { ChangeFeed } from "../change-feed.ts";
import { LiveFleet } from "./live-fleet.ts";
import { mergedView, nodeReports } from "./pair-reports.ts";

/** db-2 reports, and db-1's report arrives `gapMs` later. */
function merged(second: Partial<ClusterView>, first: Partial<ClusterView>, gapMs = 10) {
  const clock = new ManualClock();
  const live = new LiveFleet(clock, new ChangeFeed(clock));
  for (const node of ["db-1", "db-2"]) live.online(node);
  live.status("db-2", mscsStatus("db-2", second));
  clock.turn(gapMs);
  live.status("db-1", mscsStatus("db-1", first));
  return mergedView(nodeReports(samplePair(), live, clock.nowMs()));
}

const states = (...both: NodeState[]) =>
  both.map((state, index) => ({ name: `db-${index + 1}`, state, pause: null }));
const groups = [sampleGroupView({ owner: "db-2" })];

it.each(["down", "unclean"] as const)("ignores the last report of a node that its peer sees %s", (state) => {
  const last = { cibEpoch: "0.1.1", witness: { votes: false, isTls: null, why: "connecting" } };
  expect(merged({ nodes: states(state, "up"), groups }, last)?.view).toMatchObject({
    groups,
    witnessVotes: true,
  });
});

it("does not let an older view undo a move", () => {
  expect(merged({ cibEpoch: "0.10.0", groups }, { cibEpoch: "0.9.25" })?.from).toBe("db-2");
});

it("takes the newer CIB if each node has lost the other", () => {
  const newer = { nodes: states("down", "up"), cibEpoch: "0.2.0" };
  expect(merged(newer, { nodes: states("up", "down") })?.from).toBe("db-2");
});

it("does not believe a peer that is isolated or has stopped reporting", () => {
  const claim = { nodes: states("unclean", "up"), cibEpoch: "0.2.0" };
  expect(merged({ ...claim, hasQuorum: false }, {})?.from).toBe("db-1");
  expect(merged(claim, {}, 5_000)?.from).toBe("db-1");
});
