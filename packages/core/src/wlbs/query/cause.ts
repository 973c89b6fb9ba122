/**
 * Explains why a host has not converged: what it is waiting for, and from which host. Every state has a cause, because unexplained
 * convergence is one of the most common complaints about the original WLBS.
 */

import { coordinatorId } from "../convergence/coordinator.ts";
import { hostsToDeferTo } from "../convergence/deafness.ts";
import { duplicateOf, policyDifference, refusedNewcomers } from "../membership/candidates.ts";
import { failbackAt } from "../membership/failback.ts";
import { hearsUs, livePeers } from "../membership/peer-tracking.ts";
import { missing } from "../membership/phases.ts";
import { awaitsFirstPacket, deniesLink } from "../membership/reception.ts";
import { allLingering } from "../plane/sticky.ts";
import { hasConverged } from "../state/membership.ts";
import type { MemberId } from "../state/messages.ts";
import { includes, interfaceName, memberKey, nodeOf, self, timing, type WlbsState } from "../state/state.ts";

function names(s: WlbsState, members: readonly MemberId[]): string {
  return members.map((member) => nodeOf(s, member.hostId)).join(", ");
}

function whyFailed(s: WlbsState, now: number): string {
  const waitS = Math.max(0, Math.ceil(((s.kernel.fault?.retryAt ?? now) - now) / 1000));
  return `the kernel rejected the data plane: ${s.kernel.fault?.message}; retrying in ${waitS} s`;
}

/** Why an established cluster that this host can hear has not admitted it. */
function whyOutside(s: WlbsState, now: number): string | null {
  const members = livePeers(s, now).filter(({ beat }) => beat.view !== null);
  const first = members[0];
  if (!first) return null;
  const different = members.find(({ beat }) => beat.view?.policyDigest !== s.policies.newest?.digest);
  if (different)
    return `not admitted: ${policyDifference(s, different.beat)}; apply the same plan to all hosts`;
  const deaf = members.find(({ beat }) => !hearsUs(s, beat));
  if (deaf)
    return `${deaf.beat.node} has not received heartbeats from this host yet; if this persists, check the network between them`;
  const unheard = (first.beat.view?.members ?? []).filter(
    (m) => m.hostId !== s.identity.me?.hostId && !members.some(({ beat }) => includes([beat], m)),
  );
  if (unheard.length > 0)
    return `this host receives no heartbeats from ${names(s, unheard)}; check the network between them`;
  return `waiting for ${nodeOf(s, first.beat.view?.epoch.coordinator ?? 0)} to admit this host`;
}

/** `missing` is empty if the voters are from an epoch that this host was not in. */
function whyNoMajority(missing: readonly string[]): string {
  const whose = missing.length === 0 ? "the other voting hosts" : missing.join(", ");
  return `this part of the cluster has no majority; no heartbeats from ${whose}`;
}

/** Why the cluster interface cannot receive. */
export function whyNoLink(s: WlbsState): string {
  const { link } = s.seen;
  const address = s.identity.me?.dedicatedIp;
  if (link?.lacksAddress) return `no interface has the dedicated IP ${address}`;
  if (link?.master) return `the dedicated IP ${address} is on ${interfaceName(s)}, a port of ${link.master}`;
  return `${interfaceName(s)} has no link (media disconnected)`;
}

function whyJoining(s: WlbsState, now: number): string {
  if (s.seen.link && !s.seen.link.up) return whyNoLink(s);
  if (awaitsFirstPacket(s, now))
    return `${interfaceName(s)} has received nothing since the boot; check its switch port`;
  if (deniesLink(s, now)) return `${interfaceName(s)} loses packets`;
  if (s.votes.majorityMissing) return whyNoMajority(s.votes.majorityMissing);
  const duplicate = duplicateOf(s, now, self(s));
  if (duplicate)
    return `host ID ${duplicate.hostId} is also used by ${duplicate.node}; give this host a different ID`;
  const served = hostsToDeferTo(s, now);
  if (served.length > 0) {
    const others = served.map((hostId) => nodeOf(s, hostId)).join(", ");
    return `heartbeats reach this host but not its agent; it leaves new clients to ${others}`;
  }
  const outside = whyOutside(s, now);
  if (outside) return outside;
  const lower = livePeers(s, now).find(({ beat }) => beat.hostId < self(s).hostId);
  if (lower) return `waiting for ${lower.beat.node} to form the cluster`;
  const leftMs = Math.max(0, s.standing.stageSince + timing(s).detectMs - now);
  return `listening for other hosts for another ${Math.round(leftMs)} ms before forming a cluster`;
}

function whyConverging(s: WlbsState, now: number): string {
  if (s.standing.view?.order === "commit")
    return `waiting for ${names(s, missing(s, "applied"))} to take over buckets`;
  const late = missing(s, "released");
  const departed = [...s.others.departed.values()].filter((d) => d.until > now);
  const onlyLeases =
    departed.length > 0 &&
    late.every((m) => m.hostId === s.identity.me?.hostId || s.others.peers.has(memberKey(m)));
  if (onlyLeases) {
    const leftMs = Math.max(...departed.map((d) => d.until - now));
    return `waiting for the kernel lease of ${departed.map((d) => d.node).join(", ")} to expire (${Math.round(leftMs)} ms)`;
  }
  if (late.length > 0) return `waiting for ${names(s, late)} to release buckets`;
  return `waiting for ${nodeOf(s, coordinatorId(s, now) ?? 0)} to continue`;
}

/** A note for the admin about a host that has converged, or null. */
function remark(s: WlbsState, now: number): string | null {
  const refused = refusedNewcomers(s, now);
  if (refused.length > 0) return `not admitted: ${refused.join("; ")}`;
  const waitsUntil = failbackAt(s);
  if (waitsUntil !== null)
    return `failback delay: for another ${Math.max(1, Math.ceil((waitsUntil - now) / 1000))} s, it takes only clients that no other host can`;
  if (s.policies.newest?.digest === s.standing.view?.policyDigest) return null;
  const behind = livePeers(s, now).filter(({ beat }) => beat.policyDigest !== s.policies.newest?.digest);
  return `the new policy takes effect once it reaches ${behind.map(({ beat }) => beat.node).join(", ")}`;
}

function whyDraining(s: WlbsState): string {
  const left = allLingering(s) ?? 0;
  const clients = left === 0 ? "" : ` and for ${left} UDP ${left === 1 ? "client" : "clients"} to be idle`;
  const open = s.clients.open?.count;
  const count =
    open === undefined ? "the open connections" : `${open} open ${open === 1 ? "connection" : "connections"}`;
  const deadline = s.intent.drain?.deadline ?? null;
  const cut = deadline === null ? "" : ` (deadline ${new Date(deadline).toISOString()})`;
  return `waiting for ${count} to close${clients}${cut}`;
}

/** Returns null only if the host has converged and there is nothing to note. */
export function cause(s: WlbsState, now: number): string | null {
  const { intent, standing } = s;
  if (intent.run === "suspended") return "suspended: it accepts only resume and query";
  if (standing.stage === "stopped" || standing.stage === "leaving" || !s.policies.newest || !s.identity.me)
    return intent.stopReason;
  if (standing.stage === "failed") return whyFailed(s, now);
  if (standing.stage === "joining") return whyJoining(s, now);
  if (!hasConverged(standing)) return whyConverging(s, now);
  if (intent.run === "draining") return whyDraining(s);
  return remark(s, now);
}
