/** Computes a port rule's state, actual share and target share on every host. */

import {
  type Condition,
  hostFault,
  type WlbsCluster,
  type WlbsHost,
  type WlbsRule,
} from "@bulkhead/api/conditions";
import { probeResult } from "@bulkhead/core/probes";
import { quotas, type RuleView } from "@bulkhead/core/wlbs";
import { bucketCount, isParticipating, type Share } from "../buckets/bucket-model.ts";

/** A rule on one host. */
export interface RuleOnHost {
  host: WlbsHost;
  /** Null if the host isn't reporting or doesn't have the rule yet. */
  view: RuleView | null;
  share: Share;
  /** The load weight (multiple mode) or handling priority (single mode), or null for a disabled rule. */
  load: number | null;
  condition: Condition;
}

/** Returns the host's report for the rule, or null if the report is stale or missing. */
export function ruleView(host: WlbsHost, rule: string): RuleView | null {
  if (!host.online) return null;
  return host.status?.rules.find(({ name }) => name === rule) ?? null;
}

/** Whether the host accepts new clients for the rule, according to its own report. */
function acceptsClients(cluster: WlbsCluster, host: WlbsHost, rule: WlbsRule): boolean {
  const view = ruleView(host, rule.name);
  return isParticipating(cluster, host) && (view === null || view.state === "enabled");
}

/** Returns the hosts that serve the rule. A failing probe excludes a host, subject to `whenAllFail`. */
function servingHosts(cluster: WlbsCluster, rule: WlbsRule): WlbsHost[] {
  const eligible = cluster.hosts.filter((host) => acceptsClients(cluster, host, rule));
  const healthy = eligible.filter((host) => ruleView(host, rule.name)?.health !== "failing");
  return healthy.length === 0 && rule.probe?.whenAllFail === "serve" ? eligible : healthy;
}

function targetShares(cluster: WlbsCluster, rule: WlbsRule): Map<number, number> {
  const hosts = servingHosts(cluster, rule);
  if (rule.mode === "disabled") return new Map();
  if (rule.mode === "multiple")
    return quotas(
      hosts.map(({ hostId }) => ({ hostId, weight: weightOf(rule, hostId) })),
      bucketCount,
    );
  const currentOwner = rule.distribution.find(({ buckets }) => buckets === bucketCount)?.hostId;
  const staying = rule.failback === false ? hosts.find(({ hostId }) => hostId === currentOwner) : undefined;
  const first = hosts.toSorted((a, b) => priorityOf(rule, a.hostId) - priorityOf(rule, b.hostId))[0];
  const best = staying ?? first;
  return new Map(best ? [[best.hostId, bucketCount]] : []);
}

/** The default weight is 50, which gives all hosts an equal load. */
function weightOf(rule: WlbsRule, hostId: number): number {
  return rule.weights.find((each) => each.hostId === hostId)?.weight ?? 50;
}

function priorityOf(rule: WlbsRule, hostId: number): number {
  return rule.priorities.find((each) => each.hostId === hostId)?.priority ?? hostId;
}

function loadOf(rule: WlbsRule, hostId: number): number | null {
  if (rule.mode === "disabled") return null;
  return rule.mode === "multiple" ? weightOf(rule, hostId) : priorityOf(rule, hostId);
}

/** Returns each host's share of one rule, in host order. */
export function ruleShares(cluster: WlbsCluster, rule: WlbsRule): Share[] {
  const counts = new Map(rule.distribution.map(({ hostId, buckets }) => [hostId, buckets]));
  const targets = targetShares(cluster, rule);
  return cluster.hosts.map(({ hostId, node }) => ({
    hostId,
    node,
    owned: counts.get(hostId) ?? 0,
    target: targets.get(hostId) ?? 0,
  }));
}

/** Returns the rule's state on every host in the cluster. */
export function ruleOnHosts(cluster: WlbsCluster, rule: WlbsRule): RuleOnHost[] {
  const shares = ruleShares(cluster, rule);
  return cluster.hosts.flatMap((host, i) => {
    const share = shares[i];
    if (!share) return [];
    const view = ruleView(host, rule.name);
    const condition = ruleCondition(host, rule, view);
    return [{ host, view, share, load: loadOf(rule, host.hostId), condition }];
  });
}

/** A rule's status on one host, as in `queryport`. A manual state takes precedence over the probe. */
export function ruleCondition(host: WlbsHost, rule: WlbsRule, view: RuleView | null): Condition {
  const { node } = host;
  if (rule.mode === "disabled")
    return { role: "off", word: "Blocked", why: "The fleet file blocks these ports." };
  if (!view) return { role: "unknown", word: "Unknown", why: `${node} is not reporting.` };
  const fault = host.status && hostFault(host.status);
  if (fault) return fault;
  if (view.state === "disabled")
    return {
      role: "off",
      word: "Disabled",
      why: `Disabled manually: ${node} drops all traffic to these ports.`,
    };
  if (view.state === "draining" && host.status?.isCountUnknown)
    return { role: "warn", word: "Draining", why: `${node} cannot count its open connections.` };
  if (view.state === "draining") return drainingRule(node, view);
  if (host.status?.state === "stopped" || host.status?.state === "suspended")
    return { role: "off", word: `Host ${host.status.state}`, why: `${node} is ${host.status.state}.` };
  if (view.health === "failing") {
    const why = view.healthText ? probeResult(view.healthText, rule) : "The probe gave no reason.";
    return { role: "warn", word: "Probe failing", why };
  }
  if (view.health === "none" && view.listener === "none")
    return { role: "warn", word: "Not listening", why: null };
  if (view.health === "unknown")
    return {
      role: "active",
      word: "Probing",
      why: "The host counts as healthy until the first probe finishes.",
    };
  return { role: "ok", word: view.health === "healthy" ? "Healthy" : "Enabled", why: null };
}

function drainingRule(node: string, { openConnections }: RuleView): Condition {
  const why =
    openConnections > 0
      ? `Drained manually: ${openConnections} still open, no new connections.`
      : `Drained manually: ${node} accepts no new clients for this rule.`;
  return { role: "active", word: openConnections > 0 ? "Draining" : "Drained", why };
}
