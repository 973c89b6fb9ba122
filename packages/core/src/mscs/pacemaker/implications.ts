/**
 * Decides whether some constraints already have the effect of another one. Admins write the same dependency in
 * many ways: on a group or its first member, directly or through a chain, one by one or as a set.
 */
import type { CibColocation, CibLocation, CibModel, CibOrder } from "./cib-model.ts";

export type CibConstraint = CibOrder | CibColocation | CibLocation;

/** The groups and clones that constraints can name. */
type CibLayout = Pick<CibModel, "groups" | "clones">;

/** A relation between two primitives, or between a primitive and a node. */
interface Relation {
  from: string;
  to: string;
}

export function constraintsOf({ locations, orders, colocations }: CibModel): CibConstraint[] {
  return [...locations, ...orders, ...colocations];
}

/** The resources that a constraint names, the dependent one first. */
export function resourcesIn(constraint: CibConstraint): string[] {
  if ("first" in constraint) return [constraint.next, constraint.first];
  return "with" in constraint ? [constraint.resource, constraint.with] : [constraint.resource];
}

/** Maps the ID of a group or clone to its primitives, and any other ID to itself. */
export function primitiveLookup({ groups, clones = [] }: CibLayout): (id: string) => string[] {
  const inside = new Map([
    ...groups.map(({ id, members }) => [id, members.map((member) => member.id)] as const),
    ...clones.map(({ id, primitive }) => [id, [primitive.id]] as [string, string[]]),
  ]);
  return (id) => inside.get(id) ?? [id];
}

/** The test is true for a constraint that adds nothing to `known` and to the groups of `layout`. */
export function impliedBy(
  known: readonly CibConstraint[],
  layout: CibLayout,
): (constraint: CibConstraint) => boolean {
  const primitives = primitiveLookup(layout);
  const edges = new Map<string, Set<string>>();
  for (const { from, to } of [...builtIn(layout), ...known.flatMap((item) => relationsOf(item, primitives))])
    edges.set(from, (edges.get(from) ?? new Set<string>()).add(to));
  const reached = new Map<string, Set<string>>();
  const reach = (from: string) => {
    const found = reached.get(from) ?? new Set(edges.get(from));
    if (!reached.has(from)) for (const at of found) for (const next of edges.get(at) ?? []) found.add(next);
    reached.set(from, found);
    return found;
  };
  return (constraint) => {
    const relations = relationsOf(constraint, primitives);
    return relations.length > 0 && relations.every(({ from, to }) => reach(from).has(to));
  };
}

const step = (id: string, action = "start"): string => `order ${id} ${action}`;
const place = (id: string, role = "Started"): string => `place ${id} ${role}`;

function builtIn({ groups, clones = [] }: CibLayout): Relation[] {
  const inGroups = groups.flatMap(({ meta, members }) =>
    members.slice(1).flatMap(({ id }, index) => {
      const before = members[index]?.id ?? "";
      const beside = { from: place(id), to: place(before) };
      return meta["ordered"] === "false" ? [beside] : [beside, { from: step(before), to: step(id) }];
    }),
  );
  const inClones = clones.flatMap(({ primitive: { id } }) => [
    { from: step(id), to: step(id, "promote") },
    { from: place(id, "Promoted"), to: place(id) },
  ]);
  return [...inGroups, ...inClones];
}

/** Only mandatory orders and colocations form chains. The ends of the other relations are named so that they never meet. */
function relationsOf(constraint: CibConstraint, primitives: (id: string) => string[]): Relation[] {
  if ("first" in constraint) {
    const { first, next, firstAction, nextAction, isOptional, isOneWay } = constraint;
    const kind = isOptional ? "optional " : isOneWay ? "one-way " : "";
    return primitives(first).flatMap((from) =>
      primitives(next).map((to) => ({
        from: kind + step(from, firstAction),
        to: step(to, nextAction) + kind,
      })),
    );
  }
  const own = primitives(constraint.resource).map((id) => place(id, constraint.role));
  if (!("with" in constraint))
    return constraint.score === "-INFINITY" ? [{ from: `ban ${own[0]}`, to: `node ${constraint.node}` }] : [];
  const others = primitives(constraint.with).map((id) => place(id, constraint.withRole));
  const { score } = constraint;
  if (score === "INFINITY") return own.flatMap((from) => others.map((to) => ({ from, to })));
  if (score === "-INFINITY") return [{ from: `never ${own[0]}`, to: `beside ${others[0]}` }];
  const [one, other] = [own[0] ?? "", others[0] ?? ""].sort();
  return score < 0 ? [{ from: `apart ${one}`, to: `beside ${other}` }] : [];
}
