/** `promote` and `recopy`: the decisions about replicated PostgreSQL that only an admin can make. */
import { fixBy, fixWith } from "../../fixes/fix.ts";
import { defineMessages } from "../../fleet/index.ts";
import { instanceOn } from "../live/instances.ts";
import type { ClusterView, InstanceView } from "../live/view.ts";
import type { PairCommand } from "./command.ts";
import type { CommandContext, CommandRefusal, ConsequenceContext, RulesByVerb } from "./context.ts";
import { groupPolicyOf, namesOf, nodeStateOf, nodeViewOf, resourceViewOf } from "./objects.ts";
import type { CommandProgress } from "./progress.ts";

const say = defineMessages({
  "not-replicated": ({ verb, object }: PairCommand) => ({
    message: `${verb} does not apply to ${object.name}`,
    reason: "This command applies only to a resource of type replicatedPostgresql.",
    fix: "Specify such a resource.",
  }),
  "resource-offline": (cluster: string, command: PairCommand) => ({
    message: `${command.object.name} is offline`,
    reason: "Neither node runs it.",
    ...fixWith`${{ kind: "group", verb: "online", cluster, group: namesOf(command).group }} first.`,
  }),
  "has-primary": (cluster: string, command: PairCommand, primary: string) => ({
    message: `${command.object.name} already has a primary, on ${primary}`,
    reason: "A forced promotion is only for a database that has none.",
    ...fixWith`To switch over without losing data, ${{ kind: "group", verb: "move", cluster, group: namesOf(command).group }}.`,
  }),
  "not-fenced": (cluster: string, node: string) => ({
    message: `${node} has not been fenced`,
    reason: "It may still be the primary.",
    ...fixWith`If it is powered off, ${{ kind: "node", verb: "confirmOff", cluster, node }}.`,
  }),
  "no-candidate": (resource: string) => ({
    message: `Cannot determine which node to promote for ${resource}`,
    reason: "Either both nodes or neither could be promoted by force.",
    fix: "Specify the node with --to.",
  }),
  "needs-no-force": (cluster: string, resource: string, { node }: InstanceView) => ({
    message: `${node} has every commit of ${resource}`,
    reason: "It is promoted automatically as soon as the rest of the group can run there.",
    ...fixBy("See what prevents that", { kind: "show", what: "pair", name: cluster }),
  }),
  "no-copy": (cluster: string, resource: string, { node, needs }: InstanceView) => ({
    message: `${node} has no copy of ${resource} that could be promoted`,
    reason: needs ?? "The resource is not running there, or has only just started.",
    ...fixBy("See its state", { kind: "show", what: "pair", name: cluster }),
  }),
  "no-primary": (cluster: string, resource: string) => ({
    message: `${resource} has no primary to copy`,
    reason: "A replica is copied from the running primary.",
    ...fixBy("See what it needs", { kind: "show", what: "pair", name: cluster }),
  }),
  "is-primary": (resource: string, node: string) => ({
    message: `${node} is the primary of ${resource}`,
    reason: "Only the replica can be copied again.",
    fix: "Omit the node.",
  }),
  "replica-not-up": ({ to }: PairCommand, state: string) => ({
    message: `${to} is ${state}`,
    reason: "The copy is made by that node.",
    fix: `${state === "paused" ? "Resume it" : "Bring it back"} first.`,
  }),
  "loses-commits": ({ view, order }: ConsequenceContext) =>
    `${promotionLoss(view, order)} ${order.to ?? "The replica"} becomes the primary. The other node's data is kept in another directory when it rejoins.`,
  "replaces-data": ({ order }: ConsequenceContext) =>
    `The data on ${order.to ?? "the replica"} is kept in another directory, and replaced by a copy of the primary. Until then, the pair is not protected.`,
  promoting: ({ to }: PairCommand) => `${to} is being promoted`,
  promoted: ({ to, object }: PairCommand) => `${to} is the primary of ${object.name}`,
  "other-promoted": (resource: string, node: string | null) =>
    `${node} became the primary of ${resource} first`,
  copying: ({ to }: PairCommand) => `${to} is being copied from the primary`,
  copied: ({ to }: PairCommand, note: string) => `${to} is a replica again. ${note.replace(/\.$/, "")}`,
  "copy-failed": (needs: string) => needs.replace(/\.$/, ""),
});

