/** Collects the state machine's state as plain evidence for `diagnose`. */

import { deafTo } from "../convergence/deafness.ts";
import { duplicateOf } from "../membership/candidates.ts";
import { hearsUs, livePeers } from "../membership/peer-tracking.ts";
import { flagsOf, ownFlags } from "../membership/rule-flags.ts";
import { policyFor, self, timing, type WlbsState } from "../state/state.ts";
import type { Evidence, HeardHost } from "./diagnosis.ts";

/**
 * The rejection reasons that occurred in the last minute. Ignores rejections from a cluster host that is heard again, since it only
 * had a different key temporarily.
 */
function freshRejections(s: WlbsState, now: number): Evidence["rejected"] {
  const { counts, last, before } = s.seen.rejected;
  const first = before[0]?.counts ?? {};
  return Object.entries(counts)
    .filter(([reason, count]) => count > (first[reason] ?? 0))
    .flatMap(([reason, count]): Evidence["rejected"] => {
      const from = last[reason] ?? "an unknown address";
      const owner = s.policies.newest?.policy.hosts.find(
        ({ dedicatedIp }) => dedicatedIp === from.split(" ")[0],
      );
      if (owner === undefined) return [{ reason, count, from }];
      const isHeard = livePeers(s, now).some(({ beat }) => beat.hostId === owner.hostId);
      const isPassing = (before.at(-1)?.counts[reason] ?? 0) <= (first[reason] ?? 0);
      return isHeard ? [] : [{ reason, count, from, host: { node: owner.node, isPassing } }];
    });
}

/** A host sends its first probe frame within a second of joining, and they are read once a second. */
const NEW_MEMBER_MS = 5_000;

function heardHosts(s: WlbsState, now: number): HeardHost[] {
  const earlier = s.journal.history.find(({ startedAt }) => now - startedAt >= NEW_MEMBER_MS);
  const live = livePeers(s, now).filter(({ beat }) => beat.stage !== "leaving");
  return live.map(({ beat }) => {
    const isOurId = beat.hostId === s.identity.me?.hostId;
    const double = isOurId ? s.identity.node : (duplicateOf(s, now, beat)?.node ?? null);
    return {
      hostId: beat.hostId,
      node: beat.node,
      hearsMe: hearsUs(s, beat),
      policyDigest: beat.policyDigest,
      ruleCount: beat.ruleCount,
      isMember:
        s.standing.view?.members.some(
          (m) => m.hostId === beat.hostId && m.incarnation === beat.incarnation,
        ) ?? false,
      hasJustJoined: earlier !== undefined && !earlier.members.includes(beat.hostId),
      hears: beat.acks.map(({ hostId }) => hostId),
      sharesIdWith: double === beat.node ? null : double,
    };
  });
}

/** The kernel lists a claim for 10 s, and it is read once a second. */
const CLAIM_MS = 12_000;

/**
 * Ignores the cluster's own claims: those from a change of its MAC, which hosts make a moment apart, and a member's from before it
 * last joined, even if it has been lost since.
 */
function foreignClaims(s: WlbsState, now: number): Evidence["claims"] {
  const isHeard = (hostId: number): boolean => livePeers(s, now).some(({ beat }) => beat.hostId === hostId);
  const ownMacs = [s.policies.newest, s.policies.active].map((held) => held?.policy.clusterMac);
  const isRecent = (at: number | undefined): boolean => at !== undefined && now - at < CLAIM_MS;
  return s.seen.claims.flatMap(({ vip, mac }): Evidence["claims"] => {
    if (ownMacs.includes(mac) || isRecent(s.policies.formerMacs.get(mac))) return [];
    const owner = s.policies.newest?.policy.hosts.find(({ hostId }) => s.others.macs.get(hostId) === mac);
    if (owner === undefined) return [{ vip, mac, host: null }];
    const isLeftOver = isRecent(s.seen.claimantsHeardAt.get(mac));
    return isHeard(owner.hostId) || isLeftOver ? [] : [{ vip, mac, host: owner.node }];
  });
}

/** Hosts send a probe frame once a second, and it is read as often. */
const FIRST_PROBES_MS = 5_000;

/** The hosts whose frames to the cluster MAC arrive. Null without that MAC, or if it is too new to tell. */
export function probeSenders({ policies, seen }: WlbsState, now: number): string[] | null {
  const isNew = [...policies.formerMacs.values()].some((at) => now - at < FIRST_PROBES_MS);
  return isNew || policies.active?.policy.mode === "direct" ? null : seen.probesHeardFrom;
}

function failingEverywhere(s: WlbsState, now: number): Evidence["failingEverywhere"] {
  const policy = s.standing.view ? policyFor(s, s.standing.view.policyDigest)?.policy : undefined;
  if (!policy || !policy.rules.some(({ name }) => s.seen.health.get(name)?.health === "failing")) return [];
  const all = [ownFlags(s), ...livePeers(s, now).map(({ beat }) => flagsOf(s, beat))];
  return policy.rules.flatMap(({ name: rule, probe }) => {
    const open = all.filter(({ closed }) => !closed.has(rule));
    if (probe === null || open.length === 0 || !open.every(({ failing }) => failing.has(rule))) return [];
    return [{ rule, whenAllFail: probe.whenAllFail, text: s.seen.health.get(rule)?.text ?? null }];
  });
}

function unrunnableProbes(s: WlbsState): Evidence["unasked"] {
  return (s.policies.newest?.policy.rules ?? []).flatMap(({ name: rule, probe }) => {
    const why = s.seen.health.get(rule)?.unasked ?? null;
    return probe === null || why === null ? [] : [{ rule, why }];
  });
}

/** Returns null while the host is stopped or has no policy, since there is nothing to diagnose. */
export function evidenceOf(s: WlbsState, now: number): Evidence | null {
  const { policies, standing, seen } = s;
  if (!policies.newest || !s.identity.me || standing.stage === "stopped" || standing.stage === "leaving")
    return null;
  return {
    node: s.identity.node,
    hostId: self(s).hostId,
    policy: policies.newest.policy,
    policyDigest: policies.newest.digest,
    listenedMs: now - standing.stageSince,
    detectMs: timing(s).detectMs,
    heard: heardHosts(s, now),
    rejected: freshRejections(s, now),
    link: seen.link,
    kernelFault: s.kernel.fault?.message ?? null,
    claims: foreignClaims(s, now),
    failingEverywhere: failingEverywhere(s, now),
    unasked: unrunnableProbes(s),
    probesHeardFrom: probeSenders(s, now),
    blockedFrom: seen.blockedFrom,
    deafTo: deafTo(s, now),
    clashes: s.journal.clashes,
    majorityMissing: s.votes.majorityMissing,
  };
}
