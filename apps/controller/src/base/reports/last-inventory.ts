/** A node's latest inventory, from memory or else from the database. */
import type { NodeRow } from "@bulkhead/db";
import type { InventoryReport } from "@bulkhead/protocol";
import type { LiveFleet } from "./live-fleet.ts";

/** Null if the node has never sent one. */
export function lastInventory({ name, inventory }: NodeRow, live: LiveFleet): InventoryReport | null {
  // The column was written from a validated report.
  return live.get(name)?.inventory ?? (inventory as InventoryReport | null);
}

/** The version that releases have installed on the node. A record from an earlier cluster does not count. */
export function installedOn(
  row: NodeRow | null | undefined,
  live: LiveFleet,
  cluster: string | undefined,
): InventoryReport["installed"] {
  const installed = row ? lastInventory(row, live)?.installed : undefined;
  return installed?.cluster === cluster ? installed : undefined;
}

/** The settings with which the node's application was last started. */
export function settingsIdOn(row: NodeRow | null | undefined, live: LiveFleet): string | undefined {
  return row ? lastInventory(row, live)?.settingsId : undefined;
}
