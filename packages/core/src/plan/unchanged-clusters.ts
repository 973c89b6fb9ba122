/** Finds the clusters and pairs that a fleet file leaves as they are deployed. */
import { findName, getOwn, isSameJson, mapValues } from "../fleet/index.ts";
import { type ClusterKey, clustersOf, pairsOf } from "./clusters.ts";
import type { Intent, Inventory, MscsIntent, Plan, WlbsIntent } from "./types.ts";

/** A cluster with a stray node counts as changed, because the plan replaces that node's policy. */
export function unchangedClusters(written: Intent, deployed: Plan, { nodes }: Inventory): Set<ClusterKey> {
  const strays = new Set(nodes.filter(({ isStray }) => isStray).map(({ name }) => name));
  const hasStray = (members: readonly string[]): boolean => members.some((node) => strays.has(node));
  const [clusters, pairs] = [clustersOf(deployed.policies), pairsOf(deployed.policies)];
  const unchanged = new Set<ClusterKey>();
  for (const [name, cluster] of Object.entries(written.wlbs)) {
    const old = clusters.has(name) ? getOwn(deployed.intent.wlbs, name) : undefined;
    if (old && !hasStray(Object.keys(cluster.hosts)) && isSameCluster(cluster, old))
      unchanged.add(`wlbs.${name}`);
  }
  for (const [name, pair] of Object.entries(written.mscs)) {
    const [old, policy] = [getOwn(deployed.intent.mscs, name), pairs.get(name)];
    if (!old || !policy || hasStray(pair.nodes) || !isSamePair(pair, old)) continue;
    // The order of networks decides the heartbeat links, and only the policy preserves it.
    if (Object.keys(pair.networks).every((network, at) => policy.networks[at]?.name === network))
      unchanged.add(`mscs.${name}`);
  }
  return unchanged;
}

/** The deployed intent also has the interfaces that were detected. */
function isSameCluster(cluster: WlbsIntent, old: WlbsIntent): boolean {
  const hosts = mapValues(cluster.hosts, (host, node) => ({
    ...host,
    interface: host.interface ?? getOwn(old.hosts, node)?.interface,
  }));
  return isSameJson({ ...cluster, hosts }, old);
}

function isSamePair(pair: MscsIntent, old: MscsIntent): boolean {
  const groups = mapValues(pair.groups, (group, name) => ({
    ...group,
    resources: group.resources.map((resource, at) => {
      const former = getOwn(old.groups, name)?.resources[at];
      return resource.type === "ipAddress" && former?.type === "ipAddress"
        ? { ...resource, interface: resource.interface ?? former.interface }
        : resource;
    }),
  }));
  return isSameJson({ ...pair, groups }, old);
}

/** Omits the clusters and pairs that have one of these names. */
export function exceptNamed(keys: Iterable<ClusterKey>, names: readonly string[]): Set<ClusterKey> {
  return new Set([...keys].filter((key) => findName(names, key.slice(key.indexOf(".") + 1)) === null));
}
