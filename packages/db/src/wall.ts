/** Builds the refusal for two claims that a constraint of the wall has rejected. */

import { createRefusal, type Refusal } from "@bulkhead/core/fleet";
import { objectsIn, ruleOfUses } from "@bulkhead/core/released";

/**
 * Matches both claims in the server's error detail, in any locale: `(node, place)=(web-1, in WLBS cluster
 * web)`.
 */
const conflictPattern = /\((node|address), \w+\)=\((\S+), (.+?)\).+\)=\(\S+, (.+?)\)/;

/** Returns null if the error detail does not name two claims. */
export function conflictRefusal(detail: string): Refusal | null {
  const [, kind, what = "", wanted = "", held = ""] = conflictPattern.exec(detail) ?? [];
  if (kind === undefined) return null;
  return kind === "node" ? nodeConflict(what, wanted, held) : addressConflict(what, wanted, held);
}

function nodeConflict(node: string, wanted: string, held: string): Refusal {
  return createRefusal("R1", [{ kind: "node", name: node }, ...objectsIn(held), ...objectsIn(wanted)], {
    message: `Node ${node} is ${held} and cannot also be ${wanted}`,
    reason: "WLBS and MSCS must be on different nodes (KB Q223157).",
    fix: `Keep ${node} where it runs now, and use another machine for the new role.`,
  });
}

function addressConflict(address: string, wanted: string, held: string): Refusal {
  const rule = ruleOfUses([wanted, held]);
  return createRefusal(rule, [{ kind: "address", name: address }, ...objectsIn(wanted), ...objectsIn(held)], {
    message: `${address} cannot be ${wanted} because it is already ${held}`,
    reason:
      rule === "R4"
        ? "An MSCS address must never be a WLBS virtual IP (KB Q223157)."
        : "An address can be used only once in the fleet.",
    fix: "Keep the address where it is in use now, and choose a free one for the new use.",
  });
}
