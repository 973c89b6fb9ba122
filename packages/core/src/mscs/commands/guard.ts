/**
 * Validates a command to a pair before it starts. The agent, controller and console share this code, so a
 * disabled button, an API error and a node's refusal all give the same reason.
 */
import type { ObjectRef, Refusal, RefusalText } from "../../fleet/index.ts";
import { createRefusal } from "../../fleet/refusals/create.ts";
import type { ClusterView } from "../live/view.ts";
import type { MscsPolicy } from "../types.ts";
import type { PairCommand } from "./command.ts";
import type { CommandContext } from "./context.ts";
import { groupPolicyOf, groupViewOf, namesOf, peerOf } from "./objects.ts";
import { pairCommandRules } from "./rules.ts";
import { pairCommandSpec } from "./table.ts";

/** Fills in a command's default mode and node. Invalid values are left for `refusePairCommand` to reject. */
export function resolvePairCommand(policy: MscsPolicy, view: ClusterView, order: PairCommand): PairCommand {
  const { modes } = pairCommandSpec(order.verb);
  const { node } = pairCommandRules(order.verb);
  return {
    ...order,
    mode: order.mode ?? modes?.[0] ?? null,
    to: node ? node({ policy, view, order }) : order.to,
  };
}

/** Returns null if the command may start. `order` must come from `resolvePairCommand`. */
export function refusePairCommand(context: CommandContext): Refusal | null {
  const { checks = [] } = pairCommandRules(context.order.verb);
  for (const check of [checkArguments, checkTarget, checkPairState, ...checks]) {
    const refusal = check(context);
    if (refusal !== null)
      return createRefusal("B-order", commandObjects(context.policy.cluster, context.order), refusal);
  }
  return null;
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
  if (kind === "pair")
    return name === policy.cluster
      ? null
      : {
          message: `This node is not in a pair named ${name}`,
          reason: `It belongs to ${policy.cluster}.`,
          cure: `Specify ${policy.cluster} as the pair.`,
        };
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

function checkPairState({ policy, view, order }: CommandContext): RefusalText | null {
  const { worksWithout } = pairCommandSpec(order.verb);
  if (worksWithout === "pacemaker") return null;
  if (view.engineBlind !== null)
    return {
      message: `Pacemaker is not responding on this node of pair ${policy.cluster}`,
      reason: view.engineBlind,
      cure: "Run the command on the other node, or start Pacemaker here (systemctl start pacemaker).",
    };
  if (worksWithout === "monitoring") return null;
  if (view.isMaintenance)
    return {
      message: `Pair ${policy.cluster} is in maintenance, so Pacemaker will not run commands`,
      reason: "During maintenance, resources are not monitored.",
      cure: `Run "maintenance off" first.`,
    };
  if (view.hasQuorum || worksWithout === "quorum") return null;
  return {
    message: `Pair ${policy.cluster} has no quorum on this node`,
    reason: "Without a majority of the votes, Pacemaker stops all groups and starts none.",
    cure: 'Bring the other node or the witness back first. If the other node is powered off and stays off, "confirm-off" forces quorum.',
  };
}

export function commandObjects(cluster: string, { object }: PairCommand): ObjectRef[] {
  const pair: ObjectRef = { kind: "mscs-cluster", name: cluster };
  return object.kind === "pair" ? [pair] : [{ kind: object.kind, name: object.name }, pair];
}
