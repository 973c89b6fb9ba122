/** A node that has failed to leave its cluster or pair may still hold its addresses and disks. */
import { groupAddresses } from "../mscs/index.ts";
import { clustersOfNode, isInClusters } from "./clusters.ts";
import type { NodePolicy } from "./types.ts";

/** Whether deploying `wanted` is unsafe while another node still runs `held`, which is null if it is unknown. */
export function needsReleaseOf(wanted: NodePolicy, held: NodePolicy | null): boolean {
  if (held === null || isInClusters(wanted, clustersOfNode(held))) return true;
  // Two pairs can reach one disk under different names.
  if (wanted.service === "mscs" && held.service === "mscs") return true;
  const taken = sharedAddresses(held);
  return sharedAddresses(wanted).some((address) => taken.includes(address));
}

function sharedAddresses(policy: NodePolicy): string[] {
  if (policy.service === "wlbs") return policy.wlbs.vips.map(({ address }) => address);
  return policy.service === "mscs" ? groupAddresses(policy.mscs.groups) : [];
}
