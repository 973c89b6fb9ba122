/** Converts an unmanaged pair to the snapshot's shape, so the same status logic applies to it. */
import type { ForeignPairRow } from "@bulkhead/api";
import type { MscsCluster } from "@bulkhead/api/conditions";

/** An unmanaged pair has no policy to compare against, so it reports no drift or protection problems. */
export function asCluster({ cluster, pair, at, nodes }: ForeignPairRow): MscsCluster {
  return {
    name: cluster,
    engine: "adopted",
    nodes: pair.nodes.map(({ name, addresses }) => ({
      name,
      address: addresses[0] ?? "",
      secondAddress: addresses[1] ?? null,
      online: nodes.includes(name),
    })),
    witness: pair.witness === null ? null : { node: pair.witness, address: pair.witness, online: true },
    networks: [],
    groups: [],
    view: pair.view,
    viewAt: at,
    viewFrom: nodes[0] ?? null,
    protection: { isProtected: true, why: [], warnings: [] },
    drift: [],
    acts: [],
    failovers: [],
    causes: [],
    why: null,
  };
}
