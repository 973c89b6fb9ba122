/** Looks up a command's target group, resource or node in the policy and the view. */

import type { ClusterView, GroupView, NodeState, NodeView, ResourceView } from "../live/view.ts";
import type { MscsGroup, MscsPolicy } from "../types.ts";
import type { PairCommand } from "./command.ts";

/** Splits `group/resource` into both names. `resource` is null if the target is not a resource. */
export function namesOf(command: PairCommand): { group: string; resource: string | null } {
  const { kind, name } = command.object;
  if (kind !== "resource") return { group: name, resource: null };
  const slash = name.indexOf("/");
  return slash < 0
    ? { group: "", resource: name }
    : { group: name.slice(0, slash), resource: name.slice(slash + 1) };
}

export function groupPolicyOf(policy: MscsPolicy, name: string): MscsGroup | undefined {
  return policy.groups.find((group) => group.name === name);
}

export function groupViewOf(view: ClusterView, name: string): GroupView | undefined {
  return view.groups.find((group) => group.name === name);
}

export function resourceViewOf(view: ClusterView, command: PairCommand): ResourceView | undefined {
  const { group, resource } = namesOf(command);
  return groupViewOf(view, group)?.resources.find((item) => item.name === resource);
}

export function nodeViewOf(view: ClusterView, name: string | null): NodeView | undefined {
  return view.nodes.find((node) => node.name === name);
}

export const nodeStateOf = (view: ClusterView, name: string | null): NodeState =>
  nodeViewOf(view, name)?.state ?? "unknown";

/** The other node of the pair, or null if `node` is not a member. */
export function peerOf(policy: MscsPolicy, node: string): string | null {
  const [first, second] = policy.nodes;
  if (node === first.node) return second.node;
  return node === second.node ? first.node : null;
}

/** The resource and all of its transitive dependencies. */
export function withDependencies(group: Pick<MscsGroup, "resources">, resource: string): string[] {
  const found = new Set<string>();
  const visit = (name: string) => {
    if (found.has(name)) return;
    found.add(name);
    for (const item of group.resources) if (item.name === name) item.dependsOn.forEach(visit);
  };
  visit(resource);
  return [...found];
}
