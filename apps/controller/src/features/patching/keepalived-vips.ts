/** The virtual IPs that depend on a machine's keepalived, by the latest inventories. */
import type { Machine } from "@bulkhead/core/patching";
import { type KeepalivedMachine, keepalivedUse } from "@bulkhead/core/wlbs";
import type { Base } from "../../base/feature.ts";
import { wlbsClusters } from "../../base/plan-clusters.ts";
import { hostReports } from "../../base/reports/host-reports.ts";
import { lastInventory } from "../../base/reports/last-inventory.ts";

export function keepalivedVips(
  { fleetCache, live, clock }: Pick<Base, "fleetCache" | "live" | "clock">,
  name: string,
  inventory: KeepalivedMachine | null,
): Machine["keepalived"] {
  if (inventory?.keepalived?.state !== "running") return [];
  // The clusters' addresses count too, because keepalived's configuration may be unreadable.
  const addresses = new Set(inventory.keepalived.vips);
  for (const policy of wlbsClusters(fleetCache.applied?.plan)) {
    const isServed = hostReports(policy, live, clock.nowMs()).some(
      ({ fresh }) => fresh?.state === "converged",
    );
    for (const { address } of policy.vips)
      if (isServed) addresses.delete(address);
      else addresses.add(address);
  }
  const { vips = [], held } = keepalivedUse(inventory, [...addresses]) ?? {};
  return vips.map((address) => ({
    address,
    isHeld: held?.includes(address) ?? false,
    partners: fleetCache.nodes
      .filter((row) => row.name !== name && lastInventory(row, live)?.keepalived?.vips.includes(address))
      .map((row) => row.name),
  }));
}
