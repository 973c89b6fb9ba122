/**
 * Digests of the policy settings that hosts must agree on to share virtual IPs. They are small enough to fit in a heartbeat.
 */
import { canonicalJson, isSameJson } from "../fleet/index.ts";
import { portsOf, type RulePorts, rangesOf } from "./rule-ports.ts";
import { digestText } from "./table/digest.ts";
import type { PlaneRule, PortRule, WlbsPolicy } from "./types.ts";

/** The parts of a rule that determine which packets it covers and how they map to buckets. */
export function ruleKey(rule: PortRule): string {
  const { vip, protocol, mode, affinity } = rule;
  const ports = rangesOf(rule)
    .sort((a, b) => a.startPort - b.startPort)
    .flatMap(({ startPort, endPort }) => [startPort, endPort]);
  return [vip ?? "all", ...ports, protocol, mode, affinity].join(" ");
}

/**
 * A digest (16 hex digits) of everything that determines a packet's rule and bucket. While it changes, hosts would classify the same
 * packet differently, so all buckets are released first. Weights, priorities, probes and timeouts are excluded, because they do not
 * affect the mapping.
 */
export function mappingDigest(policy: WlbsPolicy): string {
  const vips = policy.vips.map(({ address }) => address).sort();
  return digestText(JSON.stringify([vips, policy.hashSeed, policy.rules.map(ruleKey).sort()]));
}

/** A digest (16 hex digits) of the rule in each slot and of how clients map to buckets. */
export function slotsDigest(policy: WlbsPolicy): string {
  const rules = policy.rules.map((rule) => [rule.name, ruleKey(rule)]);
  return digestText(JSON.stringify([policy.hashSeed, rules]));
}

/** A digest (16 hex digits) of the whole policy. Rule order matters, since slots are rule indexes, but host order does not. */
export function wlbsPolicyDigest(policy: WlbsPolicy): string {
  const hosts = [...policy.hosts].sort((a, b) => a.hostId - b.hostId);
  return digestText(canonicalJson({ ...policy, hosts }));
}

/** Whether the port rules differ in any way, including weights and probes. */
export function rulesDiffer(a: WlbsPolicy, b: WlbsPolicy): boolean {
  return !isSameJson(a.rules, b.rules);
}

/** Whether the rule has extended affinity: multiple mode, address-based affinity, and a timeout. */
export function isSticky(rule: Pick<PortRule, "mode" | "affinity" | "affinityTimeoutMin">): boolean {
  return rule.mode === "multiple" && rule.affinity !== "none" && rule.affinityTimeoutMin > 0;
}

/** The rule fields that are passed to the kernel unchanged. */
export function planeRuleBase(rule: PortRule): Omit<PlaneRule, "table" | "sticky"> {
  const { name, vip, protocol, affinity, sources } = rule;
  return {
    name,
    vip,
    ...portsOf(rule),
    protocol,
    affinity,
    ...(sources && { sources }),
    ...(forwardsLocal(rule) && { forwardLocal: true }),
    ...(hasExceptions(rule) && { keepsClients: true }),
  };
}

/** Whether a standby sends its own programs' connections to the serving host. */
export function forwardsLocal({ mode, forwardLocal }: PortRule): boolean {
  return mode === "single" && forwardLocal === true;
}

/** Whether a probe runs for the rule. */
export function isProbed({ probe, mode }: PortRule): boolean {
  return probe !== null && mode !== "disabled";
}

/**
 * Whether a client stays on its host while it has an open connection there. This applies only to rules with a port list, because
 * all hosts of a cluster must agree on it, also during an update.
 */
export function keepsSessions(rule: RulePorts & Pick<PortRule, "protocol" | "affinity">): boolean {
  return rule.morePorts !== undefined && rule.protocol !== "udp" && rule.affinity !== "none";
}

/** Whether hosts announce the clients that they keep for this rule, through extended affinity or sessions. */
export function hasExceptions(rule: PortRule): boolean {
  return isSticky(rule) || keepsSessions(rule);
}

/** Any of its hosts can become the one that forwards to the others. */
export function forwardsFrames({ mode, hosts }: WlbsPolicy): boolean {
  return mode === "direct" && hosts.length > 1;
}
