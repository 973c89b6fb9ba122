/**
 * Validates a command to a pair before it starts. The agent, controller and console share this code, so a
 * disabled button, an API error and a node's refusal all give the same reason.
 */
import { createRefusal, defineMessages, type ObjectRef, type Refusal, render } from "../../fleet/index.ts";
import type { ClusterView } from "../live/view.ts";
import type { MscsPolicy } from "../types.ts";
import type { PairCommand } from "./command.ts";
import type { CommandContext, CommandRefusal, ConsequenceContext, RulesByVerb } from "./context.ts";
import { groupRules } from "./group-commands.ts";
import { nodeRules } from "./node-commands.ts";
import { groupPolicyOf, groupViewOf, namesOf } from "./objects.ts";
import { replicaRules } from "./replica-commands.ts";
import { pairCommandSpec } from "./table.ts";

const say = defineMessages({
  "wrong-kind": ({ verb, object }: PairCommand, kinds: readonly string[]) => ({
    message: `${verb} does not apply to a ${object.kind}`,
    reason: `This command applies only to a ${kinds.join(" or a ")}.`,
    fix: `Specify a ${kinds.join(" or a ")}.`,
  }),
  "unknown-mode": ({ verb, mode }: PairCommand, modes: readonly string[]) => ({
    message: `${verb} has no mode ${mode ?? "null"}`,
    reason: `Valid modes: ${modes.join(", ")}.`,
    fix: `Omit the mode to use ${modes[0] ?? "the default"}.`,
  }),
  "unknown-object": (pair: string, { kind, name }: PairCommand["object"], known: readonly string[]) => ({
    message: `Pair ${pair} has no ${kind} ${name}`,
    reason: `It has ${known.length === 0 ? "none" : known.join(", ")}.`,
    fix: "Specify one of these. Write a resource as group/resource.",
  }),
  "other-pair": (pair: string, given: string) => ({
    message: `This node is not in a pair named ${given}`,
    reason: `It belongs to ${pair}.`,
    fix: `Specify ${pair} as the pair.`,
  }),
  "group-not-applied": (pair: string, group: string) => ({
    message: `Group ${group} is in the policy of pair ${pair}, but not in its Pacemaker configuration`,
    reason: "The policy has not been applied yet, or the group was removed manually.",
    fix: `Run "revert" on the pair, or apply the fleet file again.`,
  }),
  "pacemaker-down": (pair: string, error: string) => ({
    message: `Pacemaker is not responding on this node of pair ${pair}`,
    reason: error,
    fix: "Run the command on the other node, or start Pacemaker here (systemctl start pacemaker).",
  }),
  "in-maintenance": (pair: string) => ({
    message: `Pair ${pair} is in maintenance, so Pacemaker will not run commands`,
    reason: "During maintenance, resources are not monitored.",
    fix: `Run "maintenance off" first.`,
  }),
  "no-quorum": (pair: string) => ({
    message: `Pair ${pair} has no quorum on this node`,
    reason: "Without a majority of the votes, Pacemaker stops all groups and starts none.",
    fix: 'Bring the other node or the witness back first. If the other node is powered off and stays off, "confirm-off" forces quorum.',
  }),
});

const rulesByKind: readonly RulesByVerb[] = [groupRules, nodeRules, replicaRules];
const rulesOf = ({ verb }: PairCommand) => rulesByKind.find((rules) => rules[verb])?.[verb] ?? {};

/** Fills in a command's default mode and node. Invalid values are left for `refusePairCommand` to reject. */
export function resolvePairCommand(policy: MscsPolicy, view: ClusterView, order: PairCommand): PairCommand {
  const { modes } = pairCommandSpec(order.verb);
  const { node } = rulesOf(order);
  return {
    ...order,
    mode: order.mode ?? modes?.[0] ?? null,
    to: node ? node({ policy, view, order }) : order.to,
  };
}

/** Returns null if the command may start. `order` must come from `resolvePairCommand`. */
export function refusePairCommand(context: CommandContext): Refusal | null {
  const { policy, order } = context;
  for (const check of [checkArguments, checkTarget, checkPairState, ...(rulesOf(order).checks ?? [])]) {
    const refusal = check(context);
    if (refusal) return createRefusal("B-order", commandObjects(policy.cluster, order), render(refusal));
  }
  return null;
}

/** The consequence that the admin must confirm, or null if there is none now. */
export function pairCommandConsequence(context: ConsequenceContext): string | null {
  const consequence = rulesOf(context.order).consequence?.(context);
  return consequence ? render(consequence) : null;
}

function checkArguments({ order }: CommandContext): CommandRefusal | null {
  const { kinds, modes } = pairCommandSpec(order.verb);
  if (!kinds.includes(order.object.kind)) return say("wrong-kind", order, kinds);
  return modes && !modes.some((mode) => mode === order.mode) ? say("unknown-mode", order, modes) : null;
}

function checkTarget({ policy, view, order }: CommandContext): CommandRefusal | null {
  const { cluster } = policy;
  const { kind, name } = order.object;
  const unknown = (known: readonly string[]) => say("unknown-object", cluster, order.object, known);
  const nodes = policy.nodes.map(({ node }) => node);
  if (kind === "node") return nodes.includes(name) ? null : unknown(nodes);
  if (kind === "pair") return name === cluster ? null : say("other-pair", cluster, name);
  const { group, resource } = namesOf(order);
  const found = groupPolicyOf(policy, group);
  if (found === undefined) return unknown(policy.groups.map((item) => item.name));
  if (resource !== null && !found.resources.some((item) => item.name === resource))
    return unknown(found.resources.map((item) => `${group}/${item.name}`));
  // An unresponsive Pacemaker lists no groups. The next check reports that case.
  if (view.engineBlind !== null || groupViewOf(view, group) !== undefined) return null;
  return say("group-not-applied", cluster, group);
}

function checkPairState({ policy, view, order }: CommandContext): CommandRefusal | null {
  const { worksWithout } = pairCommandSpec(order.verb);
  if (worksWithout === "pacemaker") return null;
  if (view.engineBlind !== null) return say("pacemaker-down", policy.cluster, view.engineBlind);
  if (worksWithout === "monitoring") return null;
  if (view.isMaintenance) return say("in-maintenance", policy.cluster);
  return view.hasQuorum || worksWithout === "quorum" ? null : say("no-quorum", policy.cluster);
}

export function commandObjects(cluster: string, { object }: PairCommand): ObjectRef[] {
  const pair: ObjectRef = { kind: "mscs-cluster", name: cluster };
  return object.kind === "pair" ? [pair] : [{ kind: object.kind, name: object.name }, pair];
}
