/** Adds the application's versions to a cluster's snapshot. */
import type { WlbsSnapshot } from "@bulkhead/api";
import type { Base } from "../../../base/feature.ts";
import { installedOn } from "../../../base/reports/last-inventory.ts";

type Options = Pick<Base, "fleetCache" | "live"> & { versionOf?(cluster: string): string | undefined };

/** A cluster without releases keeps its object identity. */
export function withVersions(cluster: WlbsSnapshot, { fleetCache, live, versionOf }: Options): WlbsSnapshot {
  const version = versionOf?.(cluster.name);
  const records = cluster.hosts.map(({ node }) => installedOn(fleetCache.node(node), live, cluster.name));
  if (version === undefined && !records.some(Boolean)) return cluster;
  const hosts = cluster.hosts.map((host, index) => {
    const { version: own, unfinished } = records[index] ?? {};
    return { ...host, ...(own && { version: own }), ...(unfinished && { unfinishedVersion: unfinished }) };
  });
  return { ...cluster, ...(version && { version }), hosts };
}
