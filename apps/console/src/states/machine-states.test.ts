/** A healthy machine without clients is named for the reason why it has none. */
import type { FleetSnapshot } from "@bulkhead/api";
import { machineCounts, machineState } from "@bulkhead/api/conditions";
import type { MaintenanceWindow } from "@bulkhead/core/incidents";
import { sampleView } from "@bulkhead/core/mscs/testing/sample";
import { primary, replica, replicatedGroup } from "@bulkhead/core/mscs/testing/sample-replicas";
import type { Service, ServiceNode } from "@bulkhead/core/services";
import { expect, test } from "vitest";
import { samplePairSnapshot } from "../mscs/testing/sample-pair.ts";
import { sampleFleet } from "./testing/sample-fleet.ts";

const roles = { "db-1": "mscs", "db-2": "mscs", "witness-1": "witness", "spare-1": null };
const nodes = Object.entries(roles).map(
  ([name, role]) => ({ name, role, cluster: role && "data", online: true }) as FleetSnapshot["nodes"][number],
);

interface Site {
  isReplicated?: boolean;
  state?: Service["state"];
  /** The health of db-2, which owns nothing. */
  health?: ServiceNode["health"];
}

function fleetOf({ isReplicated = false, state = "up", health = "works" }: Site): FleetSnapshot {
  const parts = [
    { node: "db-1", health: "works", share: 1 },
    { node: "db-2", health, share: 0 },
  ];
  const view = sampleView(isReplicated ? { groups: [replicatedGroup(primary, replica)] } : {});
  const service = { id: "data/sql", tier: "mscs", cluster: "data", state, nodes: parts } as Service;
  return sampleFleet({ nodes, mscs: [samplePairSnapshot({ view })], services: [service] });
}

test("each machine of a replicated site has its own word", () => {
  const fleet = fleetOf({ isReplicated: true });
  const words = nodes.map(({ name }) => machineState(fleet, name).word);
  expect(words).toEqual(["Serving", "Replica", "Witness", "Unused"]);
});

test.each<[Site, string]>([
  [{}, "Ready to take over"],
  [{ health: "pending" }, "Idle"],
  [{ state: "off" }, "Idle"],
])("without replication, the second node with %o is %s", (site, word) => {
  expect(machineState(fleetOf(site), "db-2").word).toBe(word);
});

test("counts put only nouns in the plural", () => {
  const fleet = fleetOf({ isReplicated: true });
  const states = ["db-1", "db-1", "db-2", "witness-1", "witness-1"].map((name) => machineState(fleet, name));
  expect(machineCounts(states)).toBe("2 serving, 1 replica, 2 witnesses");
});

test.each<[string, Partial<MaintenanceWindow>, string]>([
  ["db-1", {}, "Serving, silenced"],
  ["db-2", {}, "Replica, silenced"],
  ["witness-1", {}, "Witness, silenced"],
  ["db-1", { isAutomatic: true }, "Serving, silenced"],
  ["witness-1", { isAutomatic: true }, "In maintenance"],
])("%s with a window %o is %s", (name, change, word) => {
  const plannedWork = { name, reason: "New switch", by: "Ada", beganAt: 0, until: 1, ...change };
  const fleet = {
    ...fleetOf({ isReplicated: true }),
    nodes: nodes.map((node) => (node.name === name ? { ...node, plannedWork } : node)),
  };
  expect(machineState(fleet, name)).toMatchObject({ word, why: expect.stringContaining("New switch") });
  expect(machineCounts([machineState(fleet, "db-1")])).toBe("1 serving");
});
