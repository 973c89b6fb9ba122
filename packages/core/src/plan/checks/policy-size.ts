/** B-limit: a policy fits into the bundle that carries it. An agent would drop its link at a larger one. */
import { canonicalJson, type Refusal } from "../../fleet/index.ts";
import { refusal } from "../refuse.ts";
import type { NodePolicy } from "../types.ts";

/** Agents read 700,000 characters of Base64, which is 525,000 bytes. The bundle's own fields take the rest. */
const policyBytesMax = 524_000;

export function checkPolicySizes(policies: Record<string, NodePolicy>): Refusal[] {
  return Object.entries(policies).flatMap(([node, policy]) => {
    const { length } = canonicalJson(policy);
    if (length <= policyBytesMax) return [];
    return [
      refusal("B-limit", [["node", node]], {
        message: `The policy of ${node} is too large: ${Math.ceil(length / 1000)} kB`,
        reason: `An agent accepts at most ${policyBytesMax / 1000} kB.`,
        cure: "Move some groups or port rules to another pair or cluster, or shorten long parameters.",
      }),
    ];
  });
}
