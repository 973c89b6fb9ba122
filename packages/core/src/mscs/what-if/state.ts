/** Builds the initial state of a what-if, from the live pair or from its policy with everything healthy. */

import { fenceOrder, watchdogId } from "../fencing/devices.ts";
import type { ClusterView, GroupView, ResourceView } from "../live/view.ts";
import { hasOwner } from "../resources/runs.ts";
import type { MscsGroup, MscsPolicy } from "../types.ts";
import type { PairState } from "./prediction.ts";

/**
 * The state of the live pair, with conservative assumptions: a node that is unclean, unknown or still joining
 * counts as down, and a group with an unknown owner counts as offline.
 */
export function stateOf(policy: MscsPolicy, view: ClusterView): PairState {
  const groups = view.groups.filter((group) => policy.groups.some((item) => item.name === group.name));
  const ownerOf = (group: string) => groups.find(({ name }) => name === group)?.owner ?? null;
  return {
    nodes: policy.nodes.map(({ node }) => {
      const state = view.nodes.find(({ name }) => name === node)?.state;
      return { name: node, state: state === "up" || state === "paused" ? state : "down" };
    }),
    hasWitness: view.witness.votes ?? view.witnessVotes ?? false,
    owners: Object.fromEntries(policy.groups.map(({ name }) => [name, ownerOf(name)])),
    failCounts: groups.flatMap(failCountsOf),
    ...unsuitableNodesOf(groups),
    orderedOffline: groups.flatMap(orderedOfflineIn),
    deadNetworks: view.networks
      .filter((network) => network.state === "down" || network.state === "partitioned")
      .map((network) => network.name),
    hour: 12,
    failovers: Object.fromEntries(
      groups.flatMap((group) => (group.failovers === null ? [] : [[group.name, group.failovers.count]])),
    ),
    isMaintenance: view.isMaintenance,
    coordinator: view.dc,
    brokenFencing: policy.nodes.map((node) => node.node).filter((node) => cannotBeFenced(policy, view, node)),
  };
}

/** The ideal state: all nodes are up, the witness votes, and every group runs on its preferred owner. */
export function plannedState(policy: MscsPolicy): PairState {
  return {
    nodes: policy.nodes.map(({ node }) => ({ name: node, state: "up" })),
    hasWitness: policy.witness !== null,
    owners: Object.fromEntries(policy.groups.map((group) => [group.name, firstOwner(policy, group)])),
    failCounts: [],
    orderedOffline: [],
    deadNetworks: [],
    hour: 12,
    failovers: {},
    isMaintenance: false,
    brokenFencing: [],
  };
}

function firstOwner({ nodes }: MscsPolicy, group: MscsGroup): string | null {
  if (group.priority === "noAutoStart" || (group.resources.length > 0 && !hasOwner(group))) return null;
  return group.preferredOwners[0] ?? nodes[0].node;
}

/** Pacemaker counts failures per node. If an agent reports only the total, it is attributed to the owner. */
function failCountsOf(group: GroupView): PairState["failCounts"] {
  return group.resources.flatMap(({ name, owner, failCount, failedOn }) => {
    const resource = `${group.name}/${name}`;
    if (failedOn !== undefined)
      return failedOn.filter(({ count }) => count > 0).map(({ node, count }) => ({ node, resource, count }));
    const node = owner ?? group.owner;
    return failCount === 0 || node === null ? [] : [{ node, resource, count: failCount }];
  });
}

/**
 * The resource's fail count on its current node, that is, the number of restarts it has used there. If the
 * agent reports only the total, that is returned.
 */
export function failuresOnOwner({ owner, failCount, failedOn = [] }: ResourceView): number {
  return failedOn.length === 0 ? failCount : (failedOn.find(({ node }) => node === owner)?.count ?? 0);
}

/** Omits empty lists, because older agents reject their keys. */
function unsuitableNodesOf(groups: readonly GroupView[]): Partial<PairState> {
  const resources = groups.flatMap((group) =>
    group.resources.map((view) => ({ ...view, resource: `${group.name}/${view.name}` })),
  );
  const hardFailures = resources.flatMap(({ resource, failedOn = [] }) =>
    failedOn
      .filter(({ hard }) => hard !== null)
      .map(({ node, hard }) => ({ node, resource, isEverywhere: hard === "everywhere" })),
  );
  const unpromotable = resources.flatMap(({ resource, instances = [] }) =>
    instances.filter(({ canBePromoted }) => canBePromoted === false).map(({ node }) => ({ node, resource })),
  );
  const withoutGateway = groups.flatMap(({ name, gateways = [] }) =>
    gateways.filter(({ isReachable }) => isReachable === false).map(({ node }) => ({ node, group: name })),
  );
  return {
    ...(hardFailures.length > 0 && { hardFailures }),
    ...(unpromotable.length > 0 && { unpromotable }),
    ...(withoutGateway.length > 0 && { withoutGateway }),
  };
}

function orderedOfflineIn(group: GroupView): string[] {
  if (group.isOrderedOffline || group.failovers?.isHalted === true) return [group.name];
  return group.resources
    .filter((resource) => resource.isOrderedOffline)
    .map((resource) => `${group.name}/${resource.name}`);
}

/** True if everything that fences the node has failed its check, or is not active. */
function cannotBeFenced({ fencing, engine }: MscsPolicy, view: ClusterView, node: string): boolean {
  const order = fenceOrder(fencing, node);
  const isBroken = (id: string) => {
    const seen = view.fencing.find(({ device }) => device === id);
    return seen === undefined ? id === watchdogId && engine === "made" : seen.working === false;
  };
  return order.length > 0 && order.every(isBroken);
}
