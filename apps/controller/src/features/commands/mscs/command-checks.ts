/** The controller's checks before a command is sent to a pair. The command's own rules are in core. */
import type { Missing } from "@bulkhead/api";
import { formatList, type ObjectRef, type Refusal } from "@bulkhead/core/fleet";
import {
  type ClusterView,
  dependentGroups,
  forcedQuorumText,
  forcesQuorum,
  type GroupView,
  groupsNeedingTwoNodes,
  type MscsPolicy,
  namesOf,
  type PairCommand,
  replicaConsequence,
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

function missing(what: string, known: readonly string[]): Missing {
  return { missing: what, cure: `Available: ${known.join(", ") || "none"}.` };
}

/** Commands that stop a service or remove a pair's protection require confirmation. `view` is null if the state is unknown. */
export function unconfirmed(
  policy: MscsPolicy,
  view: ClusterView | null,
  { order, confirm, usersOf }: { order: PairCommand; confirm: boolean; usersOf(groups: string[]): string[] },
): Refusal | null {
  const effect = confirm ? null : consequence(policy, view, order);
  if (effect === null) return null;
  const reason = [effect, ...usersOf(stoppedGroups(policy, view, order))].join(" ");
  return {
    rule: "B-confirm",
    severity: "error",
    objects: commandObjects(policy.cluster, order),
    message:
      order.verb === "confirmOff"
        ? `You must verify that ${order.object.name} is powered off`
        : `The command "${order.verb}" for ${order.object.name} must be confirmed`,
    reason,
    cure: "Confirm the command to continue.",
  };
}

function consequence(policy: MscsPolicy, view: ClusterView | null, order: PairCommand): string | null {
  const { verb, object } = order;
  const peer = policy.nodes.find(({ node }) => node !== object.name)?.node ?? "the other node";
  switch (verb) {
    case "offline":
      return offlineWarning(policy, order);
    case "evict":
      return `${object.name} leaves the pair. ${peer} then runs alone, with no standby if it fails.`;
    case "rebuild":
      return `Pacemaker and Corosync on ${object.name} are stopped and set up again. Until it has rejoined, ${peer} runs alone.`;
    case "confirmOff":
      return `${view && forcesQuorum(view, order) ? `${forcedQuorumText(peer, object.name)} ` : ""}${peer} then starts the groups that ${object.name} ran. If ${object.name} is still running, both nodes write to the same disks and destroy the data. Check that the machine is powered off.`;
    case "promote":
    case "recopy":
      return replicaConsequence(view, order);
    case "pause":
      return drainWarning(view, order, peer) ?? apartWarning(policy, view, order);
    default:
      return null;
  }
}

function stoppedGroups(policy: MscsPolicy, view: ClusterView | null, order: PairCommand): string[] {
  const { group } = namesOf(order);
  if (order.verb === "offline") return [group, ...dependentGroups(policy, group)];
  const isOnNode = (one: GroupView) => servingNodes(one).join() === order.object.name;
  return order.object.kind === "node" ? (view?.groups ?? []).filter(isOnNode).map(({ name }) => name) : [];
}

function offlineWarning(policy: MscsPolicy, order: PairCommand): string {
  const { kind, name } = order.object;
  const { group } = namesOf(order);
  const others = dependentGroups(policy, group);
  const also =
    others.length === 0
      ? ""
      : ` This ${kind === "group" ? "also stops" : "can also stop"} the groups that need ${group}: ${formatList(others)}.`;
  return kind === "group"
    ? `All resources of ${name} stop, and its clients are disconnected until it is brought online.${also}`
    : `${name} stops with everything that depends on it, until it is brought online.${also}`;
}

/** A drain moves groups to the other node. If that node is not up, they stop. */
function drainWarning(view: ClusterView | null, order: PairCommand, peer: string): string | null {
  if (order.mode !== "drain" || !view) return null;
  const isUp = view.nodes.some(({ name, state }) => name === peer && state === "up");
  const groups = view.groups
    .filter((group) => servingNodes(group).join() === order.object.name)
    .map(({ name }) => name);
  if (isUp || groups.length === 0) return null;
  return `${peer} is not up, so ${groups.join(", ")} would have nowhere to go and would stop.`;
}

function apartWarning(policy: MscsPolicy, view: ClusterView | null, { mode }: PairCommand): string | null {
  const groups = mode === "drain" ? groupsNeedingTwoNodes(policy, view) : [];
  return groups.length === 0
    ? null
    : `${formatList(groups)} would stop, because apartFrom leaves no node to run on.`;
}

/** Refuses `confirmOff` for a node whose agent is connected, which proves that it is on. */
export function refuseIfStillOnline(
  policy: MscsPolicy,
  order: PairCommand,
  isOnline: (node: string) => boolean,
): Refusal | null {
  const { verb, object } = order;
  if (verb !== "confirmOff" || !isOnline(object.name)) return null;
  return {
    rule: "B-order",
    severity: "error",
    objects: commandObjects(policy.cluster, order),
    message: `${object.name} is not off: its agent is connected`,
    reason: "If the pair continued without it, both nodes could write to the same disks.",
    cure: `Repair the network between the nodes, because ${object.name} may still be serving clients. Only if you mean to take it out of service, power it off, wait until its agent disconnects, and confirm again.`,
  };
}

function commandObjects(cluster: string, { object }: PairCommand): ObjectRef[] {
  const pair: ObjectRef = { kind: "mscs-cluster", name: cluster };
  return object.kind === "pair" ? [pair] : [{ kind: object.kind, name: object.name }, pair];
}
