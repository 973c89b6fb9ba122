/**
 * Both agents of a pair must compile the same policy to the same CIB, even if their versions differ. A
 * release that compiles differently therefore adds a revision, and the CIB records its revision
 * (docs/internals/decisions/0016).
 *
 * Never change what a released revision compiles to. A new revision may change fence devices, properties,
 * operations, the order of members and a member's resource agent. It may add resources outside the groups.
 * It must not change a member's parameters, because that restarts it.
 */
import type { CibModel } from "./cib-model.ts";

/**
 * 0: written by agents without revision support. 1: Bulkhead's resource agent stops and monitors disks.
 * 2: addresses have gates, and new resources are on trial. 3: the watchdog also works after a fence device with a short time limit.
 */
export const latestRevision = 3;

/** The cluster property that stores the CIB revision. Absent in revision 0. */
export const revisionProperty = "bulkhead-revision";

/** A revision newer than this agent supports is treated as its latest one. */
export function readRevision(text: string | null | undefined): number {
  return Math.min(Number(text) || 0, latestRevision);
}

export function modelRevision({ properties }: CibModel): number {
  return readRevision(properties[revisionProperty]);
}
