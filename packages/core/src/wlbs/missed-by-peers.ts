/** Uses the reports of a cluster's other hosts to assess a host that the controller cannot reach. */
import type { WlbsStatus } from "./report.ts";

interface Peer {
  hostId: number;
  isFresh: boolean;
  status: Pick<WlbsStatus, "state" | "members"> | null;
}

/** Whether a converged peer no longer lists this host as a member, which means that other hosts now serve its clients. */
export function isMissedByPeers(hosts: readonly Peer[], hostId: number): boolean {
  return hosts.some((peer) => {
    const status = peer.isFresh && peer.hostId !== hostId ? peer.status : null;
    return status?.state === "converged" && !status.members.some((member) => member.hostId === hostId);
  });
}
