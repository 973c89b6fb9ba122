/** Compiles a validated intent into one policy per node. Policies are complete, so nodes make no decisions. */
import {
  addressOwner,
  markShared,
  render,
  type ServedPair,
  valuesOf,
  type Wall,
  type WitnessPolicy,
} from "../fleet/index.ts";
import {
  groupFields,
  hasWitnessTerm,
  type MscsPolicy,
  orderByDependency,
  pairFields,
} from "../mscs/index.ts";
import type { WlbsPolicy } from "../wlbs/index.ts";
import { withPinnedSecrets } from "./checks/secret-checks.ts";
import { floatingAddresses, virtualIps } from "./intent-queries.ts";
import { linkAddress, pairNetworks, witnessAddress } from "./pair-networks.ts";
import type { Intent, Inventory, MscsIntent, NodePolicy } from "./types.ts";
import { compileWlbs } from "./wlbs-policy.ts";

/** Deployed policies that are used instead of compiling new ones, by the name of their cluster or pair. */
export interface KeptPolicies {
  wlbs: ReadonlyMap<string, WlbsPolicy>;
  mscs: ReadonlyMap<string, MscsPolicy>;
}

/** Returns policies by node name, in sorted order. Nodes that are not in the intent are omitted. */
export function compilePolicies(
  intent: Intent,
  inventory: Inventory,
  kept: KeptPolicies,
): Record<string, NodePolicy> {
  const { vips, mscsAddresses } = wallOf(intent, inventory, kept);
  // Each tier gets the other tier's addresses, so that a node can check its own against them.
  const front = markShared({ vips: [], mscsAddresses });
  const back = markShared({ vips, mscsAddresses: [] });
  const policies = new Map<string, NodePolicy>();
  const pinned = withPinnedSecrets(intent, inventory);
  for (const [cluster, wlbs] of Object.entries(pinned.wlbs)) {
    const policy = markShared(kept.wlbs.get(cluster) ?? compileWlbs(cluster, wlbs));
    for (const node of Object.keys(wlbs.hosts))
      policies.set(node, { service: "wlbs", wlbs: policy, wall: front });
  }
  for (const [cluster, mscs] of Object.entries(pinned.mscs)) {
    const policy = markShared(kept.mscs.get(cluster) ?? mscsPolicy(cluster, mscs, { intent, inventory }));
    for (const node of mscs.nodes) policies.set(node, { service: "mscs", mscs: policy, wall: back });
    if (policy.witness === null) continue;
    const { node, address } = policy.witness;
    const terms = policy.groups.some(hasWitnessTerm) ? { needsTerms: true as const } : {};
    const witness = withPair(policies.get(node), { cluster, address, ...terms });
    policies.set(node, { service: "witness", witness, wall: back });
  }
  return Object.fromEntries([...policies].sort(([a], [b]) => (a < b ? -1 : 1)));
}

/** One witness may serve several pairs. */
function withPair(present: NodePolicy | undefined, pair: ServedPair): WitnessPolicy {
  if (present?.service !== "witness") return pair;
  const { others = [], ...first } = present.witness;
  return { ...first, others: [...others, pair] };
}

/** The addresses on both sides of the wall. */
export function wallOf(intent: Intent, inventory: Inventory, kept: KeptPolicies): Wall {
  const members = Object.entries(intent.mscs).flatMap(([cluster, { nodes }]) =>
    nodes.flatMap((node) => [
      { cluster, node, link: 0 as const },
      { cluster, node, link: 1 as const },
    ]),
  );
  const nodeAddresses = members.flatMap((at) => {
    const member = kept.mscs.get(at.cluster)?.nodes.find(({ node }) => node === at.node);
    const address = member
      ? member[at.link === 0 ? "address" : "secondAddress"]
      : linkAddress(intent, inventory, at);
    return address === null ? [] : [{ address, owner: addressOwner("node", at.node) }];
  });
  const witnesses = Object.entries(intent.mscs).flatMap(([cluster, { witness }]) => {
    if (witness === null) return [];
    const address =
      kept.mscs.get(cluster)?.witness?.address ??
      witnessAddress(intent, inventory, { cluster, node: witness });
    return address === null ? [] : [{ address, owner: addressOwner("witness", witness) }];
  });
  const owned = [...floatingAddresses(intent), ...nodeAddresses, ...witnesses];
  return markShared({
    vips: virtualIps(intent),
    mscsAddresses: owned.map(({ address, owner }) => ({ address, owner: render(owner) })),
  });
}

function mscsPolicy(
  cluster: string,
  mscs: MscsIntent,
  { intent, inventory }: { intent: Intent; inventory: Inventory },
): MscsPolicy {
  const [first, second] = mscs.nodes;
  if (first === undefined || second === undefined)
    throw new Error(`validation missed a pair with ${mscs.nodes.length} nodes`);
  const member = (node: string, nodeId: number) => ({
    node,
    nodeId,
    address: linkAddress(intent, inventory, { cluster, node, link: 0 }) ?? "",
    secondAddress: linkAddress(intent, inventory, { cluster, node, link: 1 }),
  });
  return {
    ...valuesOf(pairFields, mscs),
    cluster,
    nodes: [member(first, 1), member(second, 2)],
    networks: pairNetworks(intent, inventory, cluster),
    witness: witnessPolicy(cluster, mscs.witness, { intent, inventory }),
    groups: Object.entries(mscs.groups).map(([name, group]) => ({
      name,
      ...valuesOf(groupFields, group),
      resources: orderByDependency(name, group.resources).ordered,
    })),
  };
}

function witnessPolicy(
  cluster: string,
  node: string | null,
  { intent, inventory }: { intent: Intent; inventory: Inventory },
): MscsPolicy["witness"] {
  if (node === null) return null;
  return { node, address: witnessAddress(intent, inventory, { cluster, node }) ?? "" };
}
