/** Refusals that core cannot produce: a bad signature, an unreadable policy, or a policy that failed to apply. */
import { createRefusal, type Refusal, withFix } from "@bulkhead/core/fleet";

export function signatureRefusal(node: string, problem: string): Refusal {
  return createRefusal("B-bundle-signature", [["node", node]], {
    message: `Node ${node} received a bundle that its controller did not sign`,
    reason: problem,
    fix: "Get the bundle from the controller that the node is enrolled with. If the controller has a new key, enroll the node again.",
  });
}

export function applyRefusal(payload: { node: string; generation: number }, problem: string): Refusal {
  return createRefusal(
    "B-bundle-apply",
    [
      ["node", payload.node],
      ["bundle", String(payload.generation)],
    ],
    {
      message: `Node ${payload.node} could not apply bundle ${payload.generation}`,
      reason: problem,
      fix: `Fix the problem on ${payload.node}, then apply again. The node keeps retrying its last good policy.`,
    },
  );
}

/** The bundle is signed but cannot be parsed: a newer controller may use fields that this agent does not know. */
export function unreadableRefusal(payload: { node: string; generation: number }, problem: string): Refusal {
  const message = `Node ${payload.node} cannot read bundle ${payload.generation}`;
  return withFix(
    { ...applyRefusal(payload, problem), message },
    `Update the agent by running the controller's install command again on ${payload.node}.`,
  );
}
