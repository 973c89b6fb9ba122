/** Checks for the order and placement between groups (B-group-link), and for resources on both nodes (B-runs). */
import { defineMessages, formatList, getOwn, isSameJson } from "../../fleet/index.ts";
import {
  findCycle,
  hasOwner,
  holdsSharedDisk,
  isCloned,
  type MscsResource,
  possibleOwnersOf,
  runsOf,
} from "../../mscs/index.ts";
import { type RefusalMessage, refusal, warning } from "../refusals.ts";
import type { Intent, MscsIntent } from "../types.ts";
import {
  eachGroup,
  eachPair,
  eachResource,
  type Found,
  type GroupContext,
  groupObjects,
  groupsOf,
  resourceObjects,
} from "./iteration.ts";

const linkFields = ["dependsOn", "startsAfter", "runsWith", "apartFrom"] as const;
type LinkField = (typeof linkFields)[number];

const runsEverywhere = (group: string) => `Every resource of ${group} runs on both nodes.`;

const say = defineMessages({
  "unknown-group": (at: GroupContext, field: LinkField, other: string) =>
    refusal("B-group-link", groupObjects(at), {
      about: [field, other],
      message: `Group ${at.name} lists ${other} in ${field}, but ${at.cluster} has no other group of that name`,
      reason: "This field of a group names other groups of the same pair, not resources.",
      fix: `Correct the name, or remove it from ${field}.`,
    }),
  "empty-group": (at: GroupContext, field: LinkField, other: string) =>
    refusal("B-group-link", groupObjects(at), {
      about: [field, other, "resources"],
      message: `Group ${at.name} lists ${other} in ${field}, but ${other} has no resources`,
      reason: "A group without resources is never online.",
      fix: `Add a resource to ${other}, or remove it from ${field}.`,
    }),
  "cannot-keep-apart": (at: GroupContext, other: string, everywhere: string) =>
    refusal("B-group-link", groupObjects(at), {
      message: `Group ${at.name} cannot be kept apart from ${other}`,
      reason: runsEverywhere(everywhere),
      fix: `Remove ${other} from apartFrom.`,
      about: ["apart", other],
    }),
  "cannot-follow": (at: GroupContext, other: string) =>
    refusal("B-group-link", groupObjects(at), {
      about: ["follow", other],
      message: `Group ${at.name} cannot follow ${other} to its node`,
      reason: runsEverywhere(at.name),
      fix: `To start after ${other}, list it in startsAfter instead.`,
    }),
  "cannot-use-gateways": (at: GroupContext) =>
    refusal("B-group-link", groupObjects(at), {
      message: `Group ${at.name} cannot be placed by its gateways`,
      reason: runsEverywhere(at.name),
      fix: "Move gateways to the group that has the address.",
    }),
  "order-cycle": (at: GroupContext, cycle: string[], fields: LinkField[]) =>
    refusal("B-group-link", groupObjects(at), {
      about: [...fields, ...cycle],
      message: `Groups wait for each other: ${[...cycle, at.name].join(" -> ")}`,
      reason: "None of them could ever start.",
      fix: `Remove one of them from ${fields.join(" or ")}.`,
    }),
  "placement-cycle": (at: GroupContext, cycle: string[], fields: LinkField[]) =>
    refusal("B-group-link", groupObjects(at), {
      about: [...fields, ...cycle],
      message: `Groups are placed by each other: ${[...cycle, at.name].join(" -> ")}`,
      reason: "One group must be placed first. A link on one of two groups is enough.",
      fix: `Remove one of them from ${fields.join(" or ")}.`,
    }),
  "no-placement": (at: GroupContext, groups: string[]) =>
    refusal("B-group-link", groupObjects(at), {
      about: groups,
      message: `Groups ${formatList(groups)} can never all be online`,
      reason: "No placement on two nodes satisfies their dependsOn, runsWith, apartFrom and possibleOwners.",
      fix: "Remove one of these settings. To keep groups apart only where possible, use antiAffinity.",
    }),
  "failback-differs": (at: GroupContext, other: string) =>
    warning("B-group-link", groupObjects(at), {
      about: [other],
      message: `Group ${at.name} fails back only when ${other} may fail back too`,
      reason: "The two groups run on the same node, but their failback settings differ.",
      fix: `Give ${at.name} and ${other} the same failback and preferredOwners.`,
    }),
  "unused-setting": (at: GroupContext, resource: MscsResource, field: keyof MscsResource) =>
    refusal("B-runs", resourceObjects(at, resource.name), {
      about: [field, runsOf(resource)],
      reason: "The setting would have no effect.",
      fix: `Set runs to ${field === "primaries" ? "replicated" : "both or replicated"}, or remove ${field}.`,
      message: `Resource ${resource.name} of group ${at.name} sets ${field}, but has runs: ${runsOf(resource)}`,
    }),
  "reserved-clone-option": (at: GroupContext, resource: string, option: string) =>
    refusal("B-runs", resourceObjects(at, resource), {
      about: [option],
      reason:
        option === "globally-unique"
          ? "Bulkhead runs one identical instance on each node."
          : "Bulkhead sets this option itself, from runs, primaries and your commands.",
      fix: "Remove it from cloneOptions.",
      message: `Resource ${resource} of group ${at.name} sets the clone option ${option}`,
    }),
  "shared-disk-on-both": (at: GroupContext, resource: string) =>
    refusal("B-runs", resourceObjects(at, resource), {
      reason: "Using a shared disk on both nodes at once destroys its data.",
      fix: "Remove runs. Only for a cluster file system, remove holdsSharedDisk instead.",
      message: `Resource ${resource} of group ${at.name} holds a shared disk, but has runs: both`,
    }),
});

