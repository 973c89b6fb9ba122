/** `promote` and `recopy`: the decisions about replicated PostgreSQL that only an admin can make. */
import { cureBy, cureWith } from "../../fixes/fix.ts";
import type { RefusalText } from "../../fleet/index.ts";
import { instanceOn } from "../live/instances.ts";
import type { ClusterView, InstanceView } from "../live/view.ts";
import type { PairCommand } from "./command.ts";
import type { CommandContext, ConsequenceContext, RulesByVerb } from "./context.ts";
import { groupPolicyOf, namesOf, resourceViewOf } from "./objects.ts";
import type { CommandProgress } from "./progress.ts";

export const replicaRules: RulesByVerb = {
  promote: {
    node: nodeToPromote,
    checks: [checkReplicated, checkPromotion],
    consequence: promotionConsequence,
  },
  recopy: { node: replicaNode, checks: [checkReplicated, checkRecopy], consequence: recopyConsequence },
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

function nodeToPromote(context: CommandContext): string | null {
  return onlyNode(context, ({ loss }) => loss !== undefined);
}

function replicaNode(context: CommandContext): string | null {
  return onlyNode(context, ({ role }) => role !== "primary");
}

function checkReplicated({ policy, view, order: command }: CommandContext): RefusalText | null {
  const { name } = command.object;
  const { group, resource } = namesOf(command);
  const type = groupPolicyOf(policy, group)?.resources.find((item) => item.name === resource)?.type;
  if (type !== "replicatedPostgresql")
    return {
      message: `${command.verb} does not apply to ${name}`,
      reason: "This command applies only to a resource of type replicatedPostgresql.",
      cure: "Specify such a resource.",
    };
  const seen = resourceViewOf(view, command);
  if (seen === undefined || seen.isOrderedOffline)
    return {
      message: `${name} is offline`,
      reason: "Neither node runs it.",
      ...cureWith`${{ kind: "group", verb: "online", cluster: policy.cluster, group }} first.`,
    };
  return null;
}

function checkPromotion({ view, order: command }: CommandContext): RefusalText | null {
  const primary = primaryOf(view, command);
  const { name } = command.object;
  if (primary !== null)
    return {
      message: `${name} already has a primary, on ${primary}`,
      reason: "A forced promotion is only for a database that has none.",
      ...cureWith`To switch over without losing data, ${{ kind: "group", verb: "move", cluster: view.cluster, group: namesOf(command).group }}.`,
    };
  const lost = view.nodes.find(({ state }) => state === "unclean");
  if (lost !== undefined)
    return {
      message: `${lost.name} has not been fenced`,
      reason: "It may still be the primary.",
      ...cureWith`If it is powered off, ${{ kind: "node", verb: "confirmOff", cluster: view.cluster, node: lost.name }}.`,
    };
  const target = targetOf(view, command);
  if (target === undefined)
    return {
      message: `Cannot determine which node to promote for ${name}`,
      reason: "Either both nodes or neither could be promoted by force.",
      cure: "Specify the node with --to.",
    };
  if (target.loss !== undefined) return null;
  return target.canBePromoted
    ? {
        message: `${target.node} has every commit of ${name}`,
        reason: "It is promoted automatically as soon as the rest of the group can run there.",
        ...cureBy("See what prevents that", { kind: "show", what: "pair", name: view.cluster }),
      }
    : {
        message: `${target.node} has no copy of ${name} that could be promoted`,
        reason: target.needs ?? "The resource is not running there, or has only just started.",
        ...cureBy("See its state", { kind: "show", what: "pair", name: view.cluster }),
      };
}

function checkRecopy({ view, order: command }: CommandContext): RefusalText | null {
  const primary = primaryOf(view, command);
  const { name } = command.object;
  if (primary === null)
    return {
      message: `${name} has no primary to copy`,
      reason: "A replica is copied from the running primary.",
      ...cureBy("See what it needs", { kind: "show", what: "pair", name: view.cluster }),
    };
  if (command.to === primary)
    return {
      message: `${primary} is the primary of ${name}`,
      reason: "Only the replica can be copied again.",
      cure: "Omit the node.",
    };
  const state = view.nodes.find((node) => node.name === command.to);
  if (state?.state === "up" || state?.pause === "keep") return null;
  return {
    message: `${command.to} is ${state?.state ?? "unknown"}`,
    reason: "The copy is made by that node.",
    cure: `${state?.state === "paused" ? "Resume it" : "Bring it back"} first.`,
  };
}

/** The consequence that the admin must confirm, as the node to be promoted has reported it. `command` must be resolved. */
export function promotionLoss(view: ClusterView | null, command: PairCommand): string {
  return (view && targetOf(view, command)?.loss) ?? "Commits that only the other node has are lost.";
}

export function promotionConsequence({ view, order }: ConsequenceContext): string {
  return `${promotionLoss(view, order)} ${order.to ?? "The replica"} becomes the primary. The other node's data is kept in another directory when it rejoins.`;
}

function recopyConsequence({ order }: ConsequenceContext): string {
  return `The data on ${order.to ?? "the replica"} is kept in another directory, and replaced by a copy of the primary. Until then, the pair is not protected.`;
}

export function promotionProgress(view: ClusterView, command: PairCommand): CommandProgress {
  const { name } = command.object;
  const seen = resourceViewOf(view, command);
  if (seen?.state !== "online") return { state: "waiting", message: `${command.to} is being promoted` };
  return seen.owner === command.to
    ? { state: "done", message: `${command.to} is the primary of ${name}` }
    : { state: "failed", message: `${seen.owner} became the primary of ${name} first` };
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
    return { state: "done", message: `${command.to} is a replica again. ${now.note.replace(/\.$/, "")}` };
  // A replica that keeps streaming has refused the copy.
  const isFinal = isCurrent && now.needs !== old?.needs;
  if (now?.needs !== undefined)
    return { state: "failed", message: now.needs.replace(/\.$/, ""), ...(isFinal && { isFinal }) };
  return { state: "waiting", message: `${command.to} is being copied from the primary` };
}
