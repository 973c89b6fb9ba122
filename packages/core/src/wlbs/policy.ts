/**
 * What two hosts must agree on before they may share virtual IPs, as digests that fit in a beat.
 */
import { canonicalJson, isSameJson } from "../fleet/index.ts";
import { portsOf, type RulePorts, rangesOf } from "./rule-ports.ts";
import { digestText } from "./table/digest.ts";
import type { PlaneRule, PortRule, WlbsPolicy } from "./types.ts";

/** What of a rule decides which packets it covers and how they are sorted into buckets. */
export function ruleKey(rule: PortRule): string {
  const { vip, protocol, mode, affinity } = rule;
  const ports = rangesOf(rule)
    .sort((a, b) => a.startPort - b.startPort)
    .flatMap(({ startPort, endPort }) => [startPort, endPort]);
  return [vip ?? "all", ...ports, protocol, mode, affinity].join(" ");
}

/**
 * Digest (16 hex digits) of everything that decides which bucket of which rule a packet falls into. While it changes,
 * hosts would sort the same packet differently, so all buckets are released first. Weights, priorities, probes and
 * time-outs are not in it: under them a bucket means the same before and after.
 */
export function mappingDigest(policy: WlbsPolicy): string {
  const vips = policy.vips.map(({ address }) => address).sort();
  return digestText(JSON.stringify([vips, policy.hashSeed, policy.rules.map(ruleKey).sort()]));
}

/** Digest (16 hex digits) of what slots mean: which rule, and which bucket a client falls into. */
export function slotsDigest(policy: WlbsPolicy): string {
  const rules = policy.rules.map((rule) => [rule.name, ruleKey(rule)]);
  return digestText(JSON.stringify([policy.hashSeed, rules]));
}

/** Digest (16 hex digits) of the whole policy. The order of rules counts, since slots are their indexes; that of hosts does not. */
export function wlbsPolicyDigest(policy: WlbsPolicy): string {
  const hosts = [...policy.hosts].sort((a, b) => a.hostId - b.hostId);
  return digestText(canonicalJson({ ...policy, hosts }));
}

/** Do the port rules of the two differ in anything, weights and probes included? */
export function rulesDiffer(a: WlbsPolicy, b: WlbsPolicy): boolean {
  return !isSameJson(a.rules, b.rules);
}

/** Has the rule extended affinity: multiple mode, clients sorted by address, a time-out. */
export function isSticky(rule: Pick<PortRule, "mode" | "affinity" | "affinityTimeoutMin">): boolean {
  return rule.mode === "multiple" && rule.affinity !== "none" && rule.affinityTimeoutMin > 0;
}

/** The fields of a rule that the kernel is told as they are. */
export function planeRuleBase(rule: PortRule): Omit<PlaneRule, "table" | "sticky"> {
  const { name, vip, protocol, affinity, sources } = rule;
  return { name, vip, ...portsOf(rule), protocol, affinity, ...(sources && { sources }) };
}

/** Does a probe run for the rule? */
export function isProbed({ probe, mode }: PortRule): boolean {
  return probe !== null && mode !== "disabled";
}

/**
 * Does a client of the rule stay on its host while it has a connection open there? Only for port lists: older agents would answer
 * such a client as well, and a cluster with a list has none of them.
 */
export function keepsSessions(rule: RulePorts & Pick<PortRule, "protocol" | "affinity">): boolean {
  return rule.morePorts !== undefined && rule.protocol !== "udp" && rule.affinity !== "none";
}

/** Do hosts announce clients of the rule that stay with them, for either reason? */
export function hasExceptions(rule: PortRule): boolean {
  return isSticky(rule) || keepsSessions(rule);
}
