/** A node's unknown policy is quoted as evidence, so it must not reveal secrets or other pairs. */
import { ownFleet } from "@bulkhead/api";
import { samplePair } from "@bulkhead/core/mscs/testing/sample";
import { expect, it } from "vitest";
import { ChangeFeed } from "../../base/change-feed.ts";
import { LiveFleet } from "../../base/reports/live-fleet.ts";
import { ManualClock } from "../../testing/manual-clock.ts";
import { noFailures } from "../../testing/no-failures.ts";
import { CloneTracker } from "../nodes/cloned-machines.ts";
import { SnapshotBuilder, type SnapshotOptions } from "./snapshot.ts";

function policyOf(cluster: string, nodes: string[], password: string) {
  const pair = samplePair();
  const mscs = {
    ...pair,
    cluster,
    nodes: pair.nodes.map((member, index) => ({ ...member, node: nodes[index] })),
    fencing: { ...pair.fencing, nodes: Object.fromEntries(nodes.map((node) => [node, { password }])) },
  };
  return { service: "mscs", mscs, wall: { vips: [], mscsAddresses: [] } };
}

/** The pairs `data` and `mail` share a witness. Both db-1 and the witness run unknown policies. */
function snapshot() {
  const clock = new ManualClock();
  const feed = new ChangeFeed(clock);
  const none = () => null;
  const policies = {
    "db-1": policyOf("data", ["db-1", "db-2"], "hunter2-old"),
    "mail-1": policyOf("mail", ["mail-1", "mail-2"], "other"),
  };
  const changed = policyOf("data", ["db-1", "db-2"], "hunter2-new");
  const fleetCache = {
    applied: { plan: { policies } },
    nodes: [{ name: "db-1" }, { name: "witness-1" }],
    policyOf: (node: string) => (node === "db-1" ? policies[node] : null),
    unknownPolicyOf: (node: string) => ({
      generation: 9,
      issuedAt: 1,
      policy: node === "db-1" ? changed : null,
    }),
  };
  return new SnapshotBuilder({
    failures: noFailures,
    services: () => [],
    fleetCache,
    feed,
    clock,
    live: new LiveFleet(clock, feed),
    clones: new CloneTracker(),
    addresses: { urls: [], view: none },
    agentNewsOf: none,
    failoversOf: () => [],
    shownOperation: <T>(act: T) => act,
    windows: () => [],
    otherProblems: () => [],
  } as unknown as SnapshotOptions).now();
}

it("masks secrets in the differences", () => {
  const { problems, nodes } = snapshot();
  const problem = problems.find(({ key }) => key === "stray db-1");
  expect(problem?.evidence.join()).toContain("password");
  expect(JSON.stringify([problems, nodes])).not.toContain("hunter2");
});

it("shows a shared witness's policy problem only to a role that covers all of its pairs", () => {
  const nodesFor = (...clusters: string[]) =>
    ownFleet(snapshot(), clusters).problems.flatMap(({ code, nodes }) =>
      code === "policy-unknown" ? nodes : [],
    );
  expect([nodesFor("data"), nodesFor("mail"), nodesFor("data", "mail")]).toEqual([
    ["db-1"],
    [],
    ["db-1", "witness-1"],
  ]);
});
