/** Checks that every node in the intent is enrolled and belongs to only one cluster. */
import { defineMessages, sentence, similarName } from "../../fleet/index.ts";
import { type NodeRole, nodeRoles } from "../intent-queries.ts";
import { named, type RefusalMessage, refs, refusal } from "../refusals.ts";
import type { Intent, Inventory } from "../types.ts";

const say = defineMessages({
  "not-enrolled": (node: string, suggestion: string | null) => {
    const token = `create an enrollment token for ${node} under Machines and run the install command on the machine`;
    return refusal("B-not-enrolled", [["node", node]], {
      message: `Node ${node} is not enrolled${suggestion === null ? "" : `; did you mean ${suggestion}?`}`,
      reason:
        "A policy is signed for a specific machine, so that machine must first be enrolled under this name.",
      ...(suggestion !== null && { mentions: refs("node", [suggestion]) }),
      fix:
        suggestion === null ? sentence(`${token}, or correct the name`) : `Use ${suggestion}, or ${token}.`,
    });
  },
  "two-clusters": ({ node, role, cluster }: NodeRole, other: string) => {
    const clusters = named(role === "wlbs" ? "wlbs-cluster" : "mscs-cluster", other, cluster);
    return refusal("B-one-cluster", [["node", node], ...clusters], {
      message: `Node ${node} is in both ${other} and ${cluster}`,
      reason: "A node runs one policy, so it can belong to only one cluster.",
      fix: `Keep ${node} where it runs now, and use another machine for the other one.`,
    });
  },
});

/** Every node in the fleet file must be enrolled, because a policy is signed for a machine, not for a name. */
export function checkEnrolled(intent: Intent, inventory: Inventory): RefusalMessage[] {
  const known = new Set(inventory.nodes.map(({ name }) => name));
  const missing = [...new Set(nodeRoles(intent).map(({ node }) => node))].filter((node) => !known.has(node));
  return missing.map((node) => say("not-enrolled", node, similarName([...known], node)));
}

/** No node is in two WLBS clusters or in two pairs. R1 covers a node that is in one of each. */
export function checkSingleCluster(intent: Intent): RefusalMessage[] {
  const first = new Map<string, string>();
  return nodeRoles(intent).flatMap((at) => {
    if (at.role === "witness") return [];
    const key = `${at.role} ${at.node}`;
    const other = first.get(key) ?? at.cluster;
    first.set(key, other);
    return other === at.cluster ? [] : say("two-clusters", at, other);
  });
}
