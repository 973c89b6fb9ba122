/** What a deployment brings about by itself while its nodes change over. All else that goes wrong meanwhile only happens at the same time. */
import { isSameJson } from "../../fleet/index.ts";
import type { NodePolicy } from "../types.ts";

/** A node that a deployment changes. */
export interface PolicyChange {
  /** Null = it had none, or nobody knows. */
  before: NodePolicy | null;
  after: NodePolicy | null;
}

/**
 * How much a policy has to change to bring something about: rules and groups alone, such as a group that restarts; also how the nodes
 * find and guard each other; or all of it, because the node is new where it serves.
 */
export type Extent = "services" | "links" | "all";

const extents: readonly Extent[] = ["services", "links", "all"];

/** Something that is wrong on one of these nodes, and the least change that brings it about. */
export interface SideEffect {
  nodes: readonly string[];
  extent: Extent;
  /** Of a pair: only a change of this group does. */
  group?: string;
}

export function isBroughtAbout(
  { nodes, extent, group }: SideEffect,
  changes: ReadonlyMap<string, PolicyChange>,
): boolean {
  return nodes.some((name) => {
    const change = changes.get(name);
    // A witness may serve other pairs, where nothing is changed.
    if (!change || change.after?.service === "witness") return false;
    const found = extentOf(change);
    if (found === "services" && group !== undefined && isSameGroup(change, group)) return false;
    return extents.indexOf(found) >= extents.indexOf(extent);
  });
}

function extentOf({ before, after }: PolicyChange): Extent {
  const [former, present] = [linksOf(before), linksOf(after)];
  if (!former || !present || before?.service !== after?.service || former.cluster !== present.cluster)
    return "all";
  // The same policy once more comes with new keys.
  return isSameJson(former, present) && !isSameJson(before, after) ? "services" : "links";
}

/** The policy without what it serves. */
function linksOf(policy: NodePolicy | null) {
  if (policy?.service === "wlbs") return { ...policy.wlbs, rules: [] };
  return policy?.service === "mscs" ? { ...policy.mscs, groups: [] } : null;
}

function isSameGroup({ before, after }: PolicyChange, name: string): boolean {
  const [former, present] = [before, after].map((policy) =>
    policy?.service === "mscs" ? policy.mscs.groups.find((group) => group.name === name) : undefined,
  );
  return isSameJson(former ?? null, present ?? null);
}
