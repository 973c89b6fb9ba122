/** The replicated databases whose pair is being removed, and where each has its current data. */

import { serviceId } from "@bulkhead/core/fleet";
import { replicatedPostgresqlAgent } from "@bulkhead/core/mscs";
import type { LiveFleet } from "../../base/reports/live-fleet.ts";

export interface LeavingDatabase {
  service: string;
  primary: string;
  replica: string;
}

/** `nodes` are about to be released. Only a node's own fresh report shows that it is the primary. */
export function leavingDatabases(nodes: readonly string[], live: LiveFleet, now: number): LeavingDatabase[] {
  return nodes.flatMap((primary) => {
    const entry = live.get(primary);
    if (!live.isFresh(entry, now) || entry?.status?.service !== "mscs") return [];
    const { cluster, view } = entry.status.mscs;
    return (view?.groups ?? []).flatMap(({ name, resources }) =>
      resources.flatMap(({ type, instances = [] }) => {
        const isPrimary = instances.some(({ node, role }) => node === primary && role === "primary");
        const replica = instances.find(({ node }) => node !== primary)?.node;
        if (type !== replicatedPostgresqlAgent || !isPrimary || !replica || !nodes.includes(replica))
          return [];
        return [{ service: serviceId(cluster, name), primary, replica }];
      }),
    );
  });
}
