/** The destinations, checks and consequences of commands to groups and resources. */
import {
  defineMessages,
  type Message,
  render,
  serviceId,
  serviceList,
  shellWord,
} from "../../fleet/index.ts";
import { isOwnerless, nodesRunning } from "../live/instances.ts";
import type { MscsGroup, MscsResource } from "../types.ts";
import type { CommandContext, CommandRefusal, ConsequenceContext, RulesByVerb } from "./context.ts";
import { dependentGroups, followingMoves, type GroupMove } from "./group-links.ts";
import { groupPolicyOf, groupViewOf, namesOf, nodeStateOf, peerOf, resourceViewOf } from "./objects.ts";
import { checkTakeover } from "./takeover-guard.ts";

const say = defineMessages({
  ownerless: (pair: string, service: string) => ({
    message: `Group ${service} runs on both nodes`,
    reason: "It has no owner, so there is nothing to move.",
    fix: `To stop it on one node, drain that node: bulkhead mscs pause ${shellWord(pair)}:NODE --drain.`,
  }),
  "no-preferred-owner": (service: string) => ({
    message: `Group ${service} has no preferred owner`,
    reason: "A group can only move back to its first preferred owner.",
    fix: `Move it to a specific node, or set preferredOwners for ${service} in the fleet file.`,
  }),
  "no-destination": (service: string, owner: string | null) => ({
    message: `Cannot determine where to move group ${service}`,
    reason: owner === null ? "It has no current owner." : `Its owner ${owner} is not in the policy.`,
    fix: "Specify the node, or bring the group online first.",
  }),
  "unknown-destination": (pair: string, node: string, nodes: readonly string[]) => ({
    message: `${node} is not a node of pair ${pair}`,
    reason: `Its nodes are ${nodes.join(", ")}.`,
    fix: "Specify one of these.",
  }),
  "destination-not-up": (node: string, state: string) => ({
    message: `${node} is ${state}`,
    reason: "A group can only move to a node that is up.",
    fix: state === "paused" ? `Resume ${node} first.` : `Bring ${node} back first.`,
  }),
  "group-offline": (service: string) => ({
    message: `Group ${service} is not online`,
    reason: "An offline group has no owner, so there is nothing to move.",
    fix: `Bring ${service} online. It starts on its preferred owner.`,
  }),
  "not-possible-owner": (service: string, { name, possibleOwners }: MscsResource, node: string) => ({
    message: `Resource ${name} of ${service} is not allowed to run on ${node}`,
    reason: `Its possible owners are ${possibleOwners.join(", ")}, and a group moves as a whole.`,
    fix: `Add ${node} to possibleOwners of ${name} in the fleet file, or leave the group where it is.`,
  }),
  "would-fail-back": (service: string, node: string) => ({
    message: `Group ${service} fails back immediately, so it would not stay on ${node}`,
    reason: "Pacemaker would move it straight back to its preferred owner, interrupting clients twice.",
    fix: `Disable failback.allow for ${service} or set a failback window, apply the change, and try again.`,
  }),
  "tied-group-refused": (service: string, tied: string, refusal: CommandRefusal) => {
    const text = render(refusal);
    return { ...text, message: `Moving ${service} also moves ${tied}. ${text.message}` };
  },
  "resource-not-online": (resource: string, state: string) => ({
    message: `Resource ${resource} is ${state}`,
    reason: "A failure can only be simulated on a resource that is online.",
    fix: "Bring it online first.",
  }),
  "goes-offline": ({ policy: { cluster }, order }: ConsequenceContext, dependents: readonly string[]) => {
    const { kind, name } = order.object;
    const also =
      dependents.length === 0
        ? ""
        : ` This ${kind === "group" ? "also stops" : "can also stop"} the groups that need ${serviceId(cluster, namesOf(order).group)}: ${serviceList(cluster, dependents)}.`;
    return kind === "group"
      ? `All resources of ${serviceId(cluster, name)} stop, and its clients are disconnected until it is brought online.${also}`
      : `${name} stops with everything that depends on it, until it is brought online.${also}`;
  },
});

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

function checkMove(context: CommandContext): CommandRefusal | null {
  const { policy, view, order } = context;
  const [group, to] = [order.object.name, order.to];
  const service = serviceId(policy.cluster, group);
  const seen = groupViewOf(view, group);
  if (seen !== undefined && isOwnerless(seen)) return say("ownerless", policy.cluster, service);
  if (to === null && order.verb === "moveBack") return say("no-preferred-owner", service);
  if (to === null) return say("no-destination", service, seen?.owner ?? null);
  const nodes = view.nodes.map(({ name }) => name);
  if (!nodes.includes(to)) return say("unknown-destination", policy.cluster, to, nodes);
  if (seen?.owner === to) return null;
  const own = checkGroupMove(context, { group, to });
  if (own) return own;
  for (const tied of followingMoves(policy, view, { group, to })) {
    const refusal = checkGroupMove(context, tied);
    if (refusal) return say("tied-group-refused", service, serviceId(policy.cluster, tied.group), refusal);
  }
  return null;
}

function checkGroupMove({ policy, view }: CommandContext, { group, to }: GroupMove): CommandRefusal | null {
  const service = serviceId(policy.cluster, group);
  const state = nodeStateOf(view, to);
  if (state !== "up") return say("destination-not-up", to, state);
  if (!groupViewOf(view, group)?.owner) return say("group-offline", service);
  const settings = groupPolicyOf(policy, group);
  const barred = settings?.resources.find(
    ({ possibleOwners }) => possibleOwners.length > 0 && !possibleOwners.includes(to),
  );
  if (barred) return say("not-possible-owner", service, barred, to);
  const failback = settings && wouldFailBack(settings, to) ? say("would-fail-back", service, to) : null;
  return checkTakeover(policy, view, { group, to }) ?? failback;
}

/** True if immediate failback would move the group straight back from `to`, causing two needless outages. */
function wouldFailBack({ failback, preferredOwners: [preferred] }: MscsGroup, to: string): boolean {
  return failback.allow && failback.windowHours === null && preferred !== undefined && preferred !== to;
}

function checkIsOnline({ view, order }: CommandContext): CommandRefusal | null {
  const seen = resourceViewOf(view, order);
  if (seen?.state === "online" && nodesRunning(seen).length > 0) return null;
  return say("resource-not-online", order.object.name, seen?.state ?? "unknown");
}

function offlineConsequence(context: ConsequenceContext): Message {
  return say("goes-offline", context, dependentGroups(context.policy, namesOf(context.order).group));
}
