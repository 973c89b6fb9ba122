/** B-limit: a policy must fit into its bundle. A larger one would make the agent drop its connection. */
import { canonicalJson, defineMessages, getOwn } from "../../fleet/index.ts";
import type { Policies } from "../clusters.ts";
import { type RefusalMessage, refusal } from "../refusals.ts";

/** Agents accept 700,000 Base64 characters, or 525,000 bytes. The remaining 1,000 bytes are for the bundle's own fields. */
const policyBytesMax = 524_000;

const say = defineMessages({
  "policy-too-large": (node: string, bytes: number) =>
    refusal("B-limit", [["node", node]], {
      message: `The policy of ${node} is too large: ${Math.ceil(bytes / 1000)} kB`,
      reason: `An agent accepts at most ${policyBytesMax / 1000} kB.`,
      fix: "Move some groups or port rules to another pair or cluster, or shorten long parameters.",
    }),
});

/** A deployed policy is refused only if it grows. */
export function checkPolicySizes(before: Policies, policies: Policies): RefusalMessage[] {
  return Object.entries(policies).flatMap(([node, policy]) => {
    const { length } = canonicalJson(policy);
    if (length <= policyBytesMax || length <= canonicalJson(getOwn(before, node) ?? null).length) return [];
    return say("policy-too-large", node, length);
  });
}
