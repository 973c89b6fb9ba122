/** Checks for the groups of a pair: owners (R27), failback (R28), retries (R29), limits and names. */
import type { Refusal } from "../../fleet/index.ts";
import { cloneId, fenceOrder, isCloned, possibleOwnersOf, resourceId } from "../../mscs/index.ts";
import { refusal, warning } from "../refusals.ts";
import type { Intent } from "../types.ts";
import {
  eachGroup,
  eachPair,
  eachResource,
  type GroupContext,
  groupObjects,
  resourceObjects,
} from "./mscs-iteration.ts";

/** A larger CIB cannot be written and evaluated within the time budget of a failover. NT4's limit was 930 resources. */
const groupsMax = 62;
const resourcesMax = 40;

/** R27: owners must be nodes of the pair, and the group must be able to run somewhere. A single possible node is a warning. */
export function checkR27(intent: Intent): Refusal[] {
  return eachGroup(intent, (at) => {
    const unknown = [...checkUnknownOwners(at)];
    return unknown.length > 0 ? unknown : checkPossibleOwners(at);
  });
}

function checkUnknownOwners(at: GroupContext): Refusal[] {
  const { nodes } = at.pair;
  const named = [
    ...at.group.preferredOwners.map((owner) => ({
      owner,
      as: "Preferred owner",
      of: `group ${at.name}`,
      about: [],
    })),
    ...at.group.resources.flatMap(({ name, possibleOwners }) =>
      possibleOwners.map((owner) => ({
        owner,
        about: [name],
        as: "Possible owner",
        of: `resource ${name} of group ${at.name}`,
      })),
    ),
  ];
  return named
    .filter(({ owner }) => !nodes.includes(owner))
    .map(({ owner, about, as, of }) =>
      refusal("R27", [...groupObjects(at), ["node", owner]], {
        about,
        message: `${as} ${owner} of ${of} is not a node of ${at.cluster}`,
        reason: "A group can only run on the nodes of its pair.",
        cure: `Use ${nodes.join(" or ")}.`,
      }),
    );
}

function checkPossibleOwners(at: GroupContext): Refusal[] {
  const { nodes } = at.pair;
  const possible = possibleOwnersOf(at.group, nodes);
  const [only] = possible;
  if (only === undefined) {
    return [
      refusal("R27", groupObjects(at), {
        message: `Group ${at.name} of ${at.cluster} cannot run on any node`,
        reason:
          "A group runs only on nodes that are possible owners of all its resources, and these resources have none in common (KB 197047).",
        cure: "Make sure that at least one node is in the possibleOwners of every resource.",
      }),
    ];
  }
  const impossible = at.group.preferredOwners
    .filter((owner) => !possible.includes(owner))
    .map((owner) =>
      refusal("R27", [...groupObjects(at), ["node", owner]], {
        about: [owner],
        message: `Group ${at.name} of ${at.cluster} prefers ${owner}, but one of its resources is not allowed to run there`,
        reason: "A group runs only on nodes where all of its resources are allowed to run.",
        cure: `Remove ${owner} from preferredOwners, or add it to possibleOwners.`,
      }),
    );
  if (impossible.length > 0 || possible.length > 1) return impossible;
  return [
    warning("R27", groupObjects(at), {
      about: [only],
      message: `Group ${at.name} of ${at.cluster} can run only on ${only}`,
      reason: "If that node fails, the group cannot fail over.",
      cure: "Remove possibleOwners from its resources, or list both nodes.",
    }),
  ];
}

/** R28: failback requires a preferred owner, and a failback window requires failback. */
export function checkR28(intent: Intent): Refusal[] {
  return eachGroup(intent, (at) => {
    const { failback, preferredOwners } = at.group;
    if (failback.allow && preferredOwners.length === 0) {
      return [
        refusal("R28", groupObjects(at), {
          message: `Group ${at.name} of ${at.cluster} allows failback but has no preferred owner`,
          reason: "Failback moves a group to its preferred owner, so without one it has no effect.",
          cure: `Set preferredOwners for ${at.name}, or set failback.allow to false.`,
        }),
      ];
    }
    if (failback.allow || failback.windowHours === null) return [];
    return [
      warning("R28", groupObjects(at), {
        message: `Group ${at.name} of ${at.cluster} has a failback window but does not allow failback`,
        reason: "The window limits when failback can happen, so it has no effect without failback.",
        cure: "Set failback.allow to true, or remove windowHours.",
      }),
    ];
  });
}

/** R29: RetryPeriodOnFailure is not shorter than RestartPeriod. */
export function checkR29(intent: Intent): Refusal[] {
  return eachResource(intent, ({ name, restart, retryAfterS }, at) =>
    retryAfterS === null || retryAfterS >= restart.periodS
      ? []
      : [
          refusal("R29", resourceObjects(at, name), {
            about: [`${retryAfterS}`, `${restart.periodS}`],
            message: `Resource ${name} of group ${at.name} is retried after ${retryAfterS} s, within its restart period of ${restart.periodS} s`,
            reason:
              "After failing on both nodes, it would be retried while its earlier restarts still count toward the threshold.",
            cure: `Set retryAfterS to ${restart.periodS} or more, or to never.`,
          }),
        ],
  );
}

/** B-limit: the number of groups per pair and of resources per group. */
export function checkLimits(intent: Intent): Refusal[] {
  const tooMany = (summary: string, count: number, max: number) => ({
    about: [`${count}`],
    message: `${summary}; the limit is ${max}`,
    reason: "Pacemaker has to evaluate all of them during every failover.",
    cure: "Set up a second pair and move some of them there.",
  });
  return [
    ...eachPair(intent, (cluster, { groups }) => {
      const count = Object.keys(groups).length;
      if (count <= groupsMax) return [];
      return [
        refusal(
          "B-limit",
          [["mscs-cluster", cluster]],
          tooMany(`Pair ${cluster} has ${count} groups`, count, groupsMax),
        ),
      ];
    }),
    ...eachGroup(intent, (at) => {
      const count = at.group.resources.length;
      if (count <= resourcesMax) return [];
      return [
        refusal(
          "B-limit",
          groupObjects(at),
          tooMany(`Group ${at.name} has ${count} resources`, count, resourcesMax),
        ),
      ];
    }),
  ];
}

/** Names become IDs in the CIB, so they must be unique. */
export function checkNames(intent: Intent): Refusal[] {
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
    return [...twice].map((name) =>
      refusal("B-name", [["mscs-cluster", cluster]], {
        about: [name],
        message: `The name ${name} is used twice in ${cluster}`,
        reason:
          "Groups, clones, fence devices (fence-NODE) and, in an adopted pair, all resources share one namespace in Pacemaker.",
        cure: "Rename the one that you added. Renaming a deployed group or resource restarts it.",
      }),
    );
  });
}
