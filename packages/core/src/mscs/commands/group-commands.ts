/** The destinations, checks and consequences of commands to groups and resources. */
import { type RefusalText, serviceId, serviceList } from "../../fleet/index.ts";
import { isOwnerless, nodesRunning } from "../live/instances.ts";
import type { MscsPolicy } from "../types.ts";
import type { PairCommand } from "./command.ts";
import type { CommandContext, ConsequenceContext, RulesByVerb } from "./context.ts";
import { dependentGroups, followingMoves, type GroupMove } from "./group-links.ts";
import { groupPolicyOf, groupViewOf, namesOf, peerOf, resourceViewOf } from "./objects.ts";
import { checkTakeover } from "./takeover-guard.ts";

export const groupRules: RulesByVerb = {
  move: { node: otherNode, checks: [checkMove] },
  moveBack: { node: preferredOwner, checks: [checkMove] },
  offline: { consequence: offlineConsequence },
  fail: { checks: [checkIsOnline] },
};

function otherNode({ policy, view, order }: CommandContext): string | null {
  const owner = groupViewOf(view, order.object.name)?.owner ?? null;
  return order.to ?? (owner === null ? null : peerOf(policy, owner));
}

function preferredOwner({ policy, order }: CommandContext): string | null {
  return groupPolicyOf(policy, order.object.name)?.preferredOwners[0] ?? null;
}

function checkMove({ policy, view, order }: CommandContext): RefusalText | null {
  const group = order.object.name;
  const seen = groupViewOf(view, group);
  if (seen !== undefined && isOwnerless(seen)) return ownerlessRefusal(policy.cluster, group);
  if (order.to === null) return missingDestinationRefusal(policy.cluster, order, seen?.owner ?? null);
  const target = view.nodes.find((node) => node.name === order.to);
  if (target === undefined)
    return {
      message: `${order.to} is not a node of pair ${policy.cluster}`,
      reason: `Its nodes are ${view.nodes.map((node) => node.name).join(", ")}.`,
      cure: "Specify one of these.",
    };
  if (seen?.owner === order.to) return null;
  const move = { group, to: target.name };
  const own = checkGroupMove({ policy, view, order }, move);
  if (own !== null) return own;
  for (const other of followingMoves(policy, view, move)) {
    const refusal = checkGroupMove({ policy, view, order }, other);
    if (refusal !== null)
      return {
        ...refusal,
        message: `Moving ${serviceId(policy.cluster, group)} also moves ${serviceId(policy.cluster, other.group)}. ${refusal.message}`,
      };
  }
  return null;
}

function checkGroupMove({ policy, view, order: given }: CommandContext, move: GroupMove): RefusalText | null {
  const { group, to } = move;
  const order: PairCommand = { ...given, object: { kind: "group", name: group }, to };
  return (
    checkDestination(to, view.nodes.find(({ name }) => name === to)?.state ?? "unknown") ??
    checkOnline(serviceId(policy.cluster, group), groupViewOf(view, group)?.owner ?? null) ??
    checkPossibleOwner({ policy, view, order }) ??
    checkTakeover(policy, view, move) ??
    (wouldFailBack(policy, order) ? failbackRefusal(policy.cluster, order) : null)
  );
}

function ownerlessRefusal(pair: string, group: string): RefusalText {
  return {
    message: `Group ${serviceId(pair, group)} runs on both nodes`,
    reason: "It has no owner, so there is nothing to move.",
    cure: `To stop it on one node, drain that node: bulkhead mscs pause ${pair}:NODE --drain.`,
  };
}

function missingDestinationRefusal(pair: string, command: PairCommand, owner: string | null): RefusalText {
  const group = serviceId(pair, command.object.name);
  return command.verb === "moveBack"
    ? {
        message: `Group ${group} has no preferred owner`,
        reason: "A group can only move back to its first preferred owner.",
        cure: `Move it to a specific node, or set preferredOwners for ${group} in the fleet file.`,
      }
    : {
        message: `Cannot determine where to move group ${group}`,
        reason: owner === null ? "It has no current owner." : `Its owner ${owner} is not in the policy.`,
        cure: "Specify the node, or bring the group online first.",
      };
}

function checkDestination(node: string, state: string): RefusalText | null {
  if (state === "up") return null;
  return {
    message: `${node} is ${state}`,
    reason: "A group can only move to a node that is up.",
    cure: state === "paused" ? `Resume ${node} first.` : `Bring ${node} back first.`,
  };
}

function checkOnline(group: string, owner: string | null): RefusalText | null {
  if (owner !== null) return null;
  return {
    message: `Group ${group} is not online`,
    reason: "An offline group has no owner, so there is nothing to move.",
    cure: `Bring ${group} online. It starts on its preferred owner.`,
  };
}

function checkPossibleOwner({ policy, order }: CommandContext): RefusalText | null {
  const barred = (groupPolicyOf(policy, order.object.name)?.resources ?? []).find(
    ({ possibleOwners }) => possibleOwners.length > 0 && !possibleOwners.includes(order.to ?? ""),
  );
  if (barred === undefined) return null;
  return {
    message: `Resource ${barred.name} of ${serviceId(policy.cluster, order.object.name)} is not allowed to run on ${order.to}`,
    reason: `Its possible owners are ${barred.possibleOwners.join(", ")}, and a group moves as a whole.`,
    cure: `Add ${order.to} to possibleOwners of ${barred.name} in the fleet file, or leave the group where it is.`,
  };
}

function failbackRefusal(pair: string, command: PairCommand): RefusalText {
  const group = serviceId(pair, command.object.name);
  return {
    message: `Group ${group} fails back immediately, so it would not stay on ${command.to}`,
    reason: "Pacemaker would move it straight back to its preferred owner, interrupting clients twice.",
    cure: `Disable failback.allow for ${group} or set a failback window, apply the change, and try again.`,
  };
}

/** True if immediate failback would move the group straight back from `to`, causing two needless outages. */
function wouldFailBack(policy: MscsPolicy, command: PairCommand): boolean {
  const group = groupPolicyOf(policy, command.object.name);
  if (group === undefined || !group.failback.allow || group.failback.windowHours !== null) return false;
  const [preferred] = group.preferredOwners;
  return preferred !== undefined && preferred !== command.to;
}

function checkIsOnline({ view, order }: CommandContext): RefusalText | null {
  const seen = resourceViewOf(view, order);
  if (seen?.state === "online" && nodesRunning(seen).length > 0) return null;
  return {
    message: `Resource ${order.object.name} is ${seen?.state ?? "unknown"}`,
    reason: "A failure can only be simulated on a resource that is online.",
    cure: "Bring it online first.",
  };
}

function offlineConsequence({ policy, order }: ConsequenceContext): string {
  const { kind, name } = order.object;
  const { group } = namesOf(order);
  const others = dependentGroups(policy, group);
  const also =
    others.length === 0
      ? ""
      : ` This ${kind === "group" ? "also stops" : "can also stop"} the groups that need ${serviceId(policy.cluster, group)}: ${serviceList(policy.cluster, others)}.`;
  return kind === "group"
    ? `All resources of ${serviceId(policy.cluster, name)} stop, and its clients are disconnected until it is brought online.${also}`
    : `${name} stops with everything that depends on it, until it is brought online.${also}`;
}
