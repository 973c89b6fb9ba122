/**
 * Keys of the protection gaps that version 0.2 already reported. It stored the start of each message as the key in open incidents, so these
 * strings must not change, or those incidents would close and reopen during an upgrade. They are never shown.
 */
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
