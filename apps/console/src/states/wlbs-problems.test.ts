/** The all-clear of a front cluster: every state that is not healthy has an entry. */
import { type WlbsHost, wlbsClusterCondition, wlbsProblems } from "@bulkhead/api/conditions";
import { expect, test } from "vitest";
import { sampleCluster, sampleHost, sampleMember, sampleRuleView } from "../wlbs/testing/sample-cluster.ts";

const kinds = (...hosts: WlbsHost[]): string[] =>
  wlbsProblems(sampleCluster(hosts), 1000).map(({ severity, kind }) => `${severity} ${kind}`);
const withRule = (hostId: number, patch: Parameters<typeof sampleRuleView>[0]): WlbsHost =>
  sampleHost(hostId, { rules: [sampleRuleView({ ownedCount: 0, ...patch })] });

test("a healthy cluster has no problems", () => {
  expect(kinds(sampleHost(1), withRule(2, { health: "healthy" }))).toEqual([]);
});

test.each<[string, WlbsHost]>([
  ["warn probe-fails", withRule(2, { health: "failing" })],
  ["warn probe-pending", withRule(2, { health: "unknown" })],
  ["warn rule-disabled", withRule(2, { state: "disabled" })],
  ["warn rule-draining", withRule(2, { state: "draining" })],
  ["warn rule-missing", sampleHost(2, { rules: [] })],
  ["warn host-not-reporting", { ...sampleHost(2), online: false, isFresh: false }],
  ["warn host-not-reporting", { ...sampleHost(2), isFresh: false }],
  ["warn host-not-reporting", { ...sampleHost(2), status: null, isFresh: false }],
  ["warn host-converging", sampleHost(2, { state: "converging" })],
  ["warn host-stopped", sampleHost(2, { state: "stopped" })],
  ["error no-lease", sampleHost(2, { leaseAlive: false })],
  ["error host-failing", sampleHost(2, { lastError: "no space left" })],
])("%s", (kind, host) => {
  expect(kinds(sampleHost(1), host)).toEqual([kind]);
});

test("a host that its peers have lost is an error", () => {
  const survivor = sampleHost(1, { members: [sampleMember(1)] });
  expect(kinds(survivor, { ...sampleHost(2), online: false, isFresh: false })).toEqual([
    "error host-not-reporting",
  ]);
});

test("a rule that no host serves is an error, and the cluster is degraded", () => {
  const hosts = [1, 2].map((hostId) => withRule(hostId, { state: "disabled" }));
  expect(kinds(...hosts)[0]).toBe("error rule-not-served");
  expect(wlbsClusterCondition(sampleCluster(hosts))).toMatchObject({
    word: "Degraded",
    why: "No host takes new clients of http.",
  });
});
