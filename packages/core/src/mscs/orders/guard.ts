/**
 * Which orders a pair refuses before it begins them, and why. One function for agent, controller and console: a button
 * that is grey, a refusal of the API and one of the node have the same words.
 */
import type { ObjectRef, Refusal } from "../../fleet/index.ts";
import type { ClusterView } from "../live/view.ts";
import type { MscsPolicy } from "../types.ts";
import { isOutvoted } from "./forced-quorum.ts";
import { groupPolicyOf, groupViewOf, namesOf, peerOf, resourceViewOf, wouldBounce } from "./objects.ts";
import type { MscsOrder } from "./order.ts";
import { orderOf } from "./table.ts";

type Words = Pick<Refusal, "message" | "reason" | "cure">;
interface Asked {
  policy: MscsPolicy;
  view: ClusterView;
  order: MscsOrder;
}

/** Null = it may begin. `order` as `resolveOrder` made it. */
export function refuseOrder(asked: Asked): Refusal | null {
  const words =
    wrongShape(asked) ?? wrongObject(asked) ?? wrongTime(asked) ?? wrongMove(asked) ?? wrongNode(asked);
  return words === null ? null : { rule: "B-order", severity: "error", objects: objectsOf(asked), ...words };
}

function wrongShape({ order }: Asked): Words | null {
  const { verb, object, mode } = order;
  const { kinds, modes } = orderOf(verb);
  if (!kinds.includes(object.kind))
    return {
      message: `${verb} cannot be given to a ${object.kind}`,
      reason: `It is an order for ${kinds.join(" or ")}.`,
      cure: `Name a ${kinds.join(" or a ")}.`,
    };
  if (modes === undefined || (mode !== null && modes.includes(mode))) return null;
  return {
    message: `${verb} has no mode ${mode ?? "null"}`,
    reason: `Its modes are ${modes.join(", ")}.`,
    cure: `Leave the mode out to have ${modes[0] ?? "the first"}.`,
  };
}

function wrongObject({ policy, view, order }: Asked): Words | null {
  const { kind, name } = order.object;
  const missing = (what: string, known: readonly string[]): Words => ({
    message: `Pair ${policy.cluster} has no ${what} ${name}`,
    reason: `It has ${known.length === 0 ? "none" : known.join(", ")}.`,
    cure: "Name one of these; a resource is named as group/resource.",
  });
  if (kind === "node")
    return peerOf(policy, name) === null
      ? missing(
          "node",
          policy.nodes.map(({ node }) => node),
        )
      : null;
  if (kind === "pair")
    return name === policy.cluster ? null : missing("other name than its own:", [policy.cluster]);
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
  // A blind engine lists nothing; whether it can be asked at all is the next question.
  if (view.engineBlind !== null || groupViewOf(view, group) !== undefined) return null;
  return {
    message: `Group ${group} is in the policy of pair ${policy.cluster}, but not in its engine`,
    reason: "The policy was not applied yet, or somebody removed the group by hand.",
    cure: `Order "revert" for the pair, or apply the fleet file again.`,
  };
}

/** Rebuilding a node is for when its engine is broken, so it does not ask whether that answers. */
function wrongTime({ policy, view, order }: Asked): Words | null {
  const { verb } = order;
  if (verb === "rebuild" || verb === "evict") return null;
  if (view.engineBlind !== null)
    return {
      message: `Pacemaker does not answer on this node of pair ${policy.cluster}`,
      reason: view.engineBlind,
      cure: "Give the order on the other node, or start pacemaker here (systemctl start pacemaker).",
    };
  if (verb === "maintenance" || verb === "revert") return null;
  if (view.isMaintenance)
    return {
      message: `Pair ${policy.cluster} is in maintenance, so Pacemaker carries nothing out`,
      reason: "During maintenance, resources are not monitored.",
      cure: `End it with "maintenance off" first.`,
    };
  if (view.hasQuorum || verb === "confirmOff") return null;
  return {
    message: `Pair ${policy.cluster} has no quorum on this node`,
    reason: "Without a majority of the votes, Pacemaker stops all groups and starts none.",
    cure: 'Bring the other node or the witness back first. If the other node is powered off and stays off, "confirm-off" forces quorum.',
  };
}

function wrongMove({ policy, view, order }: Asked): Words | null {
  if (order.verb !== "move" && order.verb !== "moveBack") return null;
  const group = order.object.name;
  const seen = groupViewOf(view, group);
  if (order.to === null) return noTarget(order, seen?.owner ?? null);
  const target = view.nodes.find((node) => node.name === order.to);
  if (target === undefined)
    return {
      message: `${order.to} is not a node of pair ${policy.cluster}`,
      reason: `Its nodes are ${view.nodes.map((node) => node.name).join(", ")}.`,
      cure: "Name one of these.",
    };
  if (seen?.owner === order.to) return null;
  return (
    targetTrouble(target.name, target.state) ??
    offlineTrouble(group, seen?.owner ?? null) ??
    ownerTrouble({ policy, view, order }) ??
    (wouldBounce(policy, order) ? bounce(order) : null)
  );
}

