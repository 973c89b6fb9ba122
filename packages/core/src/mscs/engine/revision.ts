/**
 * Both agents of a pair compile the same policy and must get the same CIB, even if they are of different releases. So a release that
 * compiles differently adds a revision, and the CIB records which one it follows (docs/decisions/0016).
 *
 * Never change what a released revision compiles to. A new revision may change fence devices, properties, operations, the order of
 * members and a member's resource agent. It must not change a member's parameters, because that restarts it.
 */
import type { CibModel } from "./cib-model.ts";

/** 0: agents that know no revisions. 1: disks are stopped and checked by Bulkhead's resource agent. */
export const latestRevision = 1;

/** Cluster property with the revision of a CIB; absent in revision 0. */
export const revisionProperty = "bulkhead-revision";

/** A revision that this agent does not know counts as its latest one. */
export function readRevision(text: string | null | undefined): number {
  return Math.min(Number(text) || 0, latestRevision);
}

export function modelRevision({ properties }: CibModel): number {
  return readRevision(properties[revisionProperty]);
}