/** Each check assumes that those before it have passed. */
export function checkGroupLinks(intent: Intent): RefusalMessage[] {
  return eachPair(intent, (cluster, pair) => {
    const groups = groupsOf(cluster, pair);
    const invalid = groups.flatMap((at) => [...invalidNames(at), ...needsOwner(at)]);
    if (invalid.length > 0) return invalid;
    return groups.flatMap(cycles)[0] ?? groups.flatMap(noPlacement).slice(0, 1);
  });
}

function linksOf(pair: MscsIntent, name: string, fields: readonly LinkField[]): string[] {
  return fields.flatMap((field) => getOwn(pair.groups, name)?.[field] ?? []);
}

function invalidNames(at: GroupContext): RefusalMessage[] {
  return linkFields.flatMap((field) =>
    (at.group[field] ?? []).flatMap((other) => {
      const found = getOwn(at.pair.groups, other);
      if (found === undefined || other === at.name) return say("unknown-group", at, field, other);
      return found.resources.length > 0 ? [] : say("empty-group", at, field, other);
    }),
  );
}

/** A group whose resources all run on both nodes has no node to choose, and none for others to avoid. */
function needsOwner(at: GroupContext): RefusalMessage[] {
  const { pair, name, group } = at;
  const isEverywhere = (other: string) => {
    const found = getOwn(pair.groups, other);
    return found !== undefined && found.resources.length > 0 && !hasOwner(found);
  };
  const apart = (group.apartFrom ?? []).flatMap((other) => {
    const everywhere = [name, other].find(isEverywhere);
    return everywhere === undefined ? [] : say("cannot-keep-apart", at, other, everywhere);
  });
  if (!isEverywhere(name)) return apart;
  return [
    ...apart,
    ...linksOf(pair, name, ["dependsOn", "runsWith"])
      .filter((other) => !isEverywhere(other))
      .map((other) => say("cannot-follow", at, other)),
    ...(group.gateways ? [say("cannot-use-gateways", at)] : []),
  ];
}

const cycleKinds = [
  { code: "order-cycle", fields: ["dependsOn", "startsAfter"] },
  { code: "placement-cycle", fields: ["dependsOn", "runsWith", "apartFrom"] },
] as const;

