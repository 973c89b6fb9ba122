/**
 * Reads dependencies, placement and possible owners from constraints; the inverse of `compile-links.ts`. A field
 * is set only if everything that it compiles to is already in effect, so reading never makes a rule stricter.
 */
import { orderByDependency } from "../resources/dependencies.ts";
import { hasOwner, isCloned } from "../resources/runs.ts";
import type { MscsGroup, MscsPolicy, MscsResource } from "../types.ts";
import { type CibModel, primitivesOf, resourceId } from "./cib-model.ts";
import { groupParts } from "./compile-clone.ts";
import { possibleOwnersOf } from "./compile-group.ts";
import { compileLinks } from "./compile-links.ts";
import { groupLocations } from "./compile-primaries.ts";
import {
  type CibConstraint,
  constraintsOf,
  impliedBy,
  primitiveLookup,
  resourcesIn,
} from "./implications.ts";
import { noTrials } from "./trial.ts";

export interface LinkSource {
  model: CibModel;
  nodes: readonly string[];
  engine: MscsPolicy["engine"];
  isInEffect(constraint: CibConstraint): boolean;
  primitives(id: string): string[];
}

export function linkSource(model: CibModel, origin: Pick<LinkSource, "nodes" | "engine">): LinkSource {
  const { nodes, engine } = origin;
  const isInEffect = impliedBy(constraintsOf(model), model);
  return { model, nodes, engine, isInEffect, primitives: primitiveLookup(model) };
}

/** The orders, colocations and bans that these groups compile to. */
export function linksOf(groups: MscsGroup[], { nodes, engine }: LinkSource): CibConstraint[] {
  const policy = { groups, engine, nodes: nodes.map((node) => ({ node })) };
  const { orders, colocations } = compileLinks(policy, noTrials);
  const locations = groups.flatMap((group) => groupLocations(group, policy, false));
  return [...orders, ...colocations, ...locations.filter(({ score }) => score === "-INFINITY")];
}

/** True if `after` compiles to more than `before`, and all of that is in effect. */
export function addsWhatIsInEffect(before: MscsGroup[], after: MscsGroup[], source: LinkSource): boolean {
  const old = new Set(linksOf(before, source).map((item) => JSON.stringify(item)));
  const added = linksOf(after, source).filter((item) => !old.has(JSON.stringify(item)));
  return added.length > 0 && added.every((item) => source.isInEffect(item));
}

function withResource(group: MscsGroup, changed: MscsResource): MscsGroup {
  return {
    ...group,
    resources: group.resources.map((item) => (item.name === changed.name ? changed : item)),
  };
}

/** Adds the dependencies on and of the group's clones. */
export function withCloneDependencies(whole: MscsGroup, source: LinkSource): MscsGroup {
  if (!whole.resources.some(isCloned)) return whole;
  let group = whole;
  const resourcesAt = (id: string) =>
    group.resources.filter(({ name }) =>
      source.primitives(id).includes(resourceId(group.name, name, source.engine)),
    );
  for (const { first, next } of source.model.orders) {
    const used = resourcesAt(first).at(-1);
    const users = resourcesAt(next);
    // The other members of a group wait for one of these.
    for (const user of users.filter(({ dependsOn }) => !users.some(({ name }) => dependsOn.includes(name)))) {
      if (used === undefined || !(isCloned(user) || isCloned(used))) continue;
      const changed = withResource(group, { ...user, dependsOn: [...user.dependsOn, used.name] });
      const isAcyclic = orderByDependency(group.name, changed.resources).refusals.length === 0;
      if (isAcyclic && addsWhatIsInEffect([group], [changed], source)) group = changed;
    }
  }
  return group;
}

/** The CIB bans a Pacemaker group as a whole, so only its first member gets possible owners. */
export function withPossibleOwners(whole: MscsGroup, source: LinkSource): MscsGroup {
  const { model, nodes, engine } = source;
  const firstMember = whole.resources.find((item) => !isCloned(item));
  let group = whole;
  for (const resource of whole.resources.filter((item) => isCloned(item) || item === firstMember)) {
    const id = resourceId(group.name, resource.name, engine);
    const banned = model.locations
      .filter((item) => item.score === "-INFINITY" && source.primitives(item.resource)[0] === id)
      .filter(({ role }) => role === undefined)
      .map(({ node }) => node);
    const possibleOwners = nodes.filter((node) => !banned.includes(node));
    if (possibleOwners.length !== 1) continue;
    const changed = withResource(group, { ...resource, possibleOwners });
    if (possibleOwnersOf(changed, nodes).length > 0 && addsWhatIsInEffect([group], [changed], source))
      group = changed;
  }
  return group;
}

const linkFields = ["dependsOn", "runsWith", "startsAfter", "apartFrom"] as const;
type LinkField = (typeof linkFields)[number];

/** Adds the links between groups. */
export function withGroupLinks(all: readonly MscsGroup[], source: LinkSource): MscsGroup[] {
  const groups = new Map(all.map((group) => [group.name, group]));
  for (const [userName, usedName] of linkedGroups(all, source)) {
    for (const field of linkFields) {
      const [user, used] = [groups.get(userName), groups.get(usedName)];
      if (user === undefined || used === undefined || !mayLink(field, user, used)) continue;
      if (leadsTo(groups, usedName, userName)) break;
      const changed = { ...user, [field]: [...(user[field] ?? []), usedName] };
      if (!addsWhatIsInEffect([user, used], [changed, used], source)) continue;
      groups.set(userName, changed);
      if (field === "dependsOn") break;
    }
  }
  return [...groups.values()];
}

/** A group on both nodes cannot be beside a group on one. */
function mayLink(field: LinkField, user: MscsGroup, used: MscsGroup): boolean {
  return field === "startsAfter" || hasOwner(user) || !hasOwner(used);
}

/** Each two groups that a constraint connects, the dependent one first. */
function linkedGroups(groups: readonly MscsGroup[], source: LinkSource): [string, string][] {
  const { model, engine } = source;
  const groupAt = new Map(
    groups.flatMap((group) =>
      [...groupParts(group, engine), ...primitivesOf(model, group.name)].map(({ id }) => [id, group.name]),
    ),
  );
  const pairs = [...model.orders, ...model.colocations].flatMap((constraint): [string, string][] => {
    const [user, used] = resourcesIn(constraint).map((id) => groupAt.get(id));
    return user === undefined || used === undefined || user === used ? [] : [[user, used]];
  });
  return [...new Map(pairs.map((pair) => [pair.join(" "), pair])).values()];
}

function leadsTo(groups: ReadonlyMap<string, MscsGroup>, from: string, to: string): boolean {
  const reached = new Set([from]);
  for (const name of reached)
    for (const next of linkFields.flatMap((field) => groups.get(name)?.[field] ?? [])) reached.add(next);
  return reached.has(to);
}
