/** Describes which groups a node is running, without claiming more than is known. */

import type { MscsCluster } from "@bulkhead/api/conditions";
import { hasReplicaOn, servingNodes } from "@bulkhead/core/mscs";
import { formatList } from "../../actions/effect.ts";

/** For example, "sql and queue", "no groups" or "unknown: sql may still be running here". */
export function nodeGroupsText({ view }: MscsCluster, node: string): string {
  if (view === null || view.engineBlind !== null) return "unknown";
  const { state } = view.nodes.find(({ name }) => name === node) ?? { state: "unknown" };
  if (state === "unclean" || state === "unknown") {
    const unsure = view.groups.filter((group) => group.state === "unknown").map(({ name }) => name);
    return unsure.length > 0 ? `unknown: ${formatList(unsure)} may still be running here` : "unknown";
  }
  const groups = view.groups.flatMap((group) => {
    if (servingNodes(group).includes(node)) return [group.name];
    return hasReplicaOn(group, node) ? [`the replica of ${group.name}`] : [];
  });
  return formatList(groups) || "no groups";
}
