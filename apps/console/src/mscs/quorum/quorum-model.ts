/** Status text for votes, the witness and fencing. */

import type { Condition } from "@bulkhead/api/conditions";
import { type MscsCluster, stillProtected, votes } from "@bulkhead/api/conditions";
import type { ClusterView } from "@bulkhead/core/mscs";
import type { StateRole } from "@bulkhead/ui/state.tsx";

export type FenceDevice = ClusterView["fencing"][number];

/** A device whose last check or action failed cannot fence. */
export function fenceCondition({ working, why }: FenceDevice): Condition {
  if (working === true) return { role: "ok", word: "Working", why: why ?? "The last check passed." };
  if (working === false)
    return { role: "bad", word: "Not working", why: why ?? "The last check or action failed." };
  return {
    role: "unknown",
    word: "Not checked yet",
    why: why ?? "Pacemaker has not tested this device yet.",
  };
}

/** Parses a Pacemaker timestamp such as "2026-11-22 21:24:45Z". Returns null if it is invalid. */
export function fencedAt(text: string): number | null {
  const at = Date.parse(text.replace(" ", "T"));
  return Number.isNaN(at) ? null : at;
}

export function tlsText({ view, witness }: MscsCluster): { role: StateRole; word: string } {
  if (witness === null) return { role: "bad", word: "No witness" };
  if (view === null || view.witness.isTls === null) return { role: "unknown", word: "Unknown" };
  return view.witness.isTls
    ? { role: "ok", word: "Encrypted and mutually authenticated (TLS)" }
    : { role: "bad", word: "Not encrypted: anyone on the network path could forge votes" };
}

/** Summarizes the pair's protection in one sentence. */
export function protectionText(cluster: MscsCluster): { role: StateRole; text: string } {
  const { view, protection } = cluster;
  if (view === null || view.engineBlind !== null)
    return { role: "unknown", text: "Cannot determine whether the pair would survive a failure" };
  if (protection.isUnknown) return { role: "unknown", text: `Protection is unknown. ${protection.why[0]}` };
  const others = stillProtected(cluster);
  if (others.length > 0) return { role: "bad", text: `Not protected, except for ${others.join(", ")}` };
  return protection.isProtected
    ? { role: "ok", text: "Protected: the pair can survive the loss of one node or the witness" }
    : { role: "bad", text: "Not protected" };
}

/** For example, "2 of 3 votes". No count is given while Pacemaker is not responding. */
export function votesShort(cluster: MscsCluster): string {
  const all = votes(cluster);
  if (all.some(({ kind, cast }) => kind === "node" && cast === null)) return "votes unknown";
  return `${all.filter(({ cast }) => cast === true).length} of 3 votes`;
}

/** The vote count, followed by whether the pair can afford to lose another vote. */
export function votesText(cluster: MscsCluster): string {
  const all = votes(cluster);
  if (all.some(({ kind, cast }) => kind === "node" && cast === null))
    return "Pacemaker is not reporting votes.";
  const cast = all.filter((vote) => vote.cast === true).length;
  if (cluster.view?.isQuorumForced)
    return `${cast} of 3 votes. Quorum is forced until a second vote returns.`;
  if (cluster.view && !cluster.view.hasQuorum)
    return `${cast} of 3 votes. There is no quorum, so no group can run.`;
  return `${cast} of 3 votes. Quorum requires two, so the pair ${cast === 3 ? "can lose any one" : "cannot lose another"}.`;
}
