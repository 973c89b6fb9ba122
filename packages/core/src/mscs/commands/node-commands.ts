/** The checks and consequences of commands to a pair's nodes. */
import { type RefusalText, serviceList } from "../../fleet/index.ts";
import { servingNodes } from "../live/instances.ts";
import type { ClusterView } from "../live/view.ts";
import type { MscsPolicy } from "../types.ts";
import type { PairCommand } from "./command.ts";
import type { CommandContext, ConsequenceContext, RulesByVerb } from "./context.ts";
import { forcedQuorumText, forcesQuorum, isOutvoted } from "./forced-quorum.ts";
import { groupsNeedingTwoNodes } from "./group-links.ts";
import { peerOf } from "./objects.ts";
import { checkLastCopy, checkStrictDrain } from "./takeover-guard.ts";

export const nodeRules: RulesByVerb = {
  pause: { checks: [checkStrictDrain, checkLastCopy], consequence: pauseConsequence },
  evict: { checks: [checkMembership, checkLastCopy], consequence: evictConsequence },
  rebuild: { checks: [checkMembership, checkLastCopy], consequence: rebuildConsequence },
  confirmOff: { checks: [checkConfirmOff], consequence: confirmOffConsequence },
};

function checkMembership({ policy, view, order }: CommandContext): RefusalText | null {
  const node = order.object.name;
  if (policy.engine === "adopted")
    return {
      message: `Pair ${policy.cluster} was adopted, so ${order.verb} is not available`,
      reason: "Bulkhead does not manage the membership of an adopted pair.",
      cure: "Use the tool that set up the pair.",
    };
  const peer = view.nodes.find((item) => item.name === peerOf(policy, node));
  if (view.engineBlind !== null || peer?.state === "up") return null;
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
function checkConfirmOff(context: CommandContext): RefusalText | null {
  const { view, order } = context;
  const node = order.object.name;
  if (!view.hasQuorum) return checkForcedQuorum(node, context);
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

function peerName({ policy, order }: ConsequenceContext): string {
  return peerOf(policy, order.object.name) ?? "the other node";
}

function evictConsequence(context: ConsequenceContext): string {
  return `${context.order.object.name} leaves the pair. ${peerName(context)} then runs alone, with no standby if it fails.`;
}

function rebuildConsequence(context: ConsequenceContext): string {
  return `Pacemaker and Corosync on ${context.order.object.name} are stopped and set up again. Until it has rejoined, ${peerName(context)} runs alone.`;
}

function confirmOffConsequence(context: ConsequenceContext): string {
  const { view, order } = context;
  const [node, peer] = [order.object.name, peerName(context)];
  const forced = view && forcesQuorum(view, order) ? `${forcedQuorumText(peer, node)} ` : "";
  return `${forced}${peer} then starts the groups that ${node} ran. If ${node} is still running, both nodes write to the same disks and destroy the data. Check that the machine is powered off.`;
}

function pauseConsequence(context: ConsequenceContext): string | null {
  const { policy, view, order } = context;
  return drainWarning(view, order, peerName(context)) ?? apartWarning(policy, view, order);
}

/** A drain moves groups to the other node. If that node is not up, they stop. */
function drainWarning(view: ClusterView | null, order: PairCommand, peer: string): string | null {
  if (order.mode !== "drain" || !view) return null;
  const isUp = view.nodes.some(({ name, state }) => name === peer && state === "up");
  const groups = view.groups
    .filter((group) => servingNodes(group).join() === order.object.name)
    .map(({ name }) => name);
  if (isUp || groups.length === 0) return null;
  return `${peer} is not up, so ${serviceList(view.cluster, groups)} would have nowhere to go and would stop.`;
}

function apartWarning(policy: MscsPolicy, view: ClusterView | null, { mode }: PairCommand): string | null {
  const groups = mode === "drain" ? groupsNeedingTwoNodes(policy, view) : [];
  return groups.length === 0
    ? null
    : `${serviceList(policy.cluster, groups)} would stop, because apartFrom leaves no node to run on.`;
}
