/** Checks for the groups of a pair: owners (R27), failback (R28), retries (R29), limits and names. */
import { defineMessages } from "../../fleet/index.ts";
import {
  cloneId,
  fenceOrder,
  isCloned,
  type MscsResource,
  possibleOwnersOf,
  resourceId,
} from "../../mscs/index.ts";
import { type RefusalMessage, refusal, warning } from "../refusals.ts";
import type { Intent } from "../types.ts";
import {
  eachGroup,
  eachPair,
  eachResource,
  type Found,
  type GroupContext,
  groupObjects,
  pairObjects,
  resourceObjects,
} from "./iteration.ts";

/** A larger CIB cannot be written and evaluated within the time budget of a failover. NT4's limit was 930 resources. */
const groupsMax = 62;
const resourcesMax = 40;

const limitAdvice = {
  reason: "Pacemaker has to evaluate all of them during every failover.",
  fix: "Set up a second pair and move some of them there.",
};

const say = defineMessages({
  /** Without a resource, it is a preferred owner of the group. */
  "unknown-owner": (at: GroupContext, owner: string, resource?: string) =>
    refusal("R27", [...groupObjects(at), ["node", owner]], {
      about: resource === undefined ? [] : [resource],
      message:
        resource === undefined
          ? `Preferred owner ${owner} of group ${at.name} is not a node of ${at.cluster}`
          : `Possible owner ${owner} of resource ${resource} of group ${at.name} is not a node of ${at.cluster}`,
      reason: "A group can only run on the nodes of its pair.",
      fix: `Use ${at.pair.nodes.join(" or ")}.`,
    }),
  "no-possible-owner": (at: GroupContext) =>
    refusal("R27", groupObjects(at), {
      message: `Group ${at.name} of ${at.cluster} cannot run on any node`,
      reason:
        "A group runs only on nodes that are possible owners of all its resources, and these resources have none in common (KB 197047).",
      fix: "Make sure that at least one node is in the possibleOwners of every resource.",
    }),
  "impossible-preference": (at: GroupContext, owner: string) =>
    refusal("R27", [...groupObjects(at), ["node", owner]], {
      about: [owner],
      message: `Group ${at.name} of ${at.cluster} prefers ${owner}, but one of its resources is not allowed to run there`,
      reason: "A group runs only on nodes where all of its resources are allowed to run.",
      fix: `Remove ${owner} from preferredOwners, or add it to possibleOwners.`,
    }),
  "single-owner": (at: GroupContext, owner: string) =>
    warning("R27", groupObjects(at), {
      about: [owner],
      message: `Group ${at.name} of ${at.cluster} can run only on ${owner}`,
      reason: "If that node fails, the group cannot fail over.",
      fix: "Remove possibleOwners from its resources, or list both nodes.",
    }),
  "failback-without-owner": (at: GroupContext) =>
    refusal("R28", groupObjects(at), {
      message: `Group ${at.name} of ${at.cluster} allows failback but has no preferred owner`,
      reason: "Failback moves a group to its preferred owner, so without one it has no effect.",
      fix: `Set preferredOwners for ${at.name}, or set failback.allow to false.`,
    }),
  "window-without-failback": (at: GroupContext) =>
    warning("R28", groupObjects(at), {
      message: `Group ${at.name} of ${at.cluster} has a failback window but does not allow failback`,
      reason: "The window limits when failback can happen, so it has no effect without failback.",
      fix: "Set failback.allow to true, or remove windowHours.",
    }),
  "early-retry": (at: GroupContext, { name, restart, retryAfterS }: MscsResource) =>
    refusal("R29", resourceObjects(at, name), {
      about: [`${retryAfterS}`, `${restart.periodS}`],
      message: `Resource ${name} of group ${at.name} is retried after ${retryAfterS} s, within its restart period of ${restart.periodS} s`,
      reason:
        "After failing on both nodes, it would be retried while its earlier restarts still count toward the threshold.",
      fix: `Set retryAfterS to ${restart.periodS} or more, or to never.`,
    }),
  "too-many-groups": (cluster: string, count: number) =>
    refusal("B-limit", pairObjects(cluster), {
      about: [`${count}`],
      message: `Pair ${cluster} has ${count} groups; the limit is ${groupsMax}`,
      ...limitAdvice,
    }),
  "too-many-resources": (at: GroupContext, count: number) =>
    refusal("B-limit", groupObjects(at), {
      about: [`${count}`],
      message: `Group ${at.name} has ${count} resources; the limit is ${resourcesMax}`,
      ...limitAdvice,
    }),
  "name-used-twice": (cluster: string, name: string) =>
    refusal("B-name", pairObjects(cluster), {
      about: [name],
      message: `The name ${name} is used twice in ${cluster}`,
      reason:
        "Groups, clones, fence devices (fence-NODE) and, in an adopted pair, all resources share one namespace in Pacemaker.",
      fix: "Rename the one that you added. Renaming a deployed group or resource restarts it.",
    }),
});

