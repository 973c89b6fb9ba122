/** Cluster-wide totals. Hosts that aren't reporting are skipped; if none is, the total is unknown. */
import type { WlbsCluster, WlbsHost } from "@bulkhead/api/conditions";

/** Returns null if no value is known. */
export function sumKnown(values: readonly (number | null | undefined)[]): number | null {
  const known = values.filter((value) => typeof value === "number");
  return known.length === 0 ? null : known.reduce((total, value) => total + value, 0);
}

function sum(cluster: WlbsCluster, read: (host: WlbsHost) => number | undefined): number | null {
  return sumKnown(cluster.hosts.map((host) => (host.online ? read(host) : null)));
}

/** Accepted packets per second, averaged over 5 s. */
export const packetsPerS = (cluster: WlbsCluster) => sum(cluster, (host) => host.rates?.acceptedPacketsPerS);
export const openConnections = (cluster: WlbsCluster) => sum(cluster, (host) => host.status?.openConnections);
