/** Resource actions: when each is available, and the effects listed in its confirmation dialog. */

import type { GroupView, MscsCluster, ResourceView } from "@bulkhead/api/conditions";
import { failuresOnOwner, nodesRunning, pairCommandSpec, type VerbFor, verbsFor } from "@bulkhead/core/mscs";
import { disruptive, disruptiveFirst, type Effect, formatList, harmless } from "../../actions/effect.ts";
import { dependentsOf, groupPolicy } from "../groups/start-order.ts";
import {
  guardBlockedBy,
  objectBlockedBy,
  type PairAction,
  pairAction,
  previewCommand,
} from "./pair-action.ts";

export type ResourceVerb = VerbFor<"resource">;

export function resourceVerbs({ type }: ResourceView): ResourceVerb[] {
  return verbsFor("resource").filter((verb) => (pairCommandSpec(verb).agent ?? type) === type);
}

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
  if (state === "unknown") return `The state of ${name} is unknown.`;
  if (verb === "clear")
    return resource.failCount > 0 || state === "failed" ? null : `${name} has no failures to clear.`;
  if (verb === "offline")
    return state === "offline" && nodesRunning(resource).length === 0 ? `${name} is already offline.` : null;
  if (state === "pending") return `${name} is starting or stopping. Wait for it to finish.`;
  if (verb === "online") {
    const offlineReason = onlineBlockedBy(group, resource);
    if (offlineReason) return offlineReason;
  }
  if (verb === "restart" && state !== "online") return `${name} is not online. Bring it online first.`;
  return guardBlockedBy(cluster, { verb, object: { kind: "resource", name: fullName(context) } });
}

function onlineBlockedBy(group: GroupView, { name, state }: ResourceView): string | null {
  if (state === "online") return `${name} is already online.`;
  return group.isOrderedOffline ? `Group ${group.name} is offline. Bring the group online first.` : null;
}

export function resourceAction(verb: ResourceVerb, context: ResourceContext): PairAction {
  const { cluster, group, resource } = context;
  const { title, menu, confirm, isTyped } = pairCommandSpec(verb);
  const object = { kind: "resource", name: fullName(context) } as const;
  const { to, lines } = previewCommand(cluster, { verb, object });
  const isFail = verb === "fail";
  return pairAction(cluster, {
    verb,
    object,
    title: title(resource.name),
    button: menu.label,
    lead: `Resource ${resource.name} in group ${group.name}${resource.runs ? ", on both nodes" : resource.owner ? `, on ${resource.owner}` : ""}.`,
    lines: disruptiveFirst(resourceEffects(verb, context) ?? lines),
    confirm: confirm !== undefined,
    // The confirmation applies to the node that the dialog names.
    to,
    typed: isTyped ? to : null,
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
  const dependentsText =
    dependents.length > 0
      ? `${formatList(dependents)}, which ${dependents.length === 1 ? "depends" : "depend"} on it,`
      : "";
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
        ...(dependentsText
          ? [disruptive(`First, ${dependentsText} ${dependents.length === 1 ? "goes" : "go"} offline.`)]
          : []),
      ];
    case "restart":
      return [
        disruptive(
          `${name} restarts on ${resource.runs ? "both nodes" : "the same node"}. This does not count as a failure.`,
        ),
        ...(dependentsText
          ? [
              disruptive(
                `${formatList(dependents)} ${dependents.length === 1 ? "depends" : "depend"} on it and ${dependents.length === 1 ? "restarts" : "restart"} too.`,
              ),
            ]
          : []),
      ];
    case "fail":
      return [disruptive(failureEffectText(context)), harmless("This counts as a real failure.")];
    case "clear":
      return [
        harmless(`Failures of ${name} are cleared on both nodes.`),
        harmless("Pacemaker rechecks the resource and starts it if it had failed."),
      ];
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
    ? `${resource.name} fails (failure ${next}, restart limit ${threshold}). Group ${group.name} fails over.`
    : `${resource.name} fails (failure ${next}, restart limit ${threshold}). It stays failed, and the group does not fail over.`;
}
