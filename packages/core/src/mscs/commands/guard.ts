/**
 * Validates a command to a pair before it starts. The agent, controller and console share this code, so a
 * disabled button, an API error and a node's refusal all give the same reason.
 */
import type { ObjectRef, Refusal } from "../../fleet/index.ts";
import { isOwnerless, nodesRunning } from "../live/instances.ts";
import type { ClusterView } from "../live/view.ts";
import type { MscsPolicy } from "../types.ts";
import type { PairCommand } from "./command.ts";
import { isOutvoted } from "./forced-quorum.ts";
import { followingMoves, type GroupMove } from "./group-links.ts";
import { groupPolicyOf, groupViewOf, namesOf, peerOf, resourceViewOf, wouldFailBack } from "./objects.ts";
import { checkReplicaCommand } from "./replica-commands.ts";
import { pairCommandSpec } from "./table.ts";
import { checkLastCopy, checkStrictDrain, checkTakeover } from "./takeover-guard.ts";

type RefusalText = Pick<Refusal, "message" | "reason" | "cure">;
interface CommandContext {
  policy: MscsPolicy;
  view: ClusterView;
  order: PairCommand;
}

/** Returns null if the command may start. `order` must come from `resolvePairCommand`. */
export function refusePairCommand(context: CommandContext): Refusal | null {
  const refusal =
    checkArguments(context) ??
    checkTarget(context) ??
    checkPairState(context) ??
    checkMove(context) ??
    checkNodeCommand(context) ??
    checkReplicaCommand(context.policy, context.view, context.order) ??
    checkStrictDrain(context.policy, context.view, context.order) ??
    checkLastCopy(context.policy, context.view, context.order);
  return refusal === null
    ? null
    : { rule: "B-order", severity: "error", objects: objectsOf(context), ...refusal };
}

function checkArguments({ order }: CommandContext): RefusalText | null {
  const { verb, object, mode } = order;
  const { kinds, modes } = pairCommandSpec(verb);
  if (!kinds.includes(object.kind))
    return {
      message: `${verb} does not apply to a ${object.kind}`,
      reason: `This command applies only to a ${kinds.join(" or a ")}.`,
      cure: `Specify a ${kinds.join(" or a ")}.`,
    };
  if (modes === undefined || (mode !== null && modes.includes(mode))) return null;
  return {
    message: `${verb} has no mode ${mode ?? "null"}`,
    reason: `Valid modes: ${modes.join(", ")}.`,
    cure: `Omit the mode to use ${modes[0] ?? "the default"}.`,
  };
}

function checkTarget({ policy, view, order }: CommandContext): RefusalText | null {
  const { kind, name } = order.object;
  const missing = (what: string, known: readonly string[]): RefusalText => ({
    message: `Pair ${policy.cluster} has no ${what} ${name}`,
    reason: `It has ${known.length === 0 ? "none" : known.join(", ")}.`,
    cure: "Specify one of these. Write a resource as group/resource.",
  });
  if (kind === "node")
    return peerOf(policy, name) === null
      ? missing(
          "node",
          policy.nodes.map(({ node }) => node),
        )
      : null;
  if (kind === "pair") return name === policy.cluster ? null : missing("alias", [policy.cluster]);
  const { group, resource } = namesOf(order);
  const found = groupPolicyOf(policy, group);
  if (found === undefined)
    return missing(
      kind,
      policy.groups.map((item) => item.name),
    );
  if (resource !== null && !found.resources.some((item) => item.name === resource))
    return missing(
      kind,
      found.resources.map((item) => `${group}/${item.name}`),
    );
  // An unresponsive Pacemaker lists no groups. The next check reports that case.
  if (view.engineBlind !== null || groupViewOf(view, group) !== undefined) return null;
  return {
    message: `Group ${group} is in the policy of pair ${policy.cluster}, but not in its Pacemaker configuration`,
    reason: "The policy has not been applied yet, or the group was removed manually.",
    cure: `Run "revert" on the pair, or apply the fleet file again.`,
  };
}

/** `rebuild` and `evict` are meant for broken nodes, so they do not require Pacemaker to respond. */
function checkPairState({ policy, view, order }: CommandContext): RefusalText | null {
  const { verb } = order;
  if (verb === "rebuild" || verb === "evict") return null;
  if (view.engineBlind !== null)
    return {
      message: `Pacemaker is not responding on this node of pair ${policy.cluster}`,
      reason: view.engineBlind,
      cure: "Run the command on the other node, or start Pacemaker here (systemctl start pacemaker).",
    };
  if (verb === "maintenance" || verb === "revert") return null;
  if (view.isMaintenance)
    return {
      message: `Pair ${policy.cluster} is in maintenance, so Pacemaker will not run commands`,
      reason: "During maintenance, resources are not monitored.",
      cure: `Run "maintenance off" first.`,
    };
  if (view.hasQuorum || verb === "confirmOff") return null;
  return {
    message: `Pair ${policy.cluster} has no quorum on this node`,
    reason: "Without a majority of the votes, Pacemaker stops all groups and starts none.",
    cure: 'Bring the other node or the witness back first. If the other node is powered off and stays off, "confirm-off" forces quorum.',
  };
}

function checkMove({ policy, view, order }: CommandContext): RefusalText | null {
  if (order.verb !== "move" && order.verb !== "moveBack") return null;
  const group = order.object.name;
  const seen = groupViewOf(view, group);
  if (seen !== undefined && isOwnerless(seen)) return ownerlessRefusal(policy.cluster, group);
  if (order.to === null) return missingDestinationRefusal(order, seen?.owner ?? null);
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
      return { ...refusal, message: `Moving ${group} also moves ${other.group}. ${refusal.message}` };
  }
  return null;
}

