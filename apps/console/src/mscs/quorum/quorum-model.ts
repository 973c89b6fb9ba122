/** Votes, witness and fencing in words. Pure. */

import type { Condition } from "@bulkhead/api/conditions";
import { type MscsCluster, votes } from "@bulkhead/api/conditions";
import type { ClusterView } from "@bulkhead/core/mscs";
import type { StateRole } from "@bulkhead/ui/state.tsx";

export type FenceDevice = ClusterView["fencing"][number];

/** A device whose last check or action failed cannot fence. */
export function fenceCondition({ working, why }: FenceDevice): Condition {
  if (working === true) return { role: "ok", word: "Works", why: why ?? "The last check passed." };
  if (working === false)
    return { role: "bad", word: "Does not work", why: why ?? "The last check or action failed." };
  return { role: "unknown", word: "Not checked yet", why: why ?? "Pacemaker has not tried it yet." };
}

/** The engine writes "2026-11-22 21:24:45Z"; null = it cannot be read as an instant. */
export function fencedAt(text: string): number | null {
  const at = Date.parse(text.replace(" ", "T"));
  return Number.isNaN(at) ? null : at;
}

export function tlsText({ view, witness }: MscsCluster): { role: StateRole; word: string } {
  if (witness === null) return { role: "bad", word: "No witness" };
  if (view === null || view.witness.isTls === null) return { role: "unknown", word: "Unknown" };
  return view.witness.isTls
    ? { role: "ok", word: "Encrypted, both sides authenticated (TLS)" }
    : { role: "bad", word: "Not encrypted: anyone on the network path could forge votes" };
}

/** The sum of it in one sentence. */
export function protectionText(cluster: MscsCluster): { role: StateRole; text: string } {
  const { view, protection } = cluster;
  if (view === null || view.engineBlind !== null)
    return { role: "unknown", text: "It is unknown whether the pair would survive a failure now" };
  if (protection.isUnknown) return { role: "unknown", text: `Protection is unknown. ${protection.why[0]}` };
  return protection.isProtected
    ? { role: "ok", text: "Protected: the pair survives the loss of one node, or of the witness" }
    : { role: "bad", text: "Not protected" };
}

/** "2 of 3 votes"; what a blind engine leaves unsaid is not counted. */
export function votesShort(cluster: MscsCluster): string {
  const all = votes(cluster);
  if (all.some(({ kind, cast }) => kind === "node" && cast === null)) return "votes unknown";
  return `${all.filter(({ cast }) => cast === true).length} of 3 votes`;
}

/** "2 of 3 votes. Two keep the groups running, so none may be lost now." */
export function votesText(cluster: MscsCluster): string {
  const all = votes(cluster);
  if (all.some(({ kind, cast }) => kind === "node" && cast === null))
    return "Pacemaker does not report the votes.";
  const cast = all.filter((vote) => vote.cast === true).length;
  if (cluster.view?.isQuorumForced)
    return `${cast} of 3 votes. Quorum is forced until a second vote is back.`;
  if (cluster.view && !cluster.view.hasQuorum) return `${cast} of 3 votes: no quorum, so no group runs.`;
  return `${cast} of 3 votes. Two keep the groups running, so ${cast === 3 ? "any one may be lost" : "none may be lost now"}.`;
}
