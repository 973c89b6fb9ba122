/** Compares the nodes' results with their latest reports. */
import { covers } from "@bulkhead/core/evidence";
import { compareEpochs } from "@bulkhead/core/mscs";
import { statusEpoch } from "@bulkhead/protocol";
import type { LiveFleet, LiveNode, Receipt } from "./live-fleet.ts";

/** Whether the node's own report shows the result. For a result without a stamp, such as a timeout, any later report does. */
export function isShown(entry: LiveNode | null, receipt: Receipt): boolean {
  if (!entry) return false;
  if (receipt.stamp) return covers(entry.stamp, receipt.stamp);
  const operations = entry.status?.service === "mscs" ? entry.status.mscs.acts : [];
  return (
    entry.reports > receipt.reports &&
    !operations.some(({ id, endedAt }) => id === receipt.operation && endedAt === null)
  );
}

/** The node's report predates its response to its latest bundle, so it does not reflect that policy. */
export function isStatusOutdated(entry: LiveNode | null): boolean {
  return entry?.bundleReceipt ? !isShown(entry, entry.bundleReceipt) : false;
}

/** For a result that is in the node's latest report, or that this report already shows. */
export function receiptOfReport(live: LiveFleet, node: string): Receipt {
  const { stamp, status, reports = 0 } = live.get(node) ?? {};
  return {
    node,
    stamp: stamp && status ? { ...stamp, epoch: statusEpoch(status) } : null,
    reports: reports - 1,
  };
}

/** The node's current partners that have not reported this epoch yet. */
export function peersBehind(
  live: LiveFleet,
  { node, epoch }: { node: string; epoch: string | null },
  now: number,
): LiveNode[] {
  return partnersOf(live.get(node)).flatMap((name) => {
    const peer = live.get(name);
    if (name === node || !live.isFresh(peer, now) || peer.stamp === null) return [];
    const theirs = statusEpoch(peer.status);
    const isBehind = theirs !== null && compareEpochs(theirs, epoch) < 0;
    return isBehind ? [peer] : [];
  });
}

/** The members that share the node's epochs. The two sides of a split count theirs separately. */
function partnersOf(entry: LiveNode | null): string[] {
  const status = entry?.status;
  if (status?.service === "wlbs")
    return status.wlbs.members.flatMap(({ node, isMember }) => (isMember && node) || []);
  if (status?.service !== "mscs") return [];
  return status.mscs.view.nodes.flatMap(({ name, state }) =>
    state === "up" || state === "paused" ? name : [],
  );
}
