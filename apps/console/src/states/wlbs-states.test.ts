/** Every unhealthy state has an explanation, and a silent host is never shown as running. */

import { wlbsHostCondition } from "@bulkhead/api/conditions";
import { expect, test } from "vitest";
import { sampleCluster, sampleHost, sampleMember, sampleRuleView } from "../wlbs/testing/sample-cluster.ts";

const without = (lost: number) => [1, 2, 3].filter((id) => id !== lost).map((hostId) => sampleMember(hostId));

test("a host that is not reporting but still sends heartbeats is shown as still serving", () => {
  const silent = { ...sampleHost(2), online: false };
  const condition = wlbsHostCondition(sampleCluster([sampleHost(1), silent]), silent, 0);
  expect(condition).toMatchObject({ role: "unknown", word: "Not reporting" });
  expect(condition.why).toContain("keeps its clients");
});

test("a host that its peers dropped is lost", () => {
  const lost = { ...sampleHost(2), online: false };
  const cluster = sampleCluster([
    sampleHost(1, { members: without(2) }),
    lost,
    sampleHost(3, { members: without(2) }),
  ]);
  expect(wlbsHostCondition(cluster, lost, 0)).toMatchObject({ role: "bad", word: "Lost" });
});

test.each([
  ["stopped", "off"],
  ["suspended", "off"],
  ["draining", "active"],
  ["converging", "active"],
] as const)("%s shows how long the host has been in that state", (state, role) => {
  const host = sampleHost(1, { state, since: 1_000, openConnections: 3 });
  const condition = wlbsHostCondition(sampleCluster([host]), host, 15_000);
  expect(condition.role).toBe(role);
  expect(condition.why).toContain("14 s");
});

test.each([0, 60_000])("a host that has been stopped since %i shows no duration", (since) => {
  const host = sampleHost(1, { state: "stopped", since });
  const { why } = wlbsHostCondition(sampleCluster([host]), host, Date.UTC(2026, 11, 26));
  expect(why).toBe("Stopped.");
});

test("a drain shows the remaining connections, an estimate and the deadline", () => {
  const drain = { since: 0, deadline: 60_000, openConnections: 3, estimateS: 20 };
  const host = sampleHost(1, { state: "draining", since: 1, drain });
  expect(wlbsHostCondition(sampleCluster([host]), host, 10_000).why).toBe(
    "Draining for 10 s: 3 connections left, about 20 s at the current rate. Remaining connections are closed in 50 s.",
  );
});

test("a failing probe degrades the host, and shows the probe's error", () => {
  const failing = { health: "failing", healthText: "status 502" } as const;
  const host = sampleHost(2, { rules: [sampleRuleView({ ...failing, ownedCount: 0 })] });
  const why = "web-2 takes no new clients of web/http: status 502.";
  const everywhere = sampleHost(2, { rules: [sampleRuleView({ ...failing, ownedCount: 1365 })] });
  expect(wlbsHostCondition(sampleCluster([everywhere]), everywhere, 0).why).toBe(
    "The health check of web/http fails on every host: status 502.",
  );
  expect(wlbsHostCondition(sampleCluster([host]), host, 0)).toEqual({
    role: "warn",
    word: "Probe fails",
    why,
  });
});

test("a host without a lease accepts no traffic, so it is unhealthy", () => {
  const host = sampleHost(1, { leaseAlive: false });
  expect(wlbsHostCondition(sampleCluster([host]), host, 0)).toMatchObject({ role: "bad", word: "No lease" });
});

test.each([
  ["media-disconnected", "No link"],
  ["no-interface", "No interface"],
  ["no-dedicated-ip", "No address"],
  ["interface-is-port", "Failing"],
] as const)("a host that is out because of %s is not shown as converging", (kind, word) => {
  const finding = { kind, severity: "error" as const, text: "Cause.", cure: "Fix.", evidence: [], since: 0 };
  const host = sampleHost(2, { state: "converging", findings: [finding] });
  const cluster = { ...sampleCluster([sampleHost(1), host]), state: "converging" as const };
  expect(wlbsHostCondition(cluster, host, 0)).toEqual({ role: "bad", word, why: "Cause. Fix." });
});
