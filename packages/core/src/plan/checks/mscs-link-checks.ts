/** Checks for the order and placement between groups (B-group-link), and for resources on both nodes (B-runs). */
import { formatList, getOwn, isSameJson, type Refusal, type RefusalText } from "../../fleet/index.ts";
import {
  findCycle,
  hasOwner,
  holdsSharedDisk,
  isCloned,
  type MscsResource,
  possibleOwnersOf,
  runsOf,
} from "../../mscs/index.ts";
import { refusal, warning } from "../refusals.ts";
import type { Intent, MscsIntent } from "../types.ts";
import {
  eachGroup,
  eachPair,
  eachResource,
  type GroupContext,
  groupObjects,
  resourceObjects,
} from "./mscs-iteration.ts";

const linkFields = ["dependsOn", "startsAfter", "runsWith", "apartFrom"] as const;
type LinkField = (typeof linkFields)[number];

/** Each check assumes that those before it have passed. */
export function checkGroupLinks(intent: Intent): Refusal[] {
  return eachPair(intent, (cluster, pair) => {
    const groups = Object.entries(pair.groups).map(([name, group]) => ({ cluster, pair, name, group }));
    const refused = (check: (at: GroupContext) => RefusalText[]) =>
      groups.flatMap((at) => check(at).map((words) => refusal("B-group-link", groupObjects(at), words)));
    const invalid = refused((at) => [...invalidNames(at), ...needsOwner(at)]);
    if (invalid.length > 0) return invalid;
    const [cycle] = refused(cycles);
    return cycle ? [cycle] : refused(noPlacement).slice(0, 1);
  });
}

function linksOf(pair: MscsIntent, name: string, fields: readonly LinkField[]): string[] {
  return fields.flatMap((field) => getOwn(pair.groups, name)?.[field] ?? []);
}

function invalidNames({ cluster, pair, name, group }: GroupContext): RefusalText[] {
  return linkFields.flatMap((field) =>
    (group[field] ?? []).flatMap((other): RefusalText[] => {
      const listed = `Group ${name} lists ${other} in ${field}`;
      const remove = `remove it from ${field}`;
      const found = getOwn(pair.groups, other);
      if (found === undefined || other === name)
        return [
          {
            about: [field, other],
            message: `${listed}, but ${cluster} has no other group of that name`,
            reason: "This field of a group names other groups of the same pair, not resources.",
            cure: `Correct the name, or ${remove}.`,
          },
        ];
      if (found.resources.length > 0) return [];
      return [
        {
          about: [field, other, "resources"],
          message: `${listed}, but ${other} has no resources`,
          reason: "A group without resources is never online.",
          cure: `Add a resource to ${other}, or ${remove}.`,
        },
      ];
    }),
  );
}

/** A group whose resources all run on both nodes has no node to choose, and none for others to avoid. */
function needsOwner({ pair, name, group }: GroupContext): RefusalText[] {
  const isEverywhere = (other: string) => {
    const found = getOwn(pair.groups, other);
    return found !== undefined && found.resources.length > 0 && !hasOwner(found);
  };
  const conflict = (what: string, everywhere: string, cure: string): RefusalText => ({
    message: `Group ${name} cannot ${what}`,
    reason: `Every resource of ${everywhere} runs on both nodes.`,
    cure,
  });
  const apart = (group.apartFrom ?? []).flatMap((other) =>
    [name, other]
      .filter(isEverywhere)
      .slice(0, 1)
      .map((everywhere) => ({
        ...conflict(`be kept apart from ${other}`, everywhere, `Remove ${other} from apartFrom.`),
        about: ["apart", other],
      })),
  );
  if (!isEverywhere(name)) return apart;
  return [
    ...apart,
    ...linksOf(pair, name, ["dependsOn", "runsWith"])
      .filter((other) => !isEverywhere(other))
      .map((other) => ({
        about: ["follow", other],
        ...conflict(
          `follow ${other} to its node`,
          name,
          `To start after ${other}, list it in startsAfter instead.`,
        ),
      })),
    ...(group.gateways
      ? [conflict("be placed by its gateways", name, "Move gateways to the group that has the address.")]
      : []),
  ];
}

const cycleKinds = [
  {
    fields: ["dependsOn", "startsAfter"],
    what: "wait for each other",
    reason: "None of them could ever start.",
  },
  {
    fields: ["dependsOn", "runsWith", "apartFrom"],
    what: "are placed by each other",
    reason: "One group must be placed first. A link on one of two groups is enough.",
  },
] as const;

