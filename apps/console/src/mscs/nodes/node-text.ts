/** Describes which groups a node is running, without claiming more than is known. */

import type { MscsCluster } from "@bulkhead/api/conditions";
import { serviceId, serviceList } from "@bulkhead/core/fleet";
import { hasReplicaOn, servingNodes } from "@bulkhead/core/mscs";
import { formatList } from "../../actions/effect.ts";

/** For example, "data/sql", "no groups" or "unknown: data/sql may still be running here". */
export function nodeGroupsText({ name: pair, view }: MscsCluster, node: string): string {
  if (view === null || view.engineBlind !== null) return "unknown";
  const { state } = view.nodes.find(({ name }) => name === node) ?? { state: "unknown" };
  if (state === "unclean" || state === "unknown") {
    const unsure = view.groups.filter((group) => group.state === "unknown").map(({ name }) => name);
    return unsure.length > 0 ? `unknown: ${serviceList(pair, unsure)} may still be running here` : "unknown";
  }
  const groups = view.groups.flatMap((group) => {
    if (servingNodes(group).includes(node)) return [serviceId(pair, group.name)];
    return hasReplicaOn(group, node) ? [`the replica of ${serviceId(pair, group.name)}`] : [];
  });
  return formatList(groups) || "no groups";
}
