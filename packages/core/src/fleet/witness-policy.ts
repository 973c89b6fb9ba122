/** Reads a witness policy as a list of pairs. */
import type { ServedPair, WitnessPolicy } from "./offered-policy.ts";

/** All pairs that the witness serves, in order. */
export function servedPairs({ others = [], ...first }: WitnessPolicy): ServedPair[] {
  return [first, ...others];
}

/** The names of the pairs whose takeovers it decides. */
export function pairsWithTerms(witness: WitnessPolicy): string[] {
  return servedPairs(witness).flatMap(({ cluster, needsTerms }) => (needsTerms ? [cluster] : []));
}

/** Where a witness serves terms. Corosync's qnetd has the port before it. */
export const termPort = 5404;

/** The certificates with which a node and its witness authenticate each other there. */
export const termKeysFile = "/etc/corosync/bulkhead-witness.pem";

/** Where the machines of a backup repository run pgBackRest's server. An admin's own server may have its usual port, 8432. */
export const backupPort = 5405;

/** Where a backup machine serves the copy of its first database. Those of further databases have the following ports. */
export const copyPort = 5406;