export const replicaRules: RulesByVerb = {
  promote: {
    node: (context) => onlyNode(context, ({ loss }) => loss !== undefined),
    checks: [checkReplicated, checkPromotion],
    consequence: (context) => say("loses-commits", context),
  },
  recopy: {
    node: (context) => onlyNode(context, ({ role }) => role !== "primary"),
    checks: [checkReplicated, checkRecopy],
    consequence: (context) => say("replaces-data", context),
  },
};

function targetOf(view: ClusterView, command: PairCommand): InstanceView | undefined {
  const resource = resourceViewOf(view, command);
  return resource && instanceOn(resource, command.to);
}

function primaryOf(view: ClusterView, command: PairCommand): string | null {
  return resourceViewOf(view, command)?.instances?.find(({ role }) => role === "primary")?.node ?? null;
}

function onlyNode({ view, order }: CommandContext, fits: (instance: InstanceView) => boolean): string | null {
  const [first, second] = (resourceViewOf(view, order)?.instances ?? []).filter(fits);
  return order.to ?? (first === undefined || second !== undefined ? null : first.node);
}

function checkReplicated({ policy, view, order }: CommandContext): CommandRefusal | null {
  const { group, resource } = namesOf(order);
  const type = groupPolicyOf(policy, group)?.resources.find((item) => item.name === resource)?.type;
  if (type !== "replicatedPostgresql") return say("not-replicated", order);
  const seen = resourceViewOf(view, order);
  return seen === undefined || seen.isOrderedOffline ? say("resource-offline", policy.cluster, order) : null;
}

function checkPromotion({ view, order }: CommandContext): CommandRefusal | null {
  const primary = primaryOf(view, order);
  if (primary !== null) return say("has-primary", view.cluster, order, primary);
  const lost = view.nodes.find(({ state }) => state === "unclean");
  if (lost !== undefined) return say("not-fenced", view.cluster, lost.name);
  const target = targetOf(view, order);
  if (target === undefined) return say("no-candidate", order.object.name);
  if (target.loss !== undefined) return null;
  return say(target.canBePromoted ? "needs-no-force" : "no-copy", view.cluster, order.object.name, target);
}

function checkRecopy({ view, order }: CommandContext): CommandRefusal | null {
  const primary = primaryOf(view, order);
  if (primary === null) return say("no-primary", view.cluster, order.object.name);
  if (order.to === primary) return say("is-primary", order.object.name, primary);
  const state = nodeStateOf(view, order.to);
  if (state === "up" || nodeViewOf(view, order.to)?.pause === "keep") return null;
  return say("replica-not-up", order, state);
}

/** The consequence that the admin must confirm, as the node to be promoted has reported it. `command` must be resolved. */
export function promotionLoss(view: ClusterView | null, command: PairCommand): string {
  return (view && targetOf(view, command)?.loss) ?? "Commits that only the other node has are lost.";
}

export function promotionProgress(view: ClusterView, command: PairCommand): CommandProgress {
  const seen = resourceViewOf(view, command);
  if (seen?.state !== "online") return { state: "waiting", message: say("promoting", command) };
  if (seen.owner === command.to) return { state: "done", message: say("promoted", command) };
  return { state: "failed", message: say("other-promoted", command.object.name, seen.owner) };
}

/** A finished copy changes the note that says where the previous data is. */
export function recopyProgress(
  before: ClusterView,
  view: ClusterView,
  command: PairCommand,
): CommandProgress {
  const [old, now] = [targetOf(before, command), targetOf(view, command)];
  const isCurrent = now?.replication === "synchronous" || now?.replication === "asynchronous";
  if (isCurrent && now.note !== undefined && now.note !== old?.note)
    return { state: "done", message: say("copied", command, now.note) };
  // A replica that keeps streaming has refused the copy.
  const isFinal = isCurrent && now.needs !== old?.needs;
  if (now?.needs !== undefined)
    return { state: "failed", message: say("copy-failed", now.needs), ...(isFinal && { isFinal }) };
  return { state: "waiting", message: say("copying", command) };
}
