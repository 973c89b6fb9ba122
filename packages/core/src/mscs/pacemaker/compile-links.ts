/**
 * Compiles the ordering and colocation between a group's clones and its other resources, and between groups
 * (docs/internals/decisions/0020).
 */
import { isCloned } from "../resources/runs.ts";
import type { MscsGroup, MscsPolicy, MscsResource } from "../types.ts";
import { type CibColocation, type CibOrder, resourceId } from "./cib-model.ts";
import { clonePart, type GroupPart, groupParts, leadPart, plainPart } from "./compile-clone.ts";
import { antiAffinities } from "./compile-group.ts";
import { type Trials, withoutResources } from "./trial.ts";

type Engine = MscsPolicy["engine"];
type Groups = Pick<MscsPolicy, "groups" | "engine">;

interface Links {
  orders: CibOrder[];
  colocations: CibColocation[];
}

export function compileLinks(policy: Groups, trials: Trials): Links {
  const all = policy.groups.flatMap((group) => [
    cloneDependencies(group, policy.engine, trials.isolated),
    { orders: [], colocations: sameOwner(group, policy.engine) },
    groupLinks(group, policy, trials),
  ]);
  return {
    orders: unique(all.flatMap(({ orders }) => orders)),
    colocations: [...antiAffinityLinks(policy), ...unique(all.flatMap(({ colocations }) => colocations))],
  };
}

/** Two fields can ask for the same constraint. The first is the stronger one. */
function unique<Item extends { id: string }>(items: Item[]): Item[] {
  return items.filter(({ id }, index) => items.findIndex((other) => other.id === id) === index);
}

/** A part that is active on both nodes cannot follow a single primary, so it uses the local instance. */
const needsPrimary = (user: GroupPart, used: GroupPart): boolean =>
  used.isPromotable && (user.isSingle || !used.isSingle);

/** The replica of a primary that needs something on one node runs without it. */
const onlyAsPrimary = (user: GroupPart, used: GroupPart): boolean =>
  user.isPromotable && (used.isSingle ? user.isSingle : used.isPromotable);

export function orderAfter(user: GroupPart, used: GroupPart): CibOrder {
  return {
    id: `${user.id}.after.${used.id}`,
    first: used.id,
    next: user.id,
    firstAction: needsPrimary(user, used) ? "promote" : "start",
    nextAction: onlyAsPrimary(user, used) ? "promote" : "start",
  };
}

/** `user` runs only where `used` serves, and pulls it away from a node where it cannot run itself. */
function colocatedWith(
  user: GroupPart,
  used: GroupPart,
  asPrimary = onlyAsPrimary(user, used),
): CibColocation {
  return {
    id: `${user.id}.${asPrimary ? "primary-with" : "with"}.${used.id}`,
    resource: user.id,
    with: used.id,
    score: "INFINITY",
    ...(asPrimary ? { role: "Promoted" } : {}),
    ...(needsPrimary(user, used) ? { withRole: "Promoted" } : {}),
    hasInfluence: true,
  };
}

/** The dependencies within a group that involve a clone. Nothing depends on an `isolated` resource yet. */
function cloneDependencies(group: MscsGroup, engine: Engine, isolated: readonly string[]): Links {
  const idOf = ({ name }: MscsResource) => resourceId(group.name, name, engine);
  const onTrial = group.resources.filter((resource) => isolated.includes(idOf(resource)));
  const established = withoutResources(
    group,
    onTrial.map(({ name }) => name),
  );
  const partOf = (resource: MscsResource) =>
    isCloned(resource) ? clonePart(group.name, resource, engine) : plainPart(idOf(resource));
  const edges = [...established.resources, ...onTrial].flatMap((user) =>
    group.resources
      .filter((used) => user.dependsOn.includes(used.name) && (isCloned(user) || isCloned(used)))
      .map((used) => ({
        user: partOf(user),
        used: partOf(used),
        areClones: isCloned(user) && isCloned(used),
      })),
  );
  return {
    orders: edges.map(({ user, used }) => orderAfter(user, used)),
    colocations: edges
      // A primary follows the clones on both nodes (`sameOwner`), so they must not follow it in turn.
      .filter(({ user, used, areClones }) => areClones && (user.isSingle || !used.isSingle))
      .map(({ user, used }) => colocatedWith(user, used)),
  };
}

/** The owner is a node where every clone of the group serves. */
function sameOwner(group: MscsGroup, engine: Engine): CibColocation[] {
  const parts = groupParts(group, engine);
  const singles = parts.filter(({ isSingle }) => isSingle);
  const [lead] = singles;
  if (lead === undefined) return [];
  return [
    ...singles.flatMap((user, index) => singles.slice(0, index).map((used) => colocatedWith(user, used))),
    ...parts.filter(({ isSingle }) => !isSingle).map((used) => colocatedWith(lead, used, lead.isPromotable)),
  ];
}

function groupLinks(group: MscsGroup, { groups, engine }: Groups, trials: Trials): Links {
  const named = (names: readonly string[] = []) => groups.filter(({ name }) => names.includes(name));
  const own = groupParts(group, engine);
  const lead = leadPart(group, engine);
  const pairs = (names?: readonly string[]) =>
    named(names)
      .flatMap((other) => groupParts(other, engine))
      .flatMap((used) => own.map((user) => ({ user, used })));
  const beside = [...pairs(group.dependsOn), ...pairs(group.runsWith)].filter(({ user, used }) =>
    user.isSingle ? user.id === lead?.id : !used.isSingle,
  );
  // A new group that fails must not move the running groups that it follows.
  const isOnTrial = group.resources.some(({ name }) =>
    trials.essential.includes(resourceId(group.name, name, engine)),
  );
  const follows = beside.map(({ user, used }) => ({
    ...colocatedWith(user, used),
    hasInfluence: !isOnTrial,
  }));
  const apart = named(group.apartFrom).flatMap((other) => {
    const avoided = leadPart(other, engine);
    if (lead === undefined || avoided === undefined) return [];
    return [between({ id: `${group.name}.never-with.${other.name}`, score: "-INFINITY" }, lead, avoided)];
  });
  return {
    orders: [
      ...pairs(group.dependsOn).map(({ user, used }) => orderAfter(user, used)),
      ...pairs(group.startsAfter).map(({ user, used }) => ({
        ...orderAfter(user, used),
        isOneWay: true as const,
      })),
    ],
    colocations: [...follows, ...apart],
  };
}

function antiAffinityLinks({ groups, engine }: Groups): CibColocation[] {
  const leads = new Map(groups.map((group) => [group.name, leadPart(group, engine)]));
  return antiAffinities(groups).flatMap((item) => {
    const [lead, avoided] = [leads.get(item.resource), leads.get(item.with)];
    return lead === undefined || avoided === undefined ? [] : [between(item, lead, avoided)];
  });
}

/** A colocation between the owners of two groups. */
function between(
  { id, score }: Pick<CibColocation, "id" | "score">,
  lead: GroupPart,
  other: GroupPart,
): CibColocation {
  return {
    id,
    resource: lead.id,
    with: other.id,
    score,
    ...(lead.isPromotable ? { role: "Promoted" } : {}),
    ...(other.isPromotable ? { withRole: "Promoted" } : {}),
  };
}