function noTarget(order: MscsOrder, owner: string | null): Words {
  const group = order.object.name;
  return order.verb === "moveBack"
    ? {
        message: `Group ${group} has no preferred owner`,
        reason: "It can only move back to the first of its preferred owners.",
        cure: `Move it to a node by name, or set preferredOwners of ${group} in the fleet file.`,
      }
    : {
        message: `It is unclear where group ${group} should move`,
        reason: owner === null ? "No node owns it now." : `Its owner ${owner} is not in the policy.`,
        cure: "Name the node, or bring the group online first.",
      };
}

function targetTrouble(node: string, state: string): Words | null {
  if (state === "up") return null;
  return {
    message: `${node} is ${state}`,
    reason: "A group can only move to a node that is up.",
    cure: state === "paused" ? `Resume ${node} first.` : `Bring ${node} back first.`,
  };
}

function offlineTrouble(group: string, owner: string | null): Words | null {
  if (owner !== null) return null;
  return {
    message: `Group ${group} is not online`,
    reason: "An offline group has no owner, so there is nothing to move.",
    cure: `Bring ${group} online; it comes up on its preferred owner.`,
  };
}

function ownerTrouble({ policy, order }: Asked): Words | null {
  const barred = (groupPolicyOf(policy, order.object.name)?.resources ?? []).find(
    ({ possibleOwners }) => possibleOwners.length > 0 && !possibleOwners.includes(order.to ?? ""),
  );
  if (barred === undefined) return null;
  return {
    message: `Resource ${barred.name} of group ${order.object.name} may not run on ${order.to}`,
    reason: `Its possible owners are ${barred.possibleOwners.join(", ")}, and a group moves as a whole.`,
    cure: `Add ${order.to} to possibleOwners of ${barred.name} in the fleet file, or leave the group where it is.`,
  };
}

function bounce(order: MscsOrder): Words {
  const group = order.object.name;
  return {
    message: `Group ${group} fails back at once, so it would not stay on ${order.to}`,
    reason: "Pacemaker would move it straight back to its preferred owner: two interruptions for nothing.",
    cure: `Set failback.allow of ${group} to false or give it a window, apply, and move again.`,
  };
}

function wrongNode(asked: Asked): Words | null {
  const { policy, view, order } = asked;
  if (order.object.kind !== "node") return resourceTrouble(asked);
  const node = order.object.name;
  if (order.verb === "confirmOff") return view.hasQuorum ? notUnknown(node, view) : cannotForce(node, asked);
  const isMembership = order.verb === "evict" || order.verb === "rebuild";
  if (isMembership && policy.engine === "adopted")
    return {
      message: `Pair ${policy.cluster} was adopted, so Bulkhead does not do ${order.verb} there`,
      reason: "The membership of an adopted pair belongs to whoever set it up.",
      cure: "Use the tool that set up the pair.",
    };
  const peer = view.nodes.find((item) => item.name === peerOf(policy, node));
  if (!isMembership || view.engineBlind !== null || peer?.state === "up") return null;
  // A node that came back after it was evicted has no quorum and runs nothing: there is nothing to lose.
  if (order.verb === "rebuild" && !view.hasQuorum) return null;
  return {
    message: `${node} cannot leave the pair while ${peer?.name ?? "the other node"} is not up`,
    reason: "One node must be left to run the groups.",
    cure: `Bring ${peer?.name ?? "the other node"} up first.`,
  };
}

/** Whoever says that a node is off answers for it: only where the engine waits for just that. */
function notUnknown(node: string, view: ClusterView): Words | null {
  const state = view.nodes.find(({ name }) => name === node)?.state ?? "unknown";
  if (state === "unclean") return null;
  return {
    message: `${node} is ${state}, so there is no need to confirm that it is off`,
    reason: "The pair asks for it only when a node is lost and could not be fenced.",
    cure:
      state === "down"
        ? "The pair continues by itself."
        : `To switch ${node} off cleanly, pause it with "drain" first.`,
  };
}

/** Without quorum, the confirmation also forces it. */
function cannotForce(node: string, { policy, view }: Asked): Words | null {
  const state = view.nodes.find(({ name }) => name === node)?.state;
  const survivor = peerOf(policy, node);
  if (state === "up" || state === "paused")
    return {
      message: `${node} is not off: Pacemaker runs there`,
      reason: "To force quorum, you confirm that the missing node is off.",
      cure: `If ${survivor} is powered off, name ${survivor} instead.`,
    };
  if (view.isQuorumForced === undefined)
    return {
      message: `The agent of ${survivor} cannot force quorum`,
      reason: "Its version does not have this feature.",
      cure: `Update the agent on ${survivor}, or bring ${node} or the witness back.`,
    };
  if (!isOutvoted(view)) return null;
  return {
    message: `${node} is not off: the witness votes for it`,
    reason: `${node} has quorum and may be running the groups. Both nodes would write to the same disks.`,
    cure: `Repair the network between ${survivor} and ${node}.`,
  };
}

function resourceTrouble({ view, order }: Asked): Words | null {
  if (order.verb !== "fail") return null;
  const seen = resourceViewOf(view, order);
  if (seen?.state === "online" && seen.owner !== null) return null;
  return {
    message: `Resource ${order.object.name} is ${seen?.state ?? "unknown"}`,
    reason: "Only what is online can fail.",
    cure: "Bring it online first.",
  };
}

function objectsOf({ policy, order }: Asked): ObjectRef[] {
  const { kind, name } = order.object;
  const pair: ObjectRef = { kind: "mscs-cluster", name: policy.cluster };
  return kind === "pair" ? [pair] : [{ kind, name }, pair];
}
