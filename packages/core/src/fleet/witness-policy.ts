/** What a witness is told, as a list. */
import type { ServedPair, WitnessPolicy } from "./offered-policy.ts";

/** All pairs of the witness, the first one first. */
export function servedPairs({ cluster, address, others = [] }: WitnessPolicy): ServedPair[] {
  return [{ cluster, address }, ...others];
}
