/** Resource actions: when each is available, and the effects listed in its confirmation dialog. */

import {
  type GroupView,
  type MscsCluster,
  type ResourceView,
  unknownLocation,
} from "@bulkhead/api/conditions";
import { serviceId } from "@bulkhead/core/fleet";
import { failuresOnOwner, nodesRunning, pairCommandSpec, type VerbFor } from "@bulkhead/core/mscs";
import { disruptive, type Effect, formatList, harmless } from "../../actions/effect.ts";
import { dependentsOf, groupPolicy } from "../groups/start-order.ts";
import {
  clearEffects,
  guardBlockedBy,
  hasFailed,
  objectBlockedBy,
  type PairAction,
  pairAction,
  previewCommand,
} from "./pair-action.ts";

type ResourceVerb = VerbFor<"resource">;

interface ResourceContext {
  cluster: MscsCluster;
  group: GroupView;
  resource: ResourceView;
}

const fullName = ({ group, resource }: ResourceContext) => `${group.name}/${resource.name}`;

/** Returns why the action is unavailable and how to enable it, or null if it is available. */
export function resourceBlockedBy(verb: ResourceVerb, context: ResourceContext): string | null {
  const { cluster, group, resource } = context;
  const { name, state } = resource;
  const blocked = objectBlockedBy(cluster, "resource", fullName(context));
  if (blocked) return blocked;
  if (state === "unknown" || unknownLocation(cluster, group)) return `The state of ${name} is unknown.`;
  if (verb === "clear") return hasFailed(resource) ? null : `${name} has no failures to clear.`;
  if (verb === "offline")
    return state === "offline" && nodesRunning(resource).length === 0 ? `${name} is already offline.` : null;
  if (state === "pending") return `${name} is starting or stopping. Wait for it to finish.`;
  if (verb === "online" && state === "online") return `${name} is already online.`;
  if (verb === "online" && group.isOrderedOffline)
    return `${serviceId(cluster.name, group.name)} is offline. Bring the group online first.`;
  if (verb === "restart" && state !== "online") return `${name} is not online. Bring it online first.`;
  return guardBlockedBy(cluster, { verb, object: { kind: "resource", name: fullName(context) } });
}

export function resourceAction(verb: ResourceVerb, context: ResourceContext): PairAction {
  const { cluster, group, resource } = context;
  const object = { kind: "resource", name: fullName(context) } as const;
  const { to, lines } = previewCommand(cluster, { verb, object });
  const isFail = verb === "fail";
  return pairAction(cluster, {
    verb,
    object,
    lead: `Resource ${resource.name} in ${serviceId(cluster.name, group.name)}${resource.runs ? ", on both nodes" : resource.owner ? `, on ${resource.owner}` : ""}.`,
    lines: resourceEffects(verb, context) ?? lines,
    // The confirmation applies to the node that the dialog names.
    to,
    typed: pairCommandSpec(verb).isTyped ? to : null,
    question: isFail
      ? {
          kind: "resourceFailure",
          group: group.name,
          resource: resource.name,
          times: failuresOnOwner(resource) + 1,
        }
      : null,
    groups: isFail ? [group.name] : [],
  });
}

/** Null if the consequence in the command table says it all. */
function resourceEffects(verb: ResourceVerb, context: ResourceContext): Effect[] | null {
  const { cluster, group, resource } = context;
  const { name } = resource;
  const dependents = dependentsOf(cluster, group.name, name);
  const s = dependents.length === 1 ? "s" : "";
  const alsoAffected = (effect: string): Effect[] =>
    dependents.length === 0
      ? []
      : [disruptive(`${formatList(dependents)}, which depend${s} on it, ${effect}.`)];
  switch (verb) {
    case "online":
      return [
        harmless(
          `${name} comes online${resource.owner ? ` on ${resource.owner}` : ""} after its dependencies.`,
        ),
      ];
    case "offline":
      return [
        disruptive(
          `${name} goes offline${resource.runs ? " on both nodes" : ""} and stays offline until you bring it online.`,
        ),
        ...alsoAffected(`stop${s} first`),
      ];
    case "restart":
      return [
        disruptive(
          `${name} restarts on ${resource.runs ? "both nodes" : "the same node"}. This does not count as a failure.`,
        ),
        ...alsoAffected(`restart${s} too`),
      ];
    case "fail":
      return [disruptive(failureEffectText(context)), harmless("This counts as a real failure.")];
    case "clear":
      return clearEffects(name);
    default:
      return null;
  }
}

/** Describes what the restart policy does on the next failure: restart, fail over or stay failed. */
function failureEffectText({ cluster, group, resource }: ResourceContext): string {
  const policy = groupPolicy(cluster, group.name)?.resources.find(({ name }) => name === resource.name);
  if (!policy) return `${resource.name} fails. It is not in the fleet file, so the outcome is unknown.`;
  const { action, threshold } = policy.restart;
  if (action === "none") return `${resource.name} fails and is not restarted.`;
  if (resource.runs === "replicated")
    return `The primary of ${resource.name} fails. Pacemaker restarts it, and may promote the replica instead.`;
  const next = failuresOnOwner(resource) + 1;
  if (next <= threshold)
    return `${resource.name} fails and is restarted on ${resource.owner ?? "its node"} (failure ${next} on this node, restart limit ${threshold}).`;
  return action === "failover"
    ? `${resource.name} fails (failure ${next}, restart limit ${threshold}). ${serviceId(cluster.name, group.name)} fails over.`
    : `${resource.name} fails (failure ${next}, restart limit ${threshold}). It stays failed, and the group does not fail over.`;
}
