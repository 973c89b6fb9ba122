/**
 * The order in which the nodes of a deployment get their bundles. Released nodes go first. The other lanes then run concurrently, each
 * in waves: a pair's witness before its nodes, and one canary host before the rest of a WLBS cluster. A shared witness is in the lane
 * of each of its pairs. It gets its bundle once, and all of those lanes wait for it.
 */
import { compareNames, getOwn } from "@bulkhead/core/fleet";
import { pairTimeLimits } from "@bulkhead/core/mscs";
import { clustersOfNode, type NodePolicy, type Plan } from "@bulkhead/core/plan";

export interface Wave {
  nodes: string[];
  service: NodePolicy["service"];
  /** Timeouts for the nodes to accept the bundle, and then to report that they are healthy. */
  acceptWithinMs: number;
  healthyWithinMs: number;
  /** A new pair starts together: a lone node would fence the peer it has never seen. */
  needsAllOnline: boolean;
}

/** The part of a deployment for one cluster or pair, or for nodes without a service. */
export interface Lane {
  /** Unique within the deployment. */
  title: string;
  cluster: string | null;
  nodes: readonly string[];
}

/** The lane of the nodes that leave their cluster or pair. */
export const releasesTitle = "Released nodes";

/** The state of the nodes when their lane starts. */
export interface NodeStates {
  /** Picks the canary among hosts that can answer. */
  isOnline(node: string): boolean;
  /** A host that is out of its cluster may need this change on all hosts, and could not show any harm. */
  isHealthy?(node: string): boolean;
  /** The node reports a responsive Pacemaker. The plan alone is no evidence, because it may never have reached the node. */
  runsPacemaker(node: string): boolean;
  /** Nodes that have accepted a policy of their pair before. */
  formed: ReadonlySet<string>;
  /** Nodes that a stopped deployment never reached. They may be the last good ones, so they go last. */
  behind: ReadonlySet<string>;
  /** Nodes that were sent their bundle before the controller restarted. They stay first, so that no other node becomes the canary. */
  begun: ReadonlySet<string>;
  /** The pair's DC. Its agent writes a new policy to the CIB at once, whereas the other one first waits for it. */
  coordinator?: string | null;
  /** The replicas of removed pairs. They stop first, so that none takes over from its primary at the last moment. */
  leavingReplicas?: readonly string[];
  /** All hosts get the policy at once. */
  skipsCanary?: boolean;
}

/** `nodes` are the nodes with a bundle in this deployment. For `followUps`, see `Recipients`. */
export function lanesOf(plan: Plan, nodes: readonly string[], followUps: readonly string[]) {
  const serviceOf = (node: string) => getOwn(plan.policies, node)?.service;
  const backedUpBy = (node: string): string[] => (followUps.includes(node) ? [] : pairsOfSpare(plan, node));
  const byTitle = new Map<string, Lane>();
  for (const node of nodes)
    for (const cluster of [...clustersOfNode(getOwn(plan.policies, node)), ...backedUpBy(node)]) {
      const title = `${serviceOf(node) === "wlbs" ? "WLBS cluster" : "MSCS pair"} ${cluster}`;
      byTitle.set(title, { title, cluster, nodes: [...(byTitle.get(title)?.nodes ?? []), node] });
    }
  const all = [...byTitle.values()].sort((a, b) => compareNames(a.title, b.title));
  // A change that one pair makes to a shared witness does not have to wait for the other pairs.
  const isWitnessOnly = (lane: Lane) => lane.nodes.every((node) => serviceOf(node) === "witness");
  const covered = new Set(all.filter((lane) => !isWitnessOnly(lane)).flatMap((lane) => lane.nodes));
  const clusters = all.filter(
    (lane) => !isWitnessOnly(lane) || !lane.nodes.every((node) => covered.has(node)),
  );
  const idle = nodes.filter((node) => serviceOf(node) === "none" && backedUpBy(node).length === 0);
  const released = idle.filter((node) => !followUps.includes(node));
  const spare = idle.filter((node) => followUps.includes(node));
  return {
    releases: released.length > 0 ? { title: releasesTitle, cluster: null, nodes: released } : null,
    others: [
      ...clusters,
      ...(spare.length > 0 ? [{ title: "Spare nodes", cluster: null, nodes: spare }] : []),
    ],
  };
}

