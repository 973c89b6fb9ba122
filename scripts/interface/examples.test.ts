/** The example fleet files of every release still plan. */
import fs from "node:fs";
import { type InventoryNode, planFleet } from "@bulkhead/core/plan";
import { parseFleet } from "@bulkhead/spec";
import { expect, it } from "vitest";

const released = new URL("released/", import.meta.url);

/** The last part of each machine's addresses. */
const machines = {
  "web-1": 1,
  "web-2": 2,
  "web-3": 3,
  "db-1": 11,
  "db-2": 12,
  "db-3": 13,
  "db-4": 14,
  "witness-1": 20,
};

function nodes(isLab: boolean): InventoryNode[] {
  return Object.entries(machines).map(([name, last]) => ({
    name,
    machineId: name,
    addresses: isLab
      ? [
          { interface: "eth0", address: `10.77.0.${last}`, prefixLength: 24 },
          { interface: "eth0", address: `fd77::${last}`, prefixLength: 64 },
          { interface: "hb0", address: `10.78.0.${last}`, prefixLength: 24 },
        ]
      : [{ interface: "eth0", address: `192.0.2.${last}`, prefixLength: 24 }],
    cards: ["eth0", "hb0"],
    servicesSeen: [],
    agentVersion: "checkout",
    online: true,
  }));
}

/** Two of the lab's files are fragments, which it combines with fleet.yaml. */
function fleetText(name: string): string {
  const file = new URL(name, released);
  const text = fs.readFileSync(file, "utf8");
  const base = fs.readFileSync(new URL("fleet.yaml", file), "utf8");
  if (name.endsWith("/fleet-pair-2.yaml")) return base + text;
  if (name.endsWith("/fleet-replicated.yaml")) return base.slice(0, base.indexOf("    groups:")) + text;
  return text;
}

it.each(fs.globSync("*/*.yaml", { cwd: released }))("%s plans", (name) => {
  const parsed = parseFleet(fleetText(name));
  if (!parsed.ok) expect.fail(JSON.stringify(parsed.problems));
  // The lab sets this secret before it applies the recommended site.
  const secrets = [{ cluster: "data", id: "backup-key-sql@1" }];
  const inventory = { nodes: nodes(!name.endsWith("/first-fleet.yaml")), secrets };
  const { plan, refusals } = planFleet({ intent: parsed.intent, inventory, parent: null });
  expect(refusals.filter(({ severity }) => severity === "error")).toEqual([]);
  expect(Object.keys(plan?.policies ?? {})).toEqual(expect.arrayContaining(["web-1", "db-1", "witness-1"]));
});
