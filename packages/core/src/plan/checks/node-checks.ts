/** Checks that every node in the intent is enrolled and belongs to only one cluster. */
import { type Refusal, sentence, similarName } from "../../fleet/index.ts";
import { nodeRoles } from "../intent-queries.ts";
import { refs, refusal } from "../refusals.ts";
import type { Intent, Inventory } from "../types.ts";

/** Every node in the fleet file must be enrolled, because a policy is signed for a machine, not for a name. */
export function checkEnrolled(intent: Intent, inventory: Inventory): Refusal[] {
  const known = new Set(inventory.nodes.map(({ name }) => name));
  const missing = [...new Set(nodeRoles(intent).map(({ node }) => node))].filter((node) => !known.has(node));
  return missing.map((node) => {
    const suggestion = similarName([...known], node);
    const token = `create an enrollment token for ${node} under Nodes and run the install command on the machine`;
    return refusal("B-not-enrolled", [["node", node]], {
      message: `Node ${node} is not enrolled${suggestion === null ? "" : `; did you mean ${suggestion}?`}`,
      reason:
        "A policy is signed for a specific machine, so that machine must first be enrolled under this name.",
      ...(suggestion !== null && { mentions: refs("node", [suggestion]) }),
      cure:
        suggestion === null ? sentence(`${token}, or correct the name`) : `Use ${suggestion}, or ${token}.`,
    });
  });
}

/** No node is in two WLBS clusters or in two pairs. R1 covers a node that is in one of each. */
export function checkSingleCluster(intent: Intent): Refusal[] {
  const first = new Map<string, string>();
  return nodeRoles(intent).flatMap(({ node, role, cluster }) => {
    if (role === "witness") return [];
    const key = `${role} ${node}`;
    const other = first.get(key);
    first.set(key, other ?? cluster);
    if (other === undefined || other === cluster) return [];
    const kind = role === "wlbs" ? "wlbs-cluster" : "mscs-cluster";
    return [
      refusal(
        "B-one-cluster",
        [
          ["node", node],
          [kind, other],
          [kind, cluster],
        ],
        {
          message: `Node ${node} is in both ${other} and ${cluster}`,
          reason: "A node runs one policy, so it can belong to only one cluster.",
          cure: `Keep ${node} where it runs now, and use another machine for the other one.`,
        },
      ),
    ];
  });
}