/** The pairs whose backups a machine without a service takes. It goes first in their lanes, unless it may still have to be released. */
function pairsOfSpare({ policies, changes }: Plan, node: string): string[] {
  const policy = getOwn(policies, node);
  if (policy?.service !== "none" || !policy.repositories) return [];
  const wasSpare = changes.some((change) => change.node === node && (change.before ?? "none") === "none");
  return wasSpare ? [...new Set(policy.repositories.map(({ cluster }) => cluster))] : [];
}

/** A node with repositories may have to download and install pgBackRest before it accepts its policy. */
const installMs = 600_000;

export function wavesOf(plan: Plan, lane: Lane, states: NodeStates): Wave[] {
  const having = (service: NodePolicy["service"]) =>
    lane.nodes.filter((node) => getOwn(plan.policies, node)?.service === service);
  const tokenMs = Math.max(
    0,
    ...lane.nodes
      .map((node) => getOwn(plan.policies, node))
      .map((policy) => (policy?.service === "mscs" ? policy.mscs.tokenMs : 0)),
  );
  const { witnessDeployment, nodeDeployment } = pairTimeLimits(tokenMs);
  const isFirst = (node: string): boolean => states.leavingReplicas?.includes(node) ?? false;
  return [
    wave("none", having("none").filter(isFirst)),
    wave(
      "none",
      having("none").filter((node) => !isFirst(node)),
    ),
    { ...wave("witness", having("witness")), acceptWithinMs: witnessDeployment },
    ...pairWaves(plan, { ...lane, nodes: having("mscs") }, states).map((each) => ({
      ...each,
      acceptWithinMs: nodeDeployment,
      healthyWithinMs: nodeDeployment,
    })),
    ...hostWaves(having("wlbs"), states),
  ]
    .filter(({ nodes }) => nodes.length > 0)
    .map((each) =>
      each.nodes.some((node) => getOwn(plan.policies, node)?.repositories)
        ? { ...each, acceptWithinMs: each.acceptWithinMs + installMs }
        : each,
    );
}

/** Both nodes of the pair, whether they get a bundle or not. */
export function pairNodes({ policies }: Plan, cluster: string | null): string[] {
  return Object.keys(policies).filter((node) => {
    const policy = getOwn(policies, node);
    return policy?.service === "mscs" && policy.mscs.cluster === cluster;
  });
}

/** A pair's waves get theirs from its timing. */
const limits = {
  wlbs: { acceptWithinMs: 30_000, healthyWithinMs: 30_000 },
  other: { acceptWithinMs: 60_000, healthyWithinMs: 0 },
} as const;

function wave(service: NodePolicy["service"], nodes: string[], needsAllOnline = false): Wave {
  return { nodes, service, ...limits[service === "wlbs" ? service : "other"], needsAllOnline };
}

function pairWaves(
  plan: Plan,
  { cluster, nodes }: Lane,
  { runsPacemaker, formed, behind, begun, coordinator }: NodeStates,
): Wave[] {
  if (nodes.length === 0) return [];
  // A running node goes first, so that the pair already knows a joining machine's address and heartbeat key.
  const rank = (node: string) =>
    8 * Number(begun.has(node)) +
    4 * Number(!behind.has(node)) +
    2 * Number(runsPacemaker(node)) +
    Number(node === coordinator);
  const names = nodes.toSorted((a, b) => rank(b) - rank(a));
  const joins = (name: string) => plan.changes.some(({ node, before }) => node === name && before !== "mscs");
  const isRunning = pairNodes(plan, cluster).some((node) => runsPacemaker(node) && !joins(node));
  const isHalfSent = names.filter((node) => begun.has(node)).length === 1;
  if (isRunning || isHalfSent) return names.map((node) => wave("mscs", [node]));
  return [wave("mscs", names, !names.every((node) => formed.has(node)))];
}

function hostWaves(nodes: readonly string[], states: NodeStates): Wave[] {
  const { isOnline, isHealthy = () => true, behind, begun, skipsCanary } = states;
  if (skipsCanary) return [wave("wlbs", [...nodes])];
  const online = nodes.filter(isOnline).toSorted((a, b) => Number(isHealthy(b)) - Number(isHealthy(a)));
  const canary =
    nodes.find((node) => begun.has(node)) ??
    online.find((node) => !behind.has(node)) ??
    online[0] ??
    nodes[0];
  if (canary === undefined) return [];
  const rest = nodes.filter((node) => node !== canary);
  return [wave("wlbs", [canary]), wave("wlbs", rest)];
}
