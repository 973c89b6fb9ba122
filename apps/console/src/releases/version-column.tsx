/** The column with each host's version, for the tables of a service and of a cluster. */
import {
  differsFromCluster,
  hasVersions,
  hostVersionText,
  type WlbsCluster,
  type WlbsHost,
} from "@bulkhead/api/conditions";
import type { Column } from "@bulkhead/ui/data-table.tsx";
import { TwoLines } from "@bulkhead/ui/two-lines.tsx";

/** Empty for a cluster that has never had a release. */
export function versionColumn<Row>(
  cluster: WlbsCluster | undefined,
  nodeOf: (row: Row) => string,
): Column<Row>[] {
  if (!cluster || !hasVersions(cluster)) return [];
  const hostOf = (row: Row): Partial<WlbsHost> =>
    cluster.hosts.find(({ node }) => node === nodeOf(row)) ?? {};
  return [
    {
      header: "Version",
      className: "min-w-28 max-w-64 wrap-anywhere",
      value: (row) => hostVersionText(hostOf(row)),
      cell(row) {
        const host = hostOf(row);
        const difference = differsFromCluster(cluster, host) ? `differs from ${cluster.version}` : null;
        const note =
          host.unfinishedVersion === undefined ? difference : `${host.unfinishedVersion} is unfinished`;
        return <TwoLines first={host.version ?? "unknown"} second={note} />;
      },
    },
  ];
}
