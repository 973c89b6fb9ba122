/** The inventory that the planner sees: each node's latest report, even if it predates this controller's start. */
import type { Inventory } from "@bulkhead/core/plan";
import type { FleetCache } from "../../../base/fleet-cache.ts";
import { lastInventory } from "../../../base/reports/last-inventory.ts";
import type { LiveFleet, LiveNode } from "../../../base/reports/live-fleet.ts";
import { memberStatus } from "../../../base/reports/member-status.ts";

/** `now`: epoch milliseconds. */
export function inventoryOf(
  fleetCache: Pick<FleetCache, "nodes" | "unknownPolicyOf" | "policyOf">,
  live: LiveFleet,
  now: number,
): Omit<Required<Inventory>, "inForce" | "secrets"> {
  return {
    converging: convergingClusters(fleetCache, live, now),
    brokenFencing: pairsWithBrokenFencing(live, now),
    nodes: fleetCache.nodes.map((row) => {
      const entry = live.get(row.name);
      const reported = lastInventory(row, live);
      return {
        name: row.name,
        machineId: row.machineId,
        addresses: reported?.addresses ?? [],
        ...(reported?.cards ? { cards: reported.cards } : {}),
        ...(entry && { agentLevel: entry.agentLevel }),
        ...floatingAddresses(live, entry, now),
        ...(reported?.keepalived ? { keepalived: reported.keepalived } : {}),
        servicesSeen: reported?.servicesSeen ?? [],
        agentVersion: reported?.agentVersion ?? "",
        online: entry?.online ?? false,
        ...(fleetCache.unknownPolicyOf(row.name) ? { isStray: true } : {}),
      };
    }),
  };
}

/** Floating addresses are known only while Pacemaker is responding. */
function floatingAddresses(live: LiveFleet, entry: LiveNode | null, now: number): { floating?: string[] } {
  if (!live.isFresh(entry, now) || entry.status.service !== "mscs") return {};
  const { floating } = entry.status.mscs.view;
  return floating === undefined ? {} : { floating };
}

function pairsWithBrokenFencing(live: LiveFleet, now: number): string[] {
  const pairs = live.all().flatMap((node) => {
    if (!live.isFresh(node, now) || node.status.service !== "mscs") return [];
    const { cluster, fencing } = node.status.mscs.view;
    return fencing.some(({ working }) => working === false) ? [cluster] : [];
  });
  return [...new Set(pairs)].sort();
}

/** Clusters in which a host is converging (R32). Waiting would not help one that reports an error, and the plan may repair it. */
function convergingClusters(
  fleetCache: Pick<FleetCache, "policyOf">,
  live: LiveFleet,
  now: number,
): string[] {
  const clusters = live.all().flatMap((node) => {
    if (!live.isFresh(node, now)) return [];
    const status = memberStatus(fleetCache.policyOf(node.name), node.status);
    if (status.service !== "wlbs" || status.wlbs.state !== "converging") return [];
    const { cluster, findings, lastError } = status.wlbs;
    return lastError !== null || findings.some(({ severity }) => severity === "error") ? [] : [cluster];
  });
  return [...new Set(clusters)].sort();
}
