/**
 * A bystander is a cluster or pair that a plan neither changes nor names in `only`. A problem with its machines must not block the
 * plan, so the refusal becomes a warning, and the bystander keeps its deployed policy.
 */
import { mapValues, type PlanCode, type Refusal } from "../fleet/index.ts";
import { checkR4, checkR5 } from "./checks/wall-checks.ts";
import { type ClusterKey, clustersOf, pairsOf } from "./clusters.ts";
import { nodeRoles } from "./intent-queries.ts";
import { orderedLike } from "./key-order.ts";
import type { KeptPolicies } from "./policies.ts";
import { asBystander, type RefusalMessage } from "./refusals.ts";
import type { Intent, Inventory, Plan } from "./types.ts";

/** While one of these rules is broken, no policy can be compiled for a cluster, or its nodes could not apply one. */
export const prerequisiteRules: readonly string[] = [
  "R15",
  "R22",
  "R32",
  "B-agent",
  "B-card",
  "B-keepalived",
  "B-not-enrolled",
  "B-secret",
] satisfies PlanCode[];

/** `excused` lists the bystanders that must keep their policy. */
export function excuseBystanders(
  found: readonly Refusal[],
  intent: Intent,
  bystanders: ReadonlySet<ClusterKey>,
): { refusals: Refusal[]; excused: ClusterKey[] } {
  const excused: ClusterKey[] = [];
  const refusals = found.map((refusal): Refusal => {
    const { severity, rule } = refusal;
    if (bystanders.size === 0 || severity !== "error" || !prerequisiteRules.includes(rule)) return refusal;
    const owners = ownersOf(refusal, intent);
    if (owners.length === 0 || !owners.every((key) => bystanders.has(key))) return refusal;
    excused.push(...owners);
    return asBystander(refusal);
  });
  return { refusals, excused };
}

/** The clusters and pairs that a refusal names, or else those of its nodes. */
function ownersOf({ objects }: Refusal, intent: Intent): ClusterKey[] {
  const named = objects.flatMap(({ kind, name }): ClusterKey[] => {
    if (kind === "fleet") return [name.split(".", 2).join(".") as ClusterKey];
    if (kind === "wlbs-cluster") return [`wlbs.${name}`];
    return kind === "mscs-cluster" ? [`mscs.${name}`] : [];
  });
  if (named.length > 0) return named;
  const nodes = new Set(objects.filter(({ kind }) => kind === "node").map(({ name }) => name));
  return nodeRoles(intent)
    .filter(({ node }) => nodes.has(node))
    .map(({ role, cluster }): ClusterKey => `${role === "wlbs" ? "wlbs" : "mscs"}.${cluster}`);
}

/** The deployed policies of these bystanders, and the intent with the interfaces that they were deployed on. */
export function keepDeployed(
  keys: ReadonlySet<ClusterKey>,
  intent: Intent,
  deployed: Plan,
): { intent: Intent; kept: KeptPolicies } {
  const kept = {
    wlbs: new Map([...clustersOf(deployed.policies)].filter(([name]) => keys.has(`wlbs.${name}`))),
    mscs: new Map([...pairsOf(deployed.policies)].filter(([name]) => keys.has(`mscs.${name}`))),
  };
  const wlbs = mapValues(intent.wlbs, (cluster, name) =>
    kept.wlbs.has(name) ? orderedLike(deployed.intent.wlbs[name] ?? cluster, cluster) : cluster,
  );
  const mscs = mapValues(intent.mscs, (pair, name) =>
    kept.mscs.has(name) ? orderedLike(deployed.intent.mscs[name] ?? pair, pair) : pair,
  );
  return { intent: { wlbs, mscs }, kept };
}

/** R4 and R5 for the addresses in kept policies. A node with an unplugged cable does not report its address, but still owns it. */
export function checkKeptAddresses(
  intent: Intent,
  inventory: Inventory,
  { mscs }: KeptPolicies,
): RefusalMessage[] {
  const members = new Set(
    [...mscs.values()].flatMap(({ nodes, witness }) => [...nodes.map(({ node }) => node), witness?.node]),
  );
  const nodes = inventory.nodes
    .filter(({ name }) => members.has(name))
    .map((node) => {
      const own = (inventory.inForce?.own ?? []).filter((use) => use.node === node.name);
      const addresses = [...new Set(own.map(({ address }) => address))]
        .filter((address) => !node.addresses.some((reported) => reported.address === address))
        .map((address) => ({ interface: "", address, prefixLength: 0 }));
      return { ...node, addresses };
    })
    .filter(({ addresses }) => addresses.length > 0);
  if (nodes.length === 0) return [];
  return [checkR4, checkR5].flatMap((check) => check(intent, { ...inventory, nodes }));
}
