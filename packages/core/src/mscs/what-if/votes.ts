/**
 * Predicts a pair's membership after an event: which nodes remain, whether they have quorum, and which are
 * fenced. Corosync decides this before Pacemaker's scheduler runs, and neither project has a tool to simulate
 * it.
 */

import { getOwn } from "../../fleet/index.ts";
import { hasReplicatedDatabase } from "../fencing/needs.ts";
import { favoredNode } from "../pacemaker/compile-fencing.ts";
import type { MscsPolicy } from "../types.ts";
import type { PairState, WhatIfEvent } from "./prediction.ts";

export interface Membership {
  /** The nodes that are still connected after the event. After a split, the side that wins the vote. */
  members: string[];
  hasQuorum: boolean;
  /** Nodes that left without a clean shutdown. They are fenced before their groups are taken over. */
  lost: string[];
  /** The nodes in `lost` that are alive but cut off. */
  cutOff: string[];
  hasWitness: boolean;
}

/** A pair has three votes with a witness (ffsplit), and otherwise two under Corosync's two_node rule. */
export function membershipAfter(policy: MscsPolicy, state: PairState, event: WhatIfEvent): Membership {
  const alive = state.nodes.filter((node) => node.state !== "down").map((node) => node.name);
  const hasWitness = policy.witness !== null && state.hasWitness && event.kind !== "witnessLoss";
  const after = (members: string[], lost: string[] = [], cutOff: string[] = []): Membership => {
    return { members, hasQuorum: hasVotes(policy, members, hasWitness), lost, cutOff, hasWitness };
  };
  if (event.kind === "nodeLoss" && alive.includes(event.node)) {
    const members = alive.filter((name) => name !== event.node);
    return after(members, [event.node]);
  }
  if (event.kind === "nodeReturn" && !alive.includes(event.node)) {
    const members = inOrder(policy, [...alive, event.node]);
    if (alive.length > 0) return after(members);
    // A node that starts alone doesn't know its peer's state. With a witness it fences the peer and forms the
    // pair, and without one it waits (wait_for_all).
    const unseen = policy.nodes.map(({ node }) => node).filter((name) => name !== event.node);
    return { ...after(members, hasWitness ? unseen : []), hasQuorum: hasWitness };
  }
  if (event.kind === "linkLoss" && alive.length === 2 && isLastLink(policy, state, event.network)) {
    const sides = winnerFirst(policy, state, alive);
    // If neither side has quorum, neither can fence, and each stops its groups.
    return after(sides.slice(0, 1), sides.slice(1), sides.slice(1));
  }
  return after(alive);
}

/** True if this is the last working network that carries heartbeats. */
function isLastLink(policy: MscsPolicy, state: PairState, network: string): boolean {
  const left = linksLeft(policy, [...state.deadNetworks, network]);
  return linksLeft(policy, []).includes(network) && left.length === 0;
}

/** Names of the working networks that carry heartbeats. */
export function linksLeft(policy: MscsPolicy, dead: readonly string[]): string[] {
  return policy.networks
    .filter((network) => network.link !== null && !dead.includes(network.name))
    .map((network) => network.name);
}

/**
 * With a witness, quorum needs two of three votes, so a lone node stops if the witness is lost. If the policy
 * has no witness, a node that saw its peer leave continues alone (two_node).
 */
function hasVotes(policy: MscsPolicy, members: readonly string[], hasWitness: boolean): boolean {
  if (members.length === 0) return false;
  if (policy.witness === null) return true;
  return members.length + (hasWitness ? 1 : 0) >= 2;
}

/**
 * The witness gives its vote to the side with a replicated database's primary, or else with the lowest node ID. Without a
 * witness the favored node wins. If there is none, the coordinator is faster, because the other node must elect itself first.
 */
function winnerFirst(
  policy: MscsPolicy,
  { coordinator, owners }: PairState,
  alive: readonly string[],
): string[] {
  const primaries = policy.groups.filter(hasReplicatedDatabase).map(({ name }) => getOwn(owners, name));
  const preferred =
    policy.witness === null
      ? [favoredNode(policy) ?? coordinator]
      : policy.engine === "made"
        ? primaries
        : [];
  const isFirst = (name: string) => preferred.includes(name);
  return inOrder(policy, alive).toSorted((a, b) => Number(isFirst(b)) - Number(isFirst(a)));
}

function inOrder(policy: MscsPolicy, names: readonly string[]): string[] {
  return [...policy.nodes]
    .sort((a, b) => a.nodeId - b.nodeId)
    .map((node) => node.node)
    .filter((name) => names.includes(name));
}