function cycles(at: GroupContext): Found {
  const { pair, name } = at;
  return cycleKinds.flatMap(({ code, fields }) => {
    const cycle = findCycle(
      Object.keys(pair.groups).map((each) => ({ name: each, dependsOn: linksOf(pair, each, fields) })),
    );
    if (cycle[0] !== name) return [];
    const used = fields.filter((field) =>
      cycle.some((each) => linksOf(pair, each, [field]).some((other) => cycle.includes(other))),
    );
    return say(code, at, cycle, used);
  });
}

/** Placing a group decides the node of every group that is linked to it, so two attempts cover all choices. */
function noPlacement(at: GroupContext): Found {
  const { pair, name } = at;
  const links = placementLinks(pair);
  const attempts = pair.nodes.map((first) => {
    const placed = new Map([[name, first]]);
    let isValid = true;
    for (const [each, node] of placed) {
      isValid &&= possibleOwnersOf(getOwn(pair.groups, each) ?? { resources: [] }, [node]).length > 0;
      for (const { to, isApart } of links.filter(({ from }) => from === each)) {
        const wanted = isApart ? (pair.nodes.find((other) => other !== node) ?? node) : node;
        if (!placed.has(to)) placed.set(to, wanted);
        isValid &&= placed.get(to) === wanted;
      }
    }
    return { isValid, names: [...placed.keys()] };
  });
  const names = attempts[0]?.names ?? [];
  return names.length < 2 || attempts.some(({ isValid }) => isValid) ? [] : say("no-placement", at, names);
}

/** The links that tie the owners of two groups together, in both directions. */
function placementLinks(pair: MscsIntent): { from: string; to: string; isApart: boolean }[] {
  const owned = Object.entries(pair.groups).flatMap(([name, group]) => (hasOwner(group) ? [name] : []));
  return owned.flatMap((from) =>
    (["dependsOn", "runsWith", "apartFrom"] as const).flatMap((field) =>
      linksOf(pair, from, [field])
        .filter((to) => owned.includes(to))
        .flatMap((to) => [
          { from, to, isApart: field === "apartFrom" },
          { from: to, to: from, isApart: field === "apartFrom" },
        ]),
    ),
  );
}

/** Groups on one node move together, so one that stays in place keeps the other from failing back. */
export function checkLinkedFailback(intent: Intent): RefusalMessage[] {
  return eachGroup(intent, (at) => {
    const { pair, name, group } = at;
    if (!group.failback.allow) return [];
    return placementLinks(pair)
      .filter(({ from, isApart }) => from === name && !isApart)
      .filter(({ to }) => !isSameJson(getOwn(pair.groups, to)?.failback, group.failback))
      .slice(0, 1)
      .map(({ to }) => say("failback-differs", at, to));
  });
}

/** Bulkhead sets these itself, or changes them when it runs a command. */
const reservedOption = /^(promotable|(promoted|master)-max|target-role|is-managed|maintenance|bulkhead-.*)$/;

const isReserved = ([option, value]: [string, string]): boolean =>
  option === "globally-unique" ? !/^(false|no|n|off|0)$/i.test(value) : reservedOption.test(option);

export function checkRuns(intent: Intent): RefusalMessage[] {
  return eachResource(intent, (resource, at) => {
    const runs = runsOf(resource);
    const unused = [
      ...(runs !== "replicated" ? (["primaries"] as const) : []),
      ...(isCloned(resource) ? [] : (["cloneOptions", "cloneId"] as const)),
    ].filter((field) => resource[field] !== undefined);
    const reserved = Object.entries(resource.cloneOptions ?? {}).filter(isReserved);
    // An adopted pair is already running it, typically as a cluster file system.
    const hasTwoWriters = runs === "both" && holdsSharedDisk(resource) && at.pair.engine === "made";
    return [
      ...unused.map((field) => say("unused-setting", at, resource, field)),
      ...reserved.map(([option]) => say("reserved-clone-option", at, resource.name, option)),
      ...(hasTwoWriters ? [say("shared-disk-on-both", at, resource.name)] : []),
    ];
  });
}
