/** Refusals raised by the stores. Those raised by database constraints are in `../refusals.ts`. */
import { createRefusal, type Refusal, shellWord } from "@bulkhead/core/fleet";

export function unknownNode(name: string): Refusal {
  return createRefusal("B-unknown-node", [["node", name]], {
    message: `There is no enrolled node ${name}`,
    reason: "It was never enrolled, or it has been revoked.",
    fix: "Check the name in the node list.",
  });
}

export function nodeInUse(name: string, place: string): Refusal {
  return createRefusal("B-node-in-use", [["node", name]], {
    message: `Node ${name} is ${place}`,
    reason: "If it were revoked now, the fleet file would refer to a machine that does not exist.",
    fix: `If it is a front host, drain it first: bulkhead wlbs drainstop ${shellWord(name)} --wait. Delete it from the file that bulkhead export prints, and deploy that with bulkhead apply -f FILE. Then revoke it.`,
  });
}

export function stalePlan(planId: string): Refusal {
  return createRefusal("B-stale-plan", [["deployment", planId]], {
    message: "The fleet has changed since this plan was created",
    reason:
      "Another plan was applied in the meantime, and a plan is valid only for the state it was based on.",
    fix: "Create a new plan, review its changes, and apply it.",
  });
}
