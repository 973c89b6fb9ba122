/**
 * Diagnoses why a cluster is not working as expected. In the original WLBS, ten different causes had the single symptom "converges
 * only with itself". Here, every cause that leaves evidence gets its own diagnosis and fix.
 */

import { type Message, render } from "../../fleet/text/message.ts";
import type { Diagnosis, Evidence } from "./diagnosis.ts";
import { say } from "./diagnosis-texts.ts";

/** Checks for one kind of problem. */
type Check = (evidence: Evidence) => Message<Diagnosis> | Message<Diagnosis>[];

const noInterface: Check = (e) => {
  const { link } = e;
  if (link === null || (link.mac !== null && link.up)) return [];
  if (link.mac === null) return say("no-interface", e);
  if (link.lacksAddress) return say("no-dedicated-ip", e);
  return link.master ? say("interface-is-port", e, link.master) : say("media-disconnected", e);
};

const rejectionReasons = ["unknown-key", "bad-signature", "wrong-version", "stale", "other-cluster"] as const;

/** Rejections that a cluster's own host can cause while its policy is older or newer than ours, for example after a rename. */
const transitionalReasons: ReadonlySet<string> = new Set(["unknown-key", "bad-signature", "other-cluster"]);

const rejectedHeartbeats: Check = ({ rejected, policy }) =>
  rejected.flatMap((rejection) => {
    const { reason, host } = rejection;
    if (host && transitionalReasons.has(reason))
      return host.isPassing ? [] : say("other-policy", rejection, host.node, policy.cluster);
    const code = rejectionReasons.find((known) => known === reason);
    return code ? say(code, rejection) : [];
  });

const isTooEarly = ({ listenedMs, detectMs }: Evidence): boolean =>
  listenedMs === null || listenedMs < 2 * detectMs;

/** No heartbeats arrive and none were dropped, so the fault is in the network or on the other hosts. */
const alone: Check = (e) => {
  // A missing link explains the silence and is already reported.
  if (e.link && !e.link.up) return [];
  if (isTooEarly(e) || e.heard.length > 0 || e.rejected.length > 0 || e.deafTo.length > 0) return [];
  const others = e.policy.hosts.filter(({ hostId }) => hostId !== e.hostId).map(({ node }) => node);
  return others.length > 0 ? say("alone", e, others) : [];
};

/** Heartbeats reach the NIC but are dropped on this host, by a firewall or because the interface has lost its address. */
const deaf: Check = (e) => (e.deafTo.length > 0 ? say("deaf", e) : []);

const oneWay: Check = (e) =>
  e.heard.filter(({ hearsMe }) => !hearsMe && !isTooEarly(e)).map(({ node }) => say("one-way", e, node));

/** A hears B and B hears C, but A does not hear C. */
const partialMesh: Check = (e) => {
  const heardIds = new Set(e.heard.map(({ hostId }) => hostId));
  const missing = new Map<number, string[]>();
  for (const { node, hears } of e.heard) {
    for (const id of hears) {
      if (id === e.hostId || heardIds.has(id)) continue;
      missing.set(id, [...(missing.get(id) ?? []), node]);
    }
  }
  return [...missing].map(([id, by]) => say("partial-mesh", e, id, by));
};

const differingPolicy: Check = (e) =>
  e.heard
    .filter(({ policyDigest }) => policyDigest !== e.policyDigest)
    .map((peer) =>
      say(peer.ruleCount === e.policy.rules.length ? "policy-differs" : "rule-count-mismatch", e, peer),
    );

const unlistedHost: Check = (e) =>
  e.heard
    .filter(({ hostId, node }) => e.policy.hosts.find((host) => host.hostId === hostId)?.node !== node)
    .map((peer) => say("unnamed-host", e, peer));

/** Heartbeats arrive but frames to the cluster MAC do not, so clients would reach only some of the hosts. */
const macBlocked: Check = (e) => {
  const { probesHeardFrom, policy } = e;
  if (probesHeardFrom === null || (e.listenedMs ?? 0) < 15_000) return [];
  const blocked = e.heard.filter(({ hostId, isMember, hasJustJoined }) => {
    const dip = policy.hosts.find((host) => host.hostId === hostId)?.dedicatedIp;
    return isMember && !hasJustJoined && dip !== undefined && !probesHeardFrom.includes(dip);
  });
  return blocked.map(({ node }) => say("cluster-mac-blocked", e, node));
};

const blockedHeartbeats: Check = (e) =>
  [true, false].flatMap((isAtCard) => {
    const from = e.blockedFrom.filter((host) => host.isAtCard === isAtCard).map(({ address }) => address);
    const peers = e.policy.hosts.flatMap(({ node, dedicatedIp }) => (from.includes(dedicatedIp) ? node : []));
    return peers.length > 0 ? say(isAtCard ? "blocked-by-firewall" : "blocked-by-network", e, peers) : [];
  });

const checks: readonly Check[] = [
  noInterface,
  (e) => (e.kernelFault === null ? [] : say("kernel-refuses", e)),
  (e) => (e.majorityMissing === null ? [] : say("no-majority", e, e.majorityMissing)),
  (e) =>
    e.claims.map((claim) =>
      claim.host === null ? say("foreign-vip", e, claim) : say("peer-has-vip", e, claim, claim.host),
    ),
  (e) => e.clashes.filter(({ bothServed }) => bothServed).map((clash) => say("two-coordinators", e, clash)),
  (e) =>
    e.heard.flatMap((peer) =>
      peer.sharesIdWith === null ? [] : say("duplicate-host-id", peer, peer.sharesIdWith),
    ),
  rejectedHeartbeats,
  deaf,
  alone,
  oneWay,
  partialMesh,
  differingPolicy,
  unlistedHost,
  macBlocked,
  blockedHeartbeats,
  (e) => e.failingEverywhere.map((probe) => say("probe-fails-everywhere", e, probe)),
  (e) => e.unasked.map(({ rule, why }) => say("probe-not-made", e, rule, why)),
];

/** Returns all diagnoses, most severe first. Empty on a healthy host. */
export function diagnose(evidence: Evidence): Diagnosis[] {
  return checks.flatMap((check) => check(evidence)).map(render);
}
