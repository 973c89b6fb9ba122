import type { NodePolicy, Plan } from "@bulkhead/core/plan";
import { samplePolicy } from "@bulkhead/core/wlbs/testing/sample";
import { expect, it } from "vitest";
import { ManualClock } from "../testing/manual-clock.ts";
import { ChangeFeed } from "./change-feed.ts";
import { FleetCache } from "./fleet-cache.ts";

const wall = { vips: [], mscsAddresses: [] };
const witness: NodePolicy = { service: "witness", witness: { cluster: "data", address: "192.0.2.20" }, wall };
const host: NodePolicy = { service: "wlbs", wlbs: samplePolicy(1), wall };
// An early version stored a single virtual IP.
const older = {
  service: "wlbs",
  wlbs: { cluster: "web", vip: "192.0.2.100" },
  wall,
} as unknown as NodePolicy;

async function worldWith(policies: Plan["policies"]): Promise<FleetCache> {
  const plan: Plan = { parent: null, intent: { wlbs: {}, mscs: {} }, policies, changes: [] };
  // Only these two are read.
  const db = {
    nodes: { list: async () => [] },
    intent: { appliedId: async () => "p", applied: async () => ({ id: "p", hash: "h", report: { plan } }) },
  } as unknown as ConstructorParameters<typeof FleetCache>[0];
  const fleetCache = new FleetCache(db, new ChangeFeed(new ManualClock()));
  await fleetCache.refresh();
  return fleetCache;
}

it("takes a policy of an earlier version for none, so that the next plan renews it", async () => {
  const fleetCache = await worldWith({ "web-1": older, "witness-1": witness });
  expect(fleetCache.applied?.outdated).toEqual(["web-1"]);
  expect(fleetCache.policyOf("web-1")).toBeNull();
  expect(fleetCache.policyOf("witness-1")).toEqual(witness);
  expect(fleetCache.applied?.row.hash).toBe("h");
});

it("takes present policies as they are", async () => {
  const fleetCache = await worldWith({ "web-1": host });
  expect(fleetCache.applied?.outdated).toEqual([]);
  expect(fleetCache.policyOf("web-1")).toEqual(host);
});

it("reads only the nodes that have enrolled, and reads them again after an error", async () => {
  const asked: string[] = [];
  const row = (name: string) => ({ name, revokedAt: name === "gone" ? 1 : null });
  const db = {
    nodes: {
      list: async () => ["web-10", "gone"].map(row),
      get: async (name: string) => (asked.push(name) === 1 ? Promise.reject(new Error("down")) : row(name)),
    },
    intent: { appliedId: async () => null },
  } as unknown as ConstructorParameters<typeof FleetCache>[0];
  const fleetCache = new FleetCache(db, new ChangeFeed(new ManualClock()));
  await fleetCache.refresh();
  const results = await Promise.allSettled(["web-2", "web-11", "gone"].map((n) => fleetCache.refreshNode(n)));
  expect(results.map(({ status }) => status)).toEqual(["rejected", "fulfilled", "fulfilled"]);
  expect(fleetCache.nodes.map(({ name }) => name)).toEqual(["web-2", "web-10", "web-11"]);
  expect(asked).not.toContain("web-10");
});
