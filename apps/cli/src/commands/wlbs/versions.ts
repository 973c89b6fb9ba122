/** Each host's version, as a line of its own, because scripts depend on the columns of the tables. */
import type { ClusterVersions } from "@bulkhead/api";
import { hasVersions, hostVersionText } from "@bulkhead/api/conditions";
import { formatList } from "@bulkhead/core/fleet";

/** Empty for a cluster that has never had a release. */
export function versionLines(cluster: ClusterVersions): string[] {
  if (!hasVersions(cluster)) return [];
  const parts = [...Map.groupBy(cluster.hosts, hostVersionText)].map(
    ([version, hosts]) => `${version} on ${formatList(hosts.map(({ node }) => node))}`,
  );
  return [`Version of ${cluster.name}: ${parts.join("; ")}`];
}
