/** Finds a pair whose nodes work together, but have different configurations in their copies of the CIB. */
import { compareConfigurationEpochs } from "@bulkhead/core/mscs";
import type { LiveFleet } from "../../../base/reports/live-fleet.ts";
import type { NodeReport } from "../../../base/reports/pair-reports.ts";

/** Pacemaker repairs a lagging copy after 5 s, and an agent reads its copy at least every 10 s. */
const repairMs = 20_000;

/** Null unless the older copy was still seen long after the newer one. */
export function differingCopies(
  nodes: readonly NodeReport[],
  live: LiveFleet,
): { newer: string; older: string } | null {
  const copies = nodes.flatMap(({ node, status, at, isFresh }) => {
    const { cibEpoch = null, nodes: members = [], dc = null } = status?.view ?? {};
    const isJoined = dc !== null && members.every(({ state }) => state === "up" || state === "paused");
    return isFresh && isJoined && cibEpoch !== null ? [{ node, cibEpoch, at: at ?? 0 }] : [];
  });
  const [older, newer] = copies.toSorted((a, b) => compareConfigurationEpochs(a.cibEpoch, b.cibEpoch));
  if (!older || !newer || compareConfigurationEpochs(older.cibEpoch, newer.cibEpoch) === 0) return null;
  const since = Math.max(...copies.map(({ node }) => live.get(node)?.configurationSince ?? 0));
  return older.at - since > repairMs ? { newer: newer.node, older: older.node } : null;
}
