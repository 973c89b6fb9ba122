/** What an enrolled machine without a service can do next. */
import type { FleetSnapshot } from "@bulkhead/api";
import { inSubnet } from "@bulkhead/core/fleet";
import { addHostPath } from "../paths.ts";
import type { FleetNode } from "../states/other-states.ts";

/** One link for each cluster in whose subnet the machine has an address. */
export function clustersToJoin(
  { wlbs }: FleetSnapshot,
  node: FleetNode,
): { cluster: string; href: string }[] {
  if (node.role !== null || (node.preparedAs ?? "front") !== "front") return [];
  return wlbs
    .filter(({ hosts }) =>
      hosts.some(({ dedicatedIp }) => node.addresses.some((own) => inSubnet(dedicatedIp, own))),
    )
    .map(({ name }) => ({ cluster: name, href: addHostPath(node.name, name) }));
}
