/** The checks and consequences of commands to a pair's nodes. */
import { defineMessages, type Message, serviceList } from "../../fleet/index.ts";
import { servingNodes } from "../live/instances.ts";
import type { CommandContext, CommandRefusal, ConsequenceContext, RulesByVerb } from "./context.ts";
import { forcedQuorumText, forcesQuorum, isOutvoted } from "./forced-quorum.ts";
import { groupsStoppedByDrain } from "./group-links.ts";
import { nodeStateOf, nodeViewOf, peerOf } from "./objects.ts";
import { checkLastCopy, checkStrictDrain } from "./takeover-guard.ts";

const say = defineMessages({
  "pair-adopted": (pair: string, verb: string) => ({
    message: `Pair ${pair} was adopted, so ${verb} is not available`,
    reason: "Bulkhead does not manage the membership of an adopted pair.",
    fix: "Use the tool that set up the pair.",
  }),
  "last-node": (node: string, peer: string | undefined) => ({
    message: `${node} cannot leave the pair while ${peer ?? "the other node"} is not up`,
    reason: "One node must remain to run the groups.",
    fix: `Bring ${peer ?? "the other node"} up first.`,
  }),
  "not-lost": (node: string, state: string) => ({
    message: `${node} is ${state}, so there is no need to confirm that it is off`,
    reason: "Confirmation is needed only when a node is lost and could not be fenced.",
    fix:
      state === "down"
        ? "No action is needed. The pair continues automatically."
        : `To shut down ${node} cleanly, pause it with "drain" first.`,
  }),
  "still-running": (node: string, survivor: string | null) => ({
    message: `${node} is not off: Pacemaker is running there`,
    reason: "Forcing quorum requires you to confirm that the missing node is off.",
    fix: `If ${survivor} is powered off, specify ${survivor} instead.`,
  }),
  outvoted: (node: string, survivor: string | null) => ({
    message: `${node} is not off: the witness is voting for it`,
    reason: `${node} has quorum and may be running the groups. Both nodes would write to the same disks.`,
    fix: `Repair the network between ${survivor} and ${node}.`,
  }),
  "leaves-pair": (context: ConsequenceContext) =>
    `${context.order.object.name} leaves the pair. ${peerName(context)} then runs alone, and no node can take over if it fails.`,
  "rejoins-pair": (context: ConsequenceContext) =>
    `Pacemaker and Corosync on ${context.order.object.name} are stopped and set up again. Until it has rejoined, ${peerName(context)} runs alone.`,
  "takeover-unfenced": (context: ConsequenceContext) => {
    const { view, order } = context;
    const [node, peer] = [order.object.name, peerName(context)];
    const forced = view && forcesQuorum(view, order) ? `${forcedQuorumText(peer, node)} ` : "";
    return `${forced}${peer} then starts the groups that ${node} ran. If ${node} is still running, both nodes write to the same disks and destroy the data. Check that the machine is powered off.`;
  },
  "nowhere-to-go": (context: ConsequenceContext, pair: string, groups: readonly string[]) =>
    `${peerName(context)} is not up, so ${serviceList(pair, groups)} would have nowhere to go and would stop.`,
  "needs-two-nodes": (pair: string, groups: readonly string[]) =>
    `${serviceList(pair, groups)} would stop, because apartFrom leaves no node to run on.`,
});

function peerName({ policy, order }: ConsequenceContext): string {
  return peerOf(policy, order.object.name) ?? "the other node";
}

export const nodeRules: RulesByVerb = {
  pause: { checks: [checkStrictDrain, checkLastCopy], consequence: pauseConsequence },
  evict: { checks: [checkMembership, checkLastCopy], consequence: (context) => say("leaves-pair", context) },
  rebuild: {
    checks: [checkMembership, checkLastCopy],
    consequence: (context) => say("rejoins-pair", context),
  },
  confirmOff: { checks: [checkConfirmOff], consequence: (context) => say("takeover-unfenced", context) },
};

function checkMembership({ policy, view, order }: CommandContext): CommandRefusal | null {
  if (policy.engine === "adopted") return say("pair-adopted", policy.cluster, order.verb);
  const peer = nodeViewOf(view, peerOf(policy, order.object.name));
  if (view.engineBlind !== null || peer?.state === "up") return null;
  // An evicted node that comes back has no quorum and runs no groups, so rebuilding it is safe.
  if (order.verb === "rebuild" && !view.hasQuorum) return null;
  return say("last-node", order.object.name, peer?.name);
}

/**
 * Confirming that a node is off is risky, so it is allowed only while Pacemaker is waiting for that node to
 * be fenced.
 */
function checkConfirmOff({ policy, view, order }: CommandContext): CommandRefusal | null {
  const node = order.object.name;
  const state = nodeStateOf(view, node);
  if (view.hasQuorum) return state === "unclean" ? null : say("not-lost", node, state);
  // On a node without quorum, the confirmation also forces quorum.
  const survivor = peerOf(policy, node);
  if (state === "up" || state === "paused") return say("still-running", node, survivor);
  return isOutvoted(view) ? say("outvoted", node, survivor) : null;
}

/** A drain moves groups to the other node. If that node is not up, they stop. */
function pauseConsequence(context: ConsequenceContext): Message | null {
  const { policy, view, order } = context;
  if (order.mode !== "drain" || !view) return null;
  const node = order.object.name;
  const own = view.groups.filter((group) => servingNodes(group).join() === node).map(({ name }) => name);
  if (own.length > 0 && nodeStateOf(view, peerOf(policy, node)) !== "up")
    return say("nowhere-to-go", context, view.cluster, own);
  const apart = groupsStoppedByDrain(policy, view);
  return apart.length > 0 ? say("needs-two-nodes", policy.cluster, apart) : null;
}
