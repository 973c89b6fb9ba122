/**
 * In a pair with `keepSettings`, the admin's constraints take the place of the ones that Bulkhead would write, so
 * their scores, IDs and options stay. Such a constraint belongs to Bulkhead from then on, and is deleted when the
 * fleet file no longer asks for it.
 */
import { isSameJson } from "../../fleet/index.ts";
import { type CibGroup, type CibModel, primitivesOf } from "../pacemaker/cib-model.ts";
import { baseId } from "../pacemaker/compile-group.ts";
import { preferenceConstraints, preferencesOf } from "../pacemaker/decompile-group.ts";
import {
  type CibConstraint,
  constraintsOf,
  impliedBy,
  primitiveLookup,
  resourcesIn,
} from "../pacemaker/implications.ts";

interface KeptConstraints {
  /** IDs of live constraints that stay as they are, in place of compiled ones. */
  standIns: string[];
  /** IDs of live constraints that a Pacemaker group makes redundant. */
  redundant: string[];
  /** IDs of compiled constraints that are not written. */
  omitted: string[];
}

interface KeptSource {
  live: CibModel;
  /** True if Bulkhead owns this live constraint, or is taking over a resource that it names. */
  mayOwn(constraint: CibConstraint): boolean;
  /** True if an admin wrote the primitive with this ID. */
  isKept(id: string): boolean;
}

export function keptConstraints(model: CibModel, source: KeptSource): KeptConstraints {
  const compiled = constraintsOf(model);
  const compiledIds = new Set(compiled.map(({ id }) => id));
  const found = constraintsOf(source.live);
  const candidates = found.filter((item) => !compiledIds.has(item.id) && source.mayOwn(item));
  const redundant = wholly(candidates, impliedBy([], model));
  const wanted = wholly(candidates, impliedBy(compiled, model)).filter((item) => !redundant.includes(item));
  const isCovered = impliedBy(
    [...wanted, ...compiled.filter(({ id }) => found.some((item) => item.id === id))],
    model,
  );
  const preferences = model.groups.flatMap((group) =>
    keptPreferences(group, model, {
      ...source.live,
      locations: source.live.locations.filter((item) => candidates.includes(item)),
    }),
  );
  const covered = [...compiled.filter(isCovered), ...preferences.flatMap(({ replaced }) => replaced)];
  const written = new Set([...found, ...(source.live.rules ?? [])].map(({ id }) => id));
  const isNew = (id: string) => !written.has(id);
  const omitted = idsOf(covered).filter(isNew);
  return {
    standIns: idsOf([...wanted, ...preferences.flatMap(({ standIns }) => standIns)]),
    redundant: idsOf(redundant),
    omitted: [...omitted, ...unneededAids(model, omitted, source).filter(isNew)],
  };
}

const idsOf = (items: readonly { id: string }[]): string[] => [...new Set(items.map(({ id }) => id))];

/** A resource set is read as several constraints with one ID, and counts only if all of them do. */
function wholly(items: readonly CibConstraint[], test: (item: CibConstraint) => boolean): CibConstraint[] {
  const failed = new Set(idsOf(items.filter((item) => !test(item))));
  return items.filter(({ id }) => !failed.has(id));
}

/** The admin's scores stay as long as they rank the nodes like `preferredOwners`. */
function keptPreferences(group: CibGroup, model: CibModel, live: CibModel) {
  const ranking = (from: CibModel) => preferencesOf(from, group).map(({ node }) => node);
  if (ranking(model).length === 0 || !isSameJson(ranking(model), ranking(live))) return [];
  return [{ standIns: preferenceConstraints(live, group), replaced: preferenceConstraints(model, group) }];
}

/**
 * Base scores and the rule against promotion without a score only make Bulkhead's own scores safe. They would
 * change the placement of existing resources, so a group gets them with its first score.
 */
function unneededAids(model: CibModel, omitted: readonly string[], { isKept }: KeptSource): string[] {
  const primitives = primitiveLookup(model);
  const names = new Set([
    ...model.groups.map(({ id }) => id),
    ...(model.clones ?? []).flatMap(({ group }) => group ?? []),
  ]);
  const scores = [...model.locations, ...(model.rules ?? []), ...model.colocations].filter(
    ({ id }) => !omitted.includes(id),
  );
  return [...names].flatMap((name) => {
    const own = idsOf(primitivesOf(model, name));
    const isOwn = (id: string) => primitives(id).some((primitive) => own.includes(primitive));
    const all = scores.filter((item) =>
      ("conditions" in item ? [item.resource] : resourcesIn(item)).some(isOwn),
    );
    const aids = all.filter(
      (item) => item.id.startsWith(baseId(name, "")) || ("conditions" in item && item.score === "-INFINITY"),
    );
    const hasScore = all.some((item) => !aids.includes(item) && typeof item.score === "number");
    return own.some(isKept) && !hasScore ? idsOf(aids) : [];
  });
}
