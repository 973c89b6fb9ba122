/**
 * Looks up a command's target group, resource or node in the policy and the view, and fills in the command's
 * defaults.
 */

import type { ClusterView, GroupView, ResourceView } from "../live/view.ts";
import type { MscsGroup, MscsPolicy } from "../types.ts";
import type { PairCommand } from "./command.ts";
import { pairCommandSpec } from "./table.ts";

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

/** The other node of the pair, or null if `node` is not a member. */
export function peerOf(policy: MscsPolicy, node: string): string | null {
  const [first, second] = policy.nodes;
  if (node === first.node) return second.node;
  return node === second.node ? first.node : null;
}

/**
 * Fills in a command's default mode and destination: the other node for a move, and the first preferred owner
 * for a move back. Invalid values are left for `refusePairCommand` to reject.
 */
export function resolvePairCommand(policy: MscsPolicy, view: ClusterView, command: PairCommand): PairCommand {
  const mode = command.mode ?? pairCommandSpec(command.verb).modes?.[0] ?? null;
  if (command.verb === "moveBack")
    return { ...command, mode, to: groupPolicyOf(policy, command.object.name)?.preferredOwners[0] ?? null };
  if (command.verb === "promote" || command.verb === "recopy")
    return { ...command, mode, to: command.to ?? onlyCandidate(view, command) };
  if (command.verb !== "move" || command.to !== null) return { ...command, mode };
  const owner = groupViewOf(view, command.object.name)?.owner ?? null;
  return { ...command, mode, to: owner === null ? null : peerOf(policy, owner) };
}

/** The one node that could be promoted by force, or copied again. */
export function onlyCandidate(view: ClusterView, command: PairCommand): string | null {
  const [first, ...others] = (resourceViewOf(view, command)?.instances ?? []).filter(({ loss, role }) =>
    command.verb === "promote" ? loss !== undefined : role !== "primary",
  );
  return first === undefined || others.length > 0 ? null : first.node;
}

/** True if immediate failback would move the group straight back from `to`, causing two needless outages. */
export function wouldFailBack(policy: MscsPolicy, command: PairCommand): boolean {
  const group = groupPolicyOf(policy, command.object.name);
  if (group === undefined || !group.failback.allow || group.failback.windowHours !== null) return false;
  const [preferred] = group.preferredOwners;
  return preferred !== undefined && preferred !== command.to;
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
