/** Lets the local commands take every name that `bulkhead` prints for this node's cluster or pair. */
import type { MscsPolicy } from "@bulkhead/core/mscs";
import { type FleetObject, fleetObjects } from "@bulkhead/core/names";
import type { WlbsPolicy } from "@bulkhead/core/wlbs";

export function policyObjects(front: WlbsPolicy | null, pair: MscsPolicy | null): FleetObject[] {
  const members =
    pair?.nodes.map(({ node, address }) => ({
      name: node,
      cluster: pair.cluster,
      addresses: [{ address }],
    })) ?? [];
  return fleetObjects({
    nodes: members,
    wlbs: front ? [{ ...front, name: front.cluster }] : [],
    mscs: pair ? [{ name: pair.cluster, nodes: members, groups: pair.groups }] : [],
  });
}