/** R27: owners must be nodes of the pair, and the group must be able to run somewhere. A single possible node is a warning. */
export function checkR27(intent: Intent): RefusalMessage[] {
  return eachGroup(intent, (at) => {
    const isUnknown = (owner: string) => !at.pair.nodes.includes(owner);
    const unknown = [
      ...at.group.preferredOwners.filter(isUnknown).map((owner) => say("unknown-owner", at, owner)),
      ...at.group.resources.flatMap(({ name, possibleOwners }) =>
        possibleOwners.filter(isUnknown).map((owner) => say("unknown-owner", at, owner, name)),
      ),
    ];
    return unknown.length > 0 ? unknown : checkPossibleOwners(at);
  });
}

function checkPossibleOwners(at: GroupContext): Found {
  const possible = possibleOwnersOf(at.group, at.pair.nodes);
  const [only] = possible;
  if (only === undefined) return say("no-possible-owner", at);
  const impossible = at.group.preferredOwners
    .filter((owner) => !possible.includes(owner))
    .map((owner) => say("impossible-preference", at, owner));
  return impossible.length > 0 || possible.length > 1 ? impossible : say("single-owner", at, only);
}

/** R28: failback requires a preferred owner, and a failback window requires failback. */
export function checkR28(intent: Intent): RefusalMessage[] {
  return eachGroup(intent, (at) => {
    const { failback, preferredOwners } = at.group;
    if (failback.allow) return preferredOwners.length === 0 ? say("failback-without-owner", at) : [];
    return failback.windowHours === null ? [] : say("window-without-failback", at);
  });
}

/** R29: RetryPeriodOnFailure is not shorter than RestartPeriod. */
export function checkR29(intent: Intent): RefusalMessage[] {
  return eachResource(intent, (resource, at) => {
    const { retryAfterS, restart } = resource;
    return retryAfterS === null || retryAfterS >= restart.periodS ? [] : say("early-retry", at, resource);
  });
}

/** B-limit: the number of groups per pair and of resources per group. */
export function checkLimits(intent: Intent): RefusalMessage[] {
  return [
    ...eachPair(intent, (cluster, { groups }) => {
      const count = Object.keys(groups).length;
      return count <= groupsMax ? [] : say("too-many-groups", cluster, count);
    }),
    ...eachGroup(intent, (at) => {
      const count = at.group.resources.length;
      return count <= resourcesMax ? [] : say("too-many-resources", at, count);
    }),
  ];
}

/** Names become IDs in the CIB, so they must be unique. */
export function checkNames(intent: Intent): RefusalMessage[] {
  return eachPair(intent, (cluster, pair) => {
    const fences =
      pair.engine === "made"
        ? new Set(pair.nodes.flatMap((node) => [`fence-${node}`, ...fenceOrder(pair.fencing, node)]))
        : [];
    const inner =
      pair.engine === "made"
        ? []
        : Object.values(pair.groups).flatMap(({ resources }) => resources.map(({ name }) => name));
    const clones = Object.entries(pair.groups).flatMap(([group, { resources }]) =>
      resources.filter(isCloned).flatMap(({ name, cloneId: own }) => {
        const id = resourceId(group, name, pair.engine);
        return [own ?? cloneId(id), ...(pair.engine === "made" ? [id] : [])];
      }),
    );
    const names = [...fences, ...inner, ...clones, ...Object.keys(pair.groups)];
    const twice = new Set(names.filter((name, index) => names.indexOf(name) !== index));
    return [...twice].map((name) => say("name-used-twice", cluster, name));
  });
}
