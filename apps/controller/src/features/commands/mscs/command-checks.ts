/** The controller's checks before a command is sent to a pair. The command's own rules are in core. */
import type { Missing } from "@bulkhead/api";
import { createRefusal, type Refusal } from "@bulkhead/core/fleet";
import {
  type ClusterView,
  commandObjects,
  dependentGroups,
  type GroupView,
  type MscsPolicy,
  namesOf,
  type PairCommand,
  pairCommandConsequence,
  servingNodes,
} from "@bulkhead/core/mscs";

/** Null if every object that the command names exists in the pair. */
export function missingObject(policy: MscsPolicy, { object, to }: PairCommand): Missing | null {
  const nodes = policy.nodes.map(({ node }) => node);
  const pair = `pair ${policy.cluster}`;
  if (to !== null && !nodes.includes(to)) return missing(`Node ${to} in ${pair}`, nodes);
  switch (object.kind) {
    case "pair":
      return object.name === policy.cluster ? null : missing(`Pair ${object.name}`, [policy.cluster]);
    case "node":
      return nodes.includes(object.name) ? null : missing(`Node ${object.name} in ${pair}`, nodes);
    case "group":
    case "resource":
      return missingMember(policy, object.name);
  }
}

/** `name` is a group or GROUP/RESOURCE. */
function missingMember(policy: MscsPolicy, name: string): Missing | null {
  const [groupName = "", resourceName] = name.split("/");
  const group = policy.groups.find((item) => item.name === groupName);
  const where = `pair ${policy.cluster}`;
  if (!group)
    return missing(
      `Group ${groupName} in ${where}`,
      policy.groups.map((item) => item.name),
    );
  const resources = group.resources.map((item) => item.name);
  if (resourceName === undefined || resources.includes(resourceName)) return null;
  return missing(`Resource ${resourceName} in group ${groupName} of ${where}`, resources);
}

export function missing(what: string, known: readonly string[]): Missing {
  return { missing: what, fix: `Available: ${known.join(", ") || "none"}.` };
}

/** Commands that stop a service or remove a pair's protection require confirmation. `view` is null if the state is unknown. */
export function unconfirmed(
  policy: MscsPolicy,
  view: ClusterView | null,
  { order, confirm, usersOf }: { order: PairCommand; confirm: boolean; usersOf(groups: string[]): string[] },
): Refusal | null {
  const effect = confirm ? null : pairCommandConsequence({ policy, view, order });
  if (effect === null) return null;
  const reason = [effect, ...usersOf(stoppedGroups(policy, view, order))].join(" ");
  return confirmationNeeded(policy.cluster, order, reason);
}

export function confirmationNeeded(cluster: string, order: PairCommand, reason: string): Refusal {
  return createRefusal("B-confirm", commandObjects(cluster, order), {
    message:
      order.verb === "confirmOff"
        ? `You must verify that ${order.object.name} is powered off`
        : `The command "${order.verb}" for ${order.object.name} must be confirmed`,
    reason,
    fix: "Confirm the command to continue.",
  });
}

function stoppedGroups(policy: MscsPolicy, view: ClusterView | null, order: PairCommand): string[] {
  const { group } = namesOf(order);
  if (order.verb === "offline") return [group, ...dependentGroups(policy, group)];
  const isOnNode = (one: GroupView) => servingNodes(one).join() === order.object.name;
  return order.object.kind === "node" ? (view?.groups ?? []).filter(isOnNode).map(({ name }) => name) : [];
}

/** Refuses `confirmOff` for a node whose agent is connected, which proves that it is on. */
export function refuseIfStillOnline(
  policy: MscsPolicy,
  order: PairCommand,
  isOnline: (node: string) => boolean,
): Refusal | null {
  const { verb, object } = order;
  if (verb !== "confirmOff" || !isOnline(object.name)) return null;
  return createRefusal("B-order", commandObjects(policy.cluster, order), {
    message: `${object.name} is not off: its agent is connected`,
    reason: "If the pair continued without it, both nodes could write to the same disks.",
    fix: `Repair the network between the nodes, because ${object.name} may still be serving clients. Only if you mean to take it out of service, power it off, wait until its agent disconnects, and confirm again.`,
  });
}
