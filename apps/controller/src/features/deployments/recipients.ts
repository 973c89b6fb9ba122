/** Which nodes get a bundle when a plan is applied, and why. */

import { isSameName } from "@bulkhead/core/fleet";
import {
  clustersOfNode,
  hasSameService,
  type Inventory,
  isInClusters,
  type NodePolicy,
  type Plan,
} from "@bulkhead/core/plan";
import type { FleetCache } from "../../base/fleet-cache.ts";
import { type ClusterSecrets } from "../secrets/cluster-secrets.ts";
import { type CertificateSources, lacksDatabaseTls } from "../secrets/database-certificates.ts";
import { acceptedPolicy, isLagging, type ProgressSources } from "./node-progress.ts";
import type { Rollouts } from "./rollout.ts";

/** The clusters and pairs that a deployment may change. A null scope means the whole fleet. */
export interface Scope {
  clusters: readonly string[];
  /** Issue a new bundle for this node only, and retry nothing else. */
  reissued?: string;
  /** The versions of secrets to use instead of the latest ones. */
  secrets?: Inventory["secrets"];
}

export interface Recipients {
  /** Nodes whose service the plan changes. */
  changed: string[];
  /** Nodes that never accepted the policy of an earlier, finished deployment. */
  retried: string[];
  /**
   * Nodes that only get new address lists for the wall, or the policy that a running deployment is already sending them. A bundle
   * always contains the whole policy, so theirs is sent only if the previous one was.
   */
  followUps: string[];
}

export interface RecipientSources extends ProgressSources, CertificateSources {
  rollouts: Pick<Rollouts, "isUnderWay">;
  clusterSecrets: Pick<ClusterSecrets, "dueCertificate" | "sentDatabaseTls">;
}

export async function recipientsOf(
  sources: RecipientSources,
  plan: Plan,
  scope: Scope | null,
): Promise<Recipients> {
  const { fleetCache, rollouts } = sources;
  const changes = new Set(plan.changes.map(({ node }) => node));
  const recipients: Recipients = { changed: [], retried: [], followUps: [] };
  for (const [node, policy] of Object.entries(plan.policies)) {
    const before = fleetCache.policyOf(node);
    const isChanged =
      changes.has(node) &&
      (before === null ||
        !hasSameService(before, policy) ||
        isStrayIn(fleetCache, scope, node) ||
        needsCertificateIn(sources, scope, node) ||
        needsDatabaseTlsIn(sources, scope, node));
    const isUnderWay = rollouts.isUnderWay(node);
    const isOwn = () => mayRetry(sources, scope, { node, policy });
    if (isChanged || node === scope?.reissued) recipients.changed.push(node);
    else if (!isUnderWay && isLagging(sources, node) && (await isOwn())) recipients.retried.push(node);
    // Applying the same file again must not report "done" before the first rollout has finished.
    else if (changes.has(node) || (changes.size === 0 && isUnderWay && (await isOwn())))
      recipients.followUps.push(node);
  }
  return recipients;
}

/** The node runs a policy that this database doesn't know, and the deployment may replace it. */
export function isStrayIn(fleetCache: FleetCache, scope: Scope | null, node: string): boolean {
  const stray = fleetCache.unknownPolicyOf(node);
  if (stray === null || scope === null) return stray !== null;
  if (scope.reissued !== undefined) return node === scope.reissued;
  const policy = stray.policy ?? fleetCache.policyOf(node);
  return isInClusters(policy, scope.clusters) && isWithin(policy, scope);
}

/** The node's witness certificate is due, and the deployment may renew it. That restarts its witness daemons, so it goes in turn. */
export function needsCertificateIn(
  { fleetCache, clusterSecrets }: Pick<RecipientSources, "fleetCache" | "clusterSecrets">,
  scope: Scope | null,
  node: string,
): boolean {
  const policy = fleetCache.policyOf(node);
  return clusterSecrets.dueCertificate(policy) !== null && (scope === null || isWithin(policy, scope));
}

/** The node lacks the certificates of the deployed databases, and the deployment may send them. */
export function needsDatabaseTlsIn(
  sources: CertificateSources & Pick<RecipientSources, "fleetCache">,
  scope: Scope | null,
  node: string,
): boolean {
  const { applied } = sources.fleetCache;
  if (!applied || !lacksDatabaseTls(sources, applied.plan.policies, node)) return false;
  return scope === null || isWithin(sources.fleetCache.policyOf(node), scope);
}

async function mayRetry(
  sources: RecipientSources,
  scope: Scope | null,
  { node, policy }: { node: string; policy: NodePolicy },
): Promise<boolean> {
  if (scope === null) return true;
  if (scope.reissued !== undefined) return false;
  // A node belongs to its former cluster until it has accepted its release.
  const home = policy.service === "none" ? await acceptedPolicy(sources, node) : policy;
  if ((home?.service ?? "none") === "none" && policy.repositories)
    return policy.repositories.every(({ cluster }) =>
      scope.clusters.some((name) => isSameName(name, cluster)),
    );
  if (!isInClusters(home, scope.clusters)) return false;
  if (isWithin(home, scope)) return true;
  // A shared witness gets its policy first. Unless this pair's own nodes lag too, the stopped change is another pair's.
  return Object.entries(sources.fleetCache.applied?.plan.policies ?? {}).some(
    ([member, its]) =>
      its.service === "mscs" &&
      its.mscs.witness?.node === node &&
      isInClusters(its, scope.clusters) &&
      isLagging(sources, member),
  );
}

function isWithin(policy: NodePolicy | null, { clusters }: Scope): boolean {
  return clustersOfNode(policy).every((cluster) => clusters.some((name) => isSameName(name, cluster)));
}
