/** A fleet with awkward names is read, written and planned like the same fleet with ordinary names. */

import { compileCib } from "@bulkhead/core/mscs";
import { type Intent, type Plan, planFleet } from "@bulkhead/core/plan";
import { awkwardNames, type FleetNames, fleetFileWith } from "@bulkhead/core/plan/testing/names";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { formatFleet, parseFleet, replaceClusters } from "./index.ts";

const runs = { numRuns: process.env["BULKHEAD_LONG"] === "1" ? 1_000 : 20 };
const distinct = (length: number, ...more: string[]) =>
  fc.uniqueArray(fc.constantFrom(...awkwardNames, ...more), { minLength: length, maxLength: length });
const numeric = ["0", "007", "1e3", "0x10"];
const names = fc.record({
  nodes: distinct(5, ...numeric),
  clusters: distinct(2, ...numeric),
  parts: distinct(2),
});

function intentOf(text: string): Intent {
  const parsed = parseFleet(text);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  return parsed.intent;
}

it("writes and merges files with any names", async () => {
  const property = fc.property(names, (fleet) => {
    const text = fleetFileWith(fleet);
    const intent = intentOf(text);
    expect(JSON.stringify(intentOf(formatFleet(intent)))).toBe(JSON.stringify(intent));
    const empty = { wlbs: {}, mscs: {} };
    const merged = replaceClusters(
      { text: formatFleet(empty), intent: empty },
      { text, intent, names: fleet.clusters },
    );
    expect("text" in merged && JSON.stringify(intentOf(merged.text))).toBe(JSON.stringify(intent));
  });
  await fc.assert(property, runs);
});

/** Deploys the fleets one after another, with `suffix` on every name. Returns what doesn't depend on the order of names. */
function outcomes(fleets: readonly FleetNames[], suffix: string) {
  let plan: Plan | null = null;
  return fleets.map((fleet) => {
    const [nodes = [], clusters = [], parts = []] = [fleet.nodes, fleet.clusters, fleet.parts].map((list) =>
      list.map((name) => name + suffix),
    );
    const [part = ""] = parts;
    const inventory = {
      secrets: clusters.map((cluster) => ({ cluster, id: `${part}@1` })),
      nodes: nodes.map((name, index) => ({
        name,
        machineId: name,
        addresses: [{ interface: part.slice(0, 15), address: `10.77.0.${index + 1}`, prefixLength: 24 }],
        servicesSeen: [],
        agentVersion: "0.3.0",
        online: true,
      })),
    };
    const intent = intentOf(fleetFileWith({ nodes, clusters, parts }));
    const report = planFleet({ intent, inventory, parent: plan && { hash: "parent", plan } });
    plan = report.plan ?? plan;
    const cibs = Object.values(plan?.policies ?? {}).map(
      (policy) => policy.service === "mscs" && compileCib(policy.mscs),
    );
    // Cloning throws if an inherited function has become a value.
    expect(JSON.stringify(structuredClone([report, cibs]))).not.toContain("native code");
    return {
      errors: report.refusals
        .filter(({ severity }) => severity === "error")
        .map(({ rule }) => rule)
        .sort(),
      refusals: report.refusals.length,
      changes: nodes.map((name) => report.plan?.changes.find(({ node }) => node === name)?.lines.length),
    };
  });
}

it("plans new, renamed and removed objects with any names", async () => {
  const property = fc.property(names, names, (fleet, other) => {
    const fleets = [fleet, { ...fleet, parts: other.parts }, { ...fleet, clusters: other.clusters }, other];
    const found = outcomes(fleets, "");
    expect(found[0]?.errors).toEqual([]);
    expect(found).toEqual(outcomes(fleets, "x"));
  });
  await fc.assert(property, { ...runs, endOnFailure: true });
});
