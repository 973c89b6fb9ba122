/** Lets any feature ask whether a machine can be taken out of service. The feature `patching` has the live state, and answers. */
import type { Refusal } from "@bulkhead/core/fleet";
import type { Disruption } from "@bulkhead/core/patching";

type Check = (node: string, disruption: Disruption) => Refusal | null;

export class SafetyCheck {
  #check: Check | null = null;

  answerWith(check: Check): void {
    this.#check = check;
  }

  /** Null if it is safe. */
  refusal(node: string, disruption: Disruption): Refusal | null {
    if (!this.#check) throw new Error("The safety check has not started.");
    return this.#check(node, disruption);
  }
}