function checkGroupMove({ policy, view, order: given }: CommandContext, move: GroupMove): RefusalText | null {
  const { group, to } = move;
  const order: PairCommand = { ...given, object: { kind: "group", name: group }, to };
  return (
    checkDestination(to, view.nodes.find(({ name }) => name === to)?.state ?? "unknown") ??
    checkOnline(group, groupViewOf(view, group)?.owner ?? null) ??
    checkPossibleOwner({ policy, view, order }) ??
    checkTakeover(policy, view, move) ??
    (wouldFailBack(policy, order) ? failbackRefusal(order) : null)
  );
}

function ownerlessRefusal(pair: string, group: string): RefusalText {
  return {
    message: `Group ${group} runs on both nodes`,
    reason: "It has no owner, so there is nothing to move.",
    cure: `To stop it on one node, drain that node: bulkhead mscs pause ${pair}:NODE --drain.`,
  };
}

function missingDestinationRefusal(command: PairCommand, owner: string | null): RefusalText {
  const group = command.object.name;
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
    message: `Resource ${barred.name} of group ${order.object.name} is not allowed to run on ${order.to}`,
    reason: `Its possible owners are ${barred.possibleOwners.join(", ")}, and a group moves as a whole.`,
    cure: `Add ${order.to} to possibleOwners of ${barred.name} in the fleet file, or leave the group where it is.`,
  };
}

function failbackRefusal(command: PairCommand): RefusalText {
  const group = command.object.name;
  return {
    message: `Group ${group} fails back immediately, so it would not stay on ${command.to}`,
    reason: "Pacemaker would move it straight back to its preferred owner, interrupting clients twice.",
    cure: `Disable failback.allow for ${group} or set a failback window, apply the change, and try again.`,
  };
}

function checkNodeCommand(context: CommandContext): RefusalText | null {
  const { policy, view, order } = context;
  if (order.object.kind !== "node") return checkResourceCommand(context);
  const node = order.object.name;
  if (order.verb === "confirmOff")
    return view.hasQuorum ? checkConfirmOff(node, view) : checkForcedQuorum(node, context);
  const isMembership = order.verb === "evict" || order.verb === "rebuild";
  if (isMembership && policy.engine === "adopted")
    return {
      message: `Pair ${policy.cluster} was adopted, so ${order.verb} is not available`,
      reason: "Bulkhead does not manage the membership of an adopted pair.",
      cure: "Use the tool that set up the pair.",
    };
  const peer = view.nodes.find((item) => item.name === peerOf(policy, node));
  if (!isMembership || view.engineBlind !== null || peer?.state === "up") return null;
  // An evicted node that comes back has no quorum and runs no groups, so rebuilding it is safe.
  if (order.verb === "rebuild" && !view.hasQuorum) return null;
  return {
    message: `${node} cannot leave the pair while ${peer?.name ?? "the other node"} is not up`,
    reason: "One node must remain to run the groups.",
    cure: `Bring ${peer?.name ?? "the other node"} up first.`,
  };
}

/**
 * Confirming that a node is off is risky, so it is allowed only while Pacemaker is waiting for that node to
 * be fenced.
 */
function checkConfirmOff(node: string, view: ClusterView): RefusalText | null {
  const state = view.nodes.find(({ name }) => name === node)?.state ?? "unknown";
  if (state === "unclean") return null;
  return {
    message: `${node} is ${state}, so there is no need to confirm that it is off`,
    reason: "Confirmation is needed only when a node is lost and could not be fenced.",
    cure:
      state === "down"
        ? "No action is needed. The pair continues automatically."
        : `To shut down ${node} cleanly, pause it with "drain" first.`,
  };
}

/** On a node without quorum, the confirmation also forces quorum. */
function checkForcedQuorum(node: string, { policy, view }: CommandContext): RefusalText | null {
  const state = view.nodes.find(({ name }) => name === node)?.state;
  const survivor = peerOf(policy, node);
  if (state === "up" || state === "paused")
    return {
      message: `${node} is not off: Pacemaker is running there`,
      reason: "Forcing quorum requires you to confirm that the missing node is off.",
      cure: `If ${survivor} is powered off, specify ${survivor} instead.`,
    };
  if (view.isQuorumForced === undefined)
    return {
      message: `The agent on ${survivor} cannot force quorum`,
      reason: "This agent version does not support it.",
      cure: `Update the agent on ${survivor}, or bring ${node} or the witness back.`,
    };
  if (!isOutvoted(view)) return null;
  return {
    message: `${node} is not off: the witness is voting for it`,
    reason: `${node} has quorum and may be running the groups. Both nodes would write to the same disks.`,
    cure: `Repair the network between ${survivor} and ${node}.`,
  };
}

function checkResourceCommand({ view, order }: CommandContext): RefusalText | null {
  if (order.verb !== "fail") return null;
  const seen = resourceViewOf(view, order);
  if (seen?.state === "online" && nodesRunning(seen).length > 0) return null;
  return {
    message: `Resource ${order.object.name} is ${seen?.state ?? "unknown"}`,
    reason: "A failure can only be simulated on a resource that is online.",
    cure: "Bring it online first.",
  };
}

function objectsOf({ policy, order }: CommandContext): ObjectRef[] {
  const { kind, name } = order.object;
  const pair: ObjectRef = { kind: "mscs-cluster", name: policy.cluster };
  return kind === "pair" ? [pair] : [{ kind, name }, pair];
}
