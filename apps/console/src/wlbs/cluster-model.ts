/** Values derived from a cluster: shares across rules, host names and heartbeat settings as text. */

import type { WlbsCluster, WlbsRule } from "@bulkhead/api/conditions";
import { duration } from "@bulkhead/core/format";
import type { Share } from "./buckets/bucket-model.ts";
import { ruleShares } from "./rules/rule-shares.ts";

export type NameOf = (hostId: number) => string;

/** Returns the multiple-host rules, or the single-host rules if the cluster has no others. */
function sharedRules({ rules }: Pick<WlbsCluster, "rules">): WlbsRule[] {
  const multiple = rules.filter(({ mode }) => mode === "multiple");
  return multiple.length > 0 ? multiple : rules.filter(({ mode }) => mode === "single");
}

/** Returns each host's share in buckets, averaged over the load-balanced rules. */
export function hostShares(cluster: WlbsCluster): Share[] {
  const perRule = sharedRules(cluster).map((rule) => ruleShares(cluster, rule));
  const mean = (read: (share: Share) => number, i: number) =>
    perRule.length === 0
      ? 0
      : perRule.reduce((sum, shares) => sum + (shares[i] ? read(shares[i]) : 0), 0) / perRule.length;
  return cluster.hosts.map(({ hostId, node }, i) => ({
    hostId,
    node,
    owned: mean(({ owned }) => owned, i),
    target: mean(({ target }) => target, i),
  }));
}

/** True if all load-balanced rules share one table, in which case a host's share is not an average. */
export function hasOneDistribution(cluster: Pick<WlbsCluster, "rules">): boolean {
  return new Set(sharedRules(cluster).map(({ table }) => table)).size <= 1;
}

/** Returns the names of the single-host rules that a host currently serves. */
export function singleRulesOn({ rules }: Pick<WlbsCluster, "rules">, hostId: number): string[] {
  return rules
    .filter(
      ({ mode, distribution }) => mode === "single" && distribution.some((part) => part.hostId === hostId),
    )
    .map(({ name }) => name);
}

/** Returns a lookup from host ID to name, which falls back to the ID for hosts not in the fleet file. */
export function hostNameLookup(cluster: WlbsCluster): NameOf {
  const names = new Map(cluster.hosts.map(({ hostId, node }) => [hostId, node]));
  return (hostId) => names.get(hostId) ?? (hostId === 0 ? "no host" : `host ${hostId}`);
}

/** For example, "every 200 ms, down after 4 missed (0.8 s)". */
export function heartbeatText({ periodMs, tolerance }: { periodMs: number; tolerance: number }): string {
  const period = periodMs % 1000 === 0 ? duration(periodMs) : `${periodMs} ms`;
  return `every ${period}, down after ${tolerance} missed (${duration(periodMs * tolerance)})`;
}
