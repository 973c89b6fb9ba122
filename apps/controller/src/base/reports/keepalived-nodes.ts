/** The enrolled machines with a keepalived for a cluster's virtual IPs, by their latest inventories. */
import type { KeepalivedNode } from "@bulkhead/api";
import { keepalivedUse, type WlbsPolicy } from "@bulkhead/core/wlbs";
import type { FleetCache } from "../fleet-cache.ts";
import { lastInventory } from "./last-inventory.ts";
import type { LiveFleet } from "./live-fleet.ts";

export function keepalivedNodes(
  policy: WlbsPolicy,
  { fleetCache, live }: { fleetCache: Pick<FleetCache, "nodes">; live: LiveFleet },
): KeepalivedNode[] {
  const vips = policy.vips.map(({ address }) => address);
  return fleetCache.nodes.flatMap((row) => {
    const inventory = lastInventory(row, live);
    const use = inventory && keepalivedUse(inventory, vips);
    return use
      ? [{ node: row.name, role: use.role, isSwitching: inventory.keepalived?.isSwitching === true }]
      : [];
  });
}
