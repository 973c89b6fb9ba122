/** B-trial: warns about new resources whose failure can interrupt a running service. */
import { defineMessages } from "../../fleet/index.ts";
import {
  compileCib,
  isCloned,
  type MscsPolicy,
  type MscsResource,
  type NewResource,
  newResources,
  noTrials,
  runsOf,
} from "../../mscs/index.ts";
import { type Policies, pairsOf } from "../clusters.ts";
import { withoutEmptyGroups } from "../empty-groups.ts";
import { type RefusalMessage, warning } from "../refusals.ts";
import { groupObjects, resourceObjects } from "./iteration.ts";

type Essential = Extract<NewResource["essential"], { user: string }>;
type Group = { cluster: string; name: string };

const say = defineMessages({
  "new-dependency": (cluster: string, { group, name }: NewResource, { cause, user }: Essential) =>
    warning("B-trial", resourceObjects({ cluster, name: group }, name), {
      message: `${user} of group ${group} will restart, and stays down if the new resource ${name} doesn't start`,
      reason:
        cause === "disk"
          ? `${user} depends on ${name}, which may provide its storage, so ${name} cannot be tried while ${user} runs without it.`
          : `${user} depends on ${name}, and this plan also changes or removes a resource of ${group}, so ${name} cannot be tried first.`,
      fix: `Add ${name} in a deployment of its own, without the dependency of ${user}. Add the dependency after ${name} has passed its trial.`,
    }),
  "new-clone": (group: Group, resource: MscsResource) =>
    warning("B-trial", resourceObjects(group, resource.name), {
      message:
        runsOf(resource) === "replicated"
          ? `Group ${group.name} goes offline until the new resource ${resource.name} is promoted`
          : `Group ${group.name} moves or goes offline if the new resource ${resource.name} doesn't start`,
      reason: "A resource that runs on both nodes gets no trial, and its group runs only where it does.",
      fix: "Apply the plan when an interruption is acceptable, or try the resource in a group of its own first.",
    }),
  "follows-new-group": (group: Group, name: string) =>
    warning("B-trial", groupObjects(group), {
      message: `Group ${group.name} may be interrupted, and stays offline if the new group ${name} doesn't start`,
      reason: `${group.name} runs only where ${name} does, so ${name} cannot be tried first.`,
      fix: `Add ${name} in a deployment of its own. Link ${group.name} to it once it is online.`,
    }),
});

export function checkTrials(before: Policies, after: Policies): RefusalMessage[] {
  const former = pairsOf(before);
  return [...pairsOf(after)].flatMap(([cluster, policy]) => {
    const old = former.get(cluster);
    if (old === undefined) return [];
    const [was, is] = [withoutEmptyGroups(old), withoutEmptyGroups(policy)];
    return [...(addsResources(old, policy) ? pairWarnings(was, is) : []), ...cloneWarnings(was, is)];
  });
}

function addsResources(before: MscsPolicy, after: MscsPolicy): boolean {
  const namesOf = ({ groups }: MscsPolicy) =>
    groups.flatMap((group) => group.resources.map(({ name }) => `${group.name}/${name}`));
  const known = new Set(namesOf(before));
  return known.size > 0 && namesOf(after).some((name) => !known.has(name));
}

function pairWarnings(before: MscsPolicy, after: MscsPolicy): RefusalMessage[] {
  const model = compileCib(before);
  const added = newResources(after, { model, trials: noTrials, isOffline: () => false });
  return added.flatMap((resource) => {
    const { essential } = resource;
    // A new group has no clients to interrupt.
    if (essential === null || essential.cause === "new-group") return [];
    return say("new-dependency", after.cluster, resource, essential);
  });
}

/** A group runs only where its clones do, and they have no trial. Nor does a group that it newly follows. */
function cloneWarnings(before: MscsPolicy, after: MscsPolicy): RefusalMessage[] {
  return after.groups.flatMap((group) => {
    const old = before.groups.find(({ name }) => name === group.name);
    if (old === undefined) return [];
    const at = { cluster: after.cluster, name: group.name };
    const isNew = (name: string, among: readonly { name: string }[]) =>
      !among.some((item) => item.name === name);
    const clones = group.resources
      .filter((resource) => isCloned(resource) && isNew(resource.name, old.resources))
      .map((resource) => say("new-clone", at, resource));
    const followed = [...new Set([...(group.dependsOn ?? []), ...(group.runsWith ?? [])])]
      .filter((name) => isNew(name, before.groups))
      .map((name) => say("follows-new-group", at, name));
    return [...clones, ...followed];
  });
}
