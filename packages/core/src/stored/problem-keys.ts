/**
 * Problem keys that began as sentences in version 0.2. They must never change: open incidents store them, and the ID under which an admin
 * accepts a risk is a digest of its problem's key.
 */
import type { HostProblem } from "../wlbs/types.ts";

/** The protection gaps of a pair. */
export const gapKeys = {
  noFencing: "There is no fencing",
  fencingDisabled: "Fencing is switched off in Pacemaker (stonith-enabled). Revert this change.",
  fenceDeviceFails: (device: string): string => `Fencing by ${device} does not work`,
  noWitness: "There is no witness",
  witnessOffline: (witness: string): string =>
    `Witness ${witness} does not report. If it is down and a node is lost, all groups stop. Bring it back.`,
  witnessNotVoting(witness: string, onlyFor: string | undefined, hasReason: boolean): string {
    const start = `Witness ${witness} ${onlyFor === undefined ? "does not vote" : `votes only with ${onlyFor}`}`;
    return hasReason ? start : `${start}. If ${onlyFor ?? "a node"} is lost now, all groups stop.`;
  },
  nodeEvicted: (node: string): string => `${node} is no member of the pair (evicted, or not joined yet)`,
  nodeDown: (node: string, state: string): string => `${node} is ${state === "unclean" ? "lost" : state}`,
};

/** A front host's finding: one key per kind, and one per address conflict. */
export function findingKey({ kind, claim }: HostProblem): string {
  if (claim === undefined) return kind;
  const { vip, mac, host, reporter } = claim;
  return host === null
    ? `${kind} Another machine claims the virtual IP ${vip}: ${mac}.`
    : `${kind} ${host} also answers for the virtual IP ${vip}, although ${reporter} does not hear it.`;
}
