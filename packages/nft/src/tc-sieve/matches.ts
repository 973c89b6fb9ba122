/** What of a plane the program sieves. Pure. */
import { type DataPlane, MARK } from "@bulkhead/core/wlbs";
import { addressesOf, flowKey, targetsOf, vipCounter } from "../ruleset/ground.ts";
import { fewBucketsMax, sievedRanges } from "../ruleset/sieve.ts";
import type { Match } from "./orders.ts";

export interface CountedMatch extends Match {
  /** In which nft would count these frames. */
  counters: string[];
}

/** The host's own frames pay for the program too, so it is only for rules of which the host keeps few buckets. Without any, nft needs no hash. */
export function matchesOf(plane: DataPlane): CountedMatch[] {
  const hasSeveral = addressesOf(plane, false).length > 1;
  return sievedRanges(plane, targetsOf(plane)).flatMap(({ flow, table, address, start, end }) => {
    const marks = plane.tables[table]?.marks ?? new Uint8Array();
    const kept = marks.reduce((sum, mark) => sum + Number(mark !== MARK.foreign), 0);
    if (flow.isIpv6 || !flow.rule || kept === 0 || kept > fewBucketsMax) return [];
    const counters = [`f_${flowKey(flow)}`, ...(hasSeveral ? [vipCounter("f", address)] : [])];
    return { address, start, end, affinity: flow.rule.affinity, seed: plane.hashSeed, marks, counters };
  });
}
