/** Puts the clones and single resources of a hand-written CIB into groups, as an admin would in a fleet file. */
import type { CibClone, CibGroup, CibModel, CibPrimitive } from "../pacemaker/cib-model.ts";
import { decompile, type Origin } from "../pacemaker/decompile-cib.ts";
import { cloneRuns, isTrue, primaryCount } from "../pacemaker/decompile-clone.ts";
import { keptPriority } from "../pacemaker/decompile-kept.ts";
import { linkSource, linksOf } from "../pacemaker/decompile-links.ts";
import { constraintsOf, impliedBy, primitiveLookup } from "../pacemaker/implications.ts";

/** `loose` are the resources outside groups and clones. New groups get a name that is not in `ids`. */
export function withGroups(
  model: CibModel,
  loose: readonly CibPrimitive[],
  { ids, ...origin }: Origin & { ids: readonly string[] },
): CibModel {
  const taken = new Set(ids.map((id) => id.toLowerCase()));
  const groups = chainsOf(model, loose).map((members) =>
    wrapped(
      newGroupName(
        members.map(({ id }) => id),
        taken,
      ),
      members,
    ),
  );
  let grouped = { ...model, groups: [...model.groups, ...groups] };
  for (const clone of model.clones ?? []) {
    if (clone.group !== null) continue;
    const group = onlyUser(grouped, clone, origin) ?? newGroupName([clone.primitive.id], taken);
    grouped = withCloneIn(grouped, clone, group);
  }
  return grouped;
}

/** The meta attributes of a new group, from those of its first member. The scheduler places a group by its own priority. */
export function newGroupMeta({ priority }: Readonly<Record<string, string>>): Record<string, string> {
  return priority === undefined ? {} : { priority };
}

export function wrapped(id: string, members: CibPrimitive[]): CibGroup {
  return { id, meta: newGroupMeta(members[0]?.meta ?? {}), failbackHours: [], startsOffline: false, members };
}

function withCloneIn(model: CibModel, clone: CibClone, group: string): CibModel {
  return {
    ...model,
    clones: (model.clones ?? []).map((item) => (item === clone ? { ...item, group } : item)),
  };
}

/** The one group that runs beside the clone, if listing the clone there adds no constraint. */
function onlyUser(model: CibModel, clone: CibClone, origin: Origin): string | undefined {
  const primitives = primitiveLookup(model);
  const followers = model.colocations
    .filter((item) => item.score === "INFINITY" && primitives(item.with).includes(clone.primitive.id))
    .flatMap(({ resource }) => primitives(resource));
  const users = model.groups.filter((group) => {
    if (!group.members.some(({ id }) => followers.includes(id))) return false;
    const listed = withCloneIn(model, clone, group.id);
    const clones = (listed.clones ?? []).filter((item) => item.group === group.id);
    const source = linkSource(listed, origin);
    const { groups } = decompile({ ...listed, groups: [group], clones }, origin);
    return groups.length > 0 && linksOf(groups, source).every((link) => source.isInEffect(link));
  });
  const [user] = users;
  return users.length === 1 && keptPriority(user?.meta ?? {}) === keptPriority(clone.meta)
    ? user?.id
    : undefined;
}

/**
 * Resources that already start one after another on the same node. A Pacemaker group stops everything after a
 * stopped member, so a chain ends where it branches.
 */
function chainsOf(model: CibModel, loose: readonly CibPrimitive[]): CibPrimitive[][] {
  const primitives = primitiveLookup(model);
  const holds = impliedBy(constraintsOf(model), model);
  const isAfter = (next: string, first: string) => holds({ id: "", first, next });
  const successorsOf = (id: string) => {
    const direct = model.orders
      .filter(({ first, isOptional, isOneWay }) => first === id && !isOptional && !isOneWay)
      .flatMap(({ next }) => primitives(next)[0] ?? []);
    return [...new Set(direct)].filter((next) => !direct.some((other) => isAfter(next, other)));
  };
  const leadersOf = leaderLookup(model);
  const fitsBehind = (next: CibPrimitive, first: CibPrimitive) => {
    const [own, its] = [leadersOf(next.id), leadersOf(first.id)];
    // Only a resource that is alone in its group can migrate live.
    const migrates = [first, next].some(({ meta }) => isTrue(meta["allow-migrate"]));
    const isBeside = own.length > 0 && own.every((id) => id === first.id || its.includes(id));
    return isBeside && !migrates && !its.includes(next.id) && !isAfter(first.id, next.id);
  };
  const after = new Map<CibPrimitive, CibPrimitive>();
  for (const first of loose) {
    const [only, ...others] = successorsOf(first.id);
    const next = loose.find(({ id }) => id === only);
    if (next && others.length === 0 && ![...after.values()].includes(next) && fitsBehind(next, first))
      after.set(first, next);
  }
  const heads = loose.filter((item) => ![...after.values()].includes(item));
  return heads.map((head) => {
    const chain = [head];
    for (let next = after.get(head); next; next = after.get(next)) chain.push(next);
    return chain;
  });
}

/** The resources on a single node that a resource must run beside, directly or not. */
function leaderLookup(model: CibModel): (id: string) => string[] {
  const primitives = primitiveLookup(model);
  const links = model.colocations.filter(({ score, with: other, withRole }) => {
    const clone = model.clones?.find(({ primitive }) => primitives(other).includes(primitive.id));
    const isPrimary = clone && withRole && cloneRuns(clone) === "replicated" && primaryCount(clone) === 1;
    return score === "INFINITY" && (clone === undefined || isPrimary);
  });
  return (id) => {
    const found = new Set([id]);
    for (const at of found)
      for (const link of links.filter(({ resource }) => primitives(resource).includes(at)))
        for (const leader of primitives(link.with)) found.add(leader);
    return [...found].slice(1);
  };
}

/** The common part of the IDs, or else the last one, which is usually the service. Adds the name to `taken`. */
export function newGroupName(ids: readonly string[], taken: Set<string>): string {
  const words = ids.map((id) => id.replace(/^(p|r|prm|pri|prim|res|rsc)[_-]/i, "").split(/(?=[._-])/));
  const last = words.at(-1) ?? [];
  const differs = last.findIndex((word, index) => words.some((other) => other[index] !== word));
  const stem = (differs > 0 ? last.slice(0, differs) : last)
    .join("")
    .replace(/[^A-Za-z0-9_-]/g, "-")
    .slice(0, 50)
    .replace(/^[^A-Za-z]+|[_-]+$/g, "");
  const isFree = (name: string) =>
    name !== "" && !taken.has(name.toLowerCase()) && !ids.some((id) => id.startsWith(`${name}.`));
  const numbered = (count: number) =>
    [stem, "group", count > 1 ? count : ""].filter((part) => part !== "").join("-");
  let name = stem;
  for (let count = 1; !isFree(name); count += 1) name = numbered(count);
  taken.add(name.toLowerCase());
  return name;
}
