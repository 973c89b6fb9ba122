/** Merges the failovers that a pair's nodes report with those already known. */
import { type FailoverRecord, mergeFailovers } from "@bulkhead/core/mscs";

/** If the nodes use different IDs for one failover, the first ID is kept, because rows and audit events refer to it. */
export function joinFailovers(
  known: readonly FailoverRecord[],
  reported: readonly FailoverRecord[],
): FailoverRecord[] {
  const names = new Set(known.map(({ id }) => id));
  return mergeFailovers(known, reported).map((record) => {
    if (names.has(record.id)) return record;
    const former = known.find((one) => mergeFailovers([one], [record]).length === 1);
    return former ? { ...record, id: former.id } : record;
  });
}