function cycles({ pair, name }: GroupContext): RefusalText[] {
  return cycleKinds.flatMap(({ fields, what, reason }) => {
    const cycle = findCycle(
      Object.keys(pair.groups).map((each) => ({ name: each, dependsOn: linksOf(pair, each, fields) })),
    );
    if (cycle[0] !== name) return [];
    const used = fields.filter((field) =>
      cycle.some((each) => linksOf(pair, each, [field]).some((other) => cycle.includes(other))),
    );
    const message = `Groups ${what}: ${[...cycle, name].join(" -> ")}`;
    return [
      { about: [...used, ...cycle], message, reason, cure: `Remove one of them from ${used.join(" or ")}.` },
    ];
  });
}

/** Placing a group decides the node of every group that is linked to it, so two attempts cover all choices. */
function noPlacement({ pair, name }: GroupContext): RefusalText[] {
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
  if (names.length < 2 || attempts.some(({ isValid }) => isValid)) return [];
  return [
    {
      about: names,
      message: `Groups ${formatList(names)} can never all be online`,
      reason: "No placement on two nodes satisfies their dependsOn, runsWith, apartFrom and possibleOwners.",
      cure: "Remove one of these settings. To keep groups apart only where possible, use antiAffinity.",
    },
  ];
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
export function checkLinkedFailback(intent: Intent): Refusal[] {
  return eachGroup(intent, (at) => {
    const { pair, name, group } = at;
    if (!group.failback.allow) return [];
    return placementLinks(pair)
      .filter(({ from, isApart }) => from === name && !isApart)
      .filter(({ to }) => !isSameJson(getOwn(pair.groups, to)?.failback, group.failback))
      .slice(0, 1)
      .map(({ to }) =>
        warning("B-group-link", groupObjects(at), {
          about: [to],
          message: `Group ${name} fails back only when ${to} may fail back too`,
          reason: "The two groups run on the same node, but their failback settings differ.",
          cure: `Give ${name} and ${to} the same failback and preferredOwners.`,
        }),
      );
  });
}

/** Bulkhead sets these itself, or changes them when it runs a command. */
const reservedOption = /^(promotable|(promoted|master)-max|target-role|is-managed|maintenance|bulkhead-.*)$/;

export function checkRuns(intent: Intent): Refusal[] {
  return eachResource(intent, (resource, at) =>
    runsErrors(resource, at).map(({ message, ...words }) =>
      refusal("B-runs", resourceObjects(at, resource.name), {
        ...words,
        message: `Resource ${resource.name} of group ${at.name} ${message}`,
      }),
    ),
  );
}

function runsErrors(resource: MscsResource, { pair }: GroupContext): RefusalText[] {
  const runs = runsOf(resource);
  const unused = [
    ...(runs !== "replicated" ? (["primaries"] as const) : []),
    ...(isCloned(resource) ? [] : (["cloneOptions", "cloneId"] as const)),
  ].filter((field) => resource[field] !== undefined);
  const errors: RefusalText[] = unused.map((field) => ({
    about: [field, runs],
    message: `sets ${field}, but has runs: ${runs}`,
    reason: "The setting would have no effect.",
    cure: `Set runs to ${field === "primaries" ? "replicated" : "both or replicated"}, or remove ${field}.`,
  }));
  for (const [option, value] of Object.entries(resource.cloneOptions ?? {})) {
    const isUnique = option === "globally-unique" && !/^(false|no|n|off|0)$/i.test(value);
    if (!isUnique && !reservedOption.test(option)) continue;
    errors.push({
      about: [option],
      message: `sets the clone option ${option}`,
      reason: isUnique
        ? "Bulkhead runs one identical instance on each node."
        : "Bulkhead sets this option itself, from runs, primaries and your commands.",
      cure: "Remove it from cloneOptions.",
    });
  }
  // An adopted pair is already running it, typically as a cluster file system.
  if (runs === "both" && holdsSharedDisk(resource) && pair.engine === "made")
    errors.push({
      message: "holds a shared disk, but has runs: both",
      reason: "Using a shared disk on both nodes at once destroys its data.",
      cure: "Remove runs. Only for a cluster file system, remove holdsSharedDisk instead.",
    });
  return errors;
}
