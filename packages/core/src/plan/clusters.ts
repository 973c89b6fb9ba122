/** Looks up the clusters and pairs of a plan by name. All members of a cluster share one policy. */
import { isSameName, servedPairs } from "../fleet/index.ts";
import type { MscsPolicy } from "../mscs/index.ts";
import type { WlbsPolicy } from "../wlbs/index.ts";
import type { NodePolicy } from "./types.ts";

export type Policies = Record<string, NodePolicy>;

/** The path of a cluster or pair in the fleet file. The two tiers can use the same name. */
export type ClusterKey = `${"wlbs" | "mscs"}.${string}`;

export function clustersOf(policies: Policies): ReadonlyMap<string, WlbsPolicy> {
  return new Map(
    Object.values(policies).flatMap((policy) =>
      policy.service === "wlbs" ? [[policy.wlbs.cluster, policy.wlbs] as const] : [],
    ),
  );
}

export function pairsOf(policies: Policies): ReadonlyMap<string, MscsPolicy> {
  return new Map(
    Object.values(policies).flatMap((policy) =>
      policy.service === "mscs" ? [[policy.mscs.cluster, policy.mscs] as const] : [],
    ),
  );
}

/** The clusters that a node belongs to. Only a witness can have more than one. */
export function clustersOfNode(policy: NodePolicy | null | undefined): string[] {
  if (policy?.service === "wlbs") return [policy.wlbs.cluster];
  if (policy?.service === "mscs") return [policy.mscs.cluster];
  return policy?.service === "witness" ? servedPairs(policy.witness).map(({ cluster }) => cluster) : [];
}

export function isInClusters(policy: NodePolicy | null | undefined, names: readonly string[]): boolean {
  return clustersOfNode(policy).some((cluster) => names.some((name) => isSameName(name, cluster)));
}
