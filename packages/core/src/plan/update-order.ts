/**
 * Decides which agents to update next: one node first, then waves of increasing size. It takes one machine at a time from each
 * cluster or pair (including its witness), and never the last one that is serving. A failure stops the update.
 */

import { getOwn } from "../fleet/records.ts";
import { clustersOfNode, type Policies } from "./clusters.ts";
import type { NodePolicy } from "./types.ts";

export interface AgentUpdate {
  node: string;
  state: "open" | "updating" | "done" | "failed";
}

export interface UpdateContext {
  policies: Policies;
  isOnline(node: string): boolean;
  /** The node reports its service as healthy. */
  serves(node: string): boolean;
  /** Another job is working on the node or on its cluster. */
  isLocked?(node: string): boolean;
  /** Why the safety check refuses a restart of its agent. */
  obstacle?(node: string): string | null;
}

export interface NextUpdates {
  begin: string[];
  /** Nodes that are online but must wait for others. */
  held: { node: string; why: string }[];
}

/** Ordered by the impact of a failed update, lowest first. */
const services: readonly NodePolicy["service"][] = ["none", "wlbs", "witness", "mscs"];

/** Call this again whenever the state changes. Offline nodes stay pending and are updated later. */
export function nextUpdates(updates: readonly AgentUpdate[], context: UpdateContext): NextUpdates {
  const count = (state: AgentUpdate["state"]) => updates.filter((one) => one.state === state).length;
  if (count("failed") > 0 || count("updating") > 0) return { begin: [], held: [] };
  const open = updates
    .flatMap(({ node, state }) =>
      state === "open" && context.isOnline(node) && !context.isLocked?.(node) ? [node] : [],
    )
    .sort((a, b) => rank(a, context) - rank(b, context));
  if (open.length === 0) return { begin: [], held: [] };
  const counts = countServing(context);
  const held: NextUpdates["held"] = [];
  const busy = new Set<string>();
  const begin: string[] = [];
  const size = Math.max(1, 2 * count("done"));
  for (const node of open) {
    const policy = getOwn(context.policies, node);
    const clusters = clustersOfNode(policy);
    const isLast = policy?.service !== "witness" && clusters.some((name) => counts.get(name) === 1);
    if (isLast && context.serves(node)) {
      held.push({ node, why: `no other node of ${clusters.join()} is serving` });
      continue;
    }
    if (begin.length >= size || clusters.some((name) => busy.has(name))) continue;
    const why = context.obstacle?.(node);
    if (why) {
      held.push({ node, why });
      continue;
    }
    for (const name of clusters) busy.add(name);
    begin.push(node);
  }
  return { begin, held };
}

function rank(node: string, { policies }: UpdateContext): number {
  return services.indexOf(getOwn(policies, node)?.service ?? "none");
}

/** The number of serving nodes in each cluster. Witnesses do not count. */
function countServing({ policies, serves }: UpdateContext): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  for (const [node, policy] of Object.entries(policies)) {
    if (policy.service === "witness" || !serves(node)) continue;
    for (const name of clustersOfNode(policy)) counts.set(name, (counts.get(name) ?? 0) + 1);
  }
  return counts;
}
