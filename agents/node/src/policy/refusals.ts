/** The refusals that only the shell of the agent can know: a bad signature, and a policy that it cannot read or that did not work out. */
import type { Refusal } from "@bulkhead/core/fleet";

export function signatureRefusal(node: string, problem: string): Refusal {
  return {
    rule: "B-bundle-signature",
    severity: "error",
    objects: [{ kind: "node", name: node }],
    message: `Node ${node} was offered a bundle that its controller did not sign`,
    reason: problem,
    cure: "Get the bundle from the controller that the node is enrolled with; if the controller has a new key, enrol the node again.",
  };
}

export function applyRefusal(payload: { node: string; generation: number }, problem: string): Refusal {
  return {
    rule: "B-bundle-apply",
    severity: "error",
    objects: [
      { kind: "node", name: payload.node },
      { kind: "bundle", name: String(payload.generation) },
    ],
    message: `Node ${payload.node} could not apply bundle ${payload.generation}`,
    reason: problem,
    cure: `Fix that on ${payload.node}, then apply again; the node keeps trying its last good policy.`,
  };
}

/** Signed, but not understood: a newer controller may say what this agent does not know. */
export function unreadableRefusal(payload: { node: string; generation: number }, problem: string): Refusal {
  return {
    ...applyRefusal(payload, problem),
    message: `Node ${payload.node} cannot read bundle ${payload.generation}`,
    cure: `Update the agent: run the install command of your controller again on ${payload.node}.`,
  };
}
