/** Compiles an MSCS group to a Pacemaker group and its ordering, location and anti-affinity constraints. */

import { render } from "../../fleet/index.ts";
import { isSequenceSufficient, orderByDependency } from "../resources/dependencies.ts";
import { isCloned } from "../resources/runs.ts";
import { sharesBeforeAddresses } from "../resources/share-order.ts";
import type { GroupPriority, MscsGroup, MscsPolicy, MscsResource } from "../types.ts";
import {
  type CibColocation,
  type CibGroup,
  type CibLocation,
  type CibOrder,
  resourceId,
} from "./cib-model.ts";
import { compileResource } from "./compile-resource.ts";
import { guardedAgent } from "./guarded-agents.ts";
import { isolatedPrimitive, type Trials, withoutFencing, withoutResources } from "./trial.ts";

/** Score of the first preferred owner. Each following owner gets half of the previous score. */
const firstOwnerScore = 100;
/**
 * Stronger than an owner preference but weaker than stickiness, because anti-affinity is a soft rule in MSCS.
 */
const antiAffinityScore = -500;
/**
 * Added on both nodes for a group with anti-affinity. The scheduler treats a node with a negative score as
 * unavailable, and would leave a failed group where it is.
 */
const baseScore = 5000;

/** The values that MSCS uses. Pacemaker places groups with higher priorities first. */
export const priorities: Readonly<Record<GroupPriority, number>> = {
  high: 3000,
  medium: 2000,
  low: 1000,
  noAutoStart: 0,
};

export interface GroupOptions {
  trials: Trials;
  /** Disks and NFS shares keep their stock agents and their place in the group, as when a cluster is adopted. */
  keepsStockAgents?: true;
}

type GroupContext = GroupOptions & Pick<MscsPolicy, "engine">;

/**
 * Throws on invalid dependencies, which the planner rejects first (R26). `stickiness` is the score that keeps
 * a group on its node.
 */
export function compileGroup(target: GroupContext, group: MscsGroup, stickiness: number): CibGroup {
  const { engine, trials, keepsStockAgents } = target;
  const ordered = memberSequence(target, group);
  const movesGroup = (resource: MscsResource) =>
    isCritical(resource) && !trials.isolated.includes(resourceId(group.name, resource.name, engine));
  return {
    id: group.name,
    meta: {
      ...stickinessMeta(engine, group, stickiness),
      priority: String(priorities[group.priority]),
      ...(isSequenceSufficient(ordered) ? {} : { ordered: "false" }),
    },
    failbackHours: group.failback.allow ? hourSpans(group.failback.windowHours) : [],
    startsOffline: group.priority === "noAutoStart",
    members: ordered.map((resource, index) => {
      const id = resourceId(group.name, resource.name, engine);
      const stock = compileResource(id, resource, {
        group,
        engine,
        mayStayStopped: index > 0 && !ordered.slice(index + 1).some(movesGroup),
      });
      const member = keepsStockAgents ? stock : { ...stock, agent: guardedAgent(stock.agent) };
      if (trials.isolated.includes(id)) return isolatedPrimitive(member, resource);
      return trials.essential.includes(id) ? withoutFencing(member, resource) : member;
    }),
  };
}

/**
 * The start sequence without the clones, and with the isolated resources at its end, where their failure stops
 * no other member.
 */
function memberSequence(
  { engine, trials, keepsStockAgents }: GroupContext,
  whole: MscsGroup,
): MscsResource[] {
  const clones = whole.resources.filter(isCloned).map(({ name }) => name);
  const group = clones.length === 0 ? whole : withoutResources(whole, clones);
  const isolated = group.resources
    .map(({ name }) => name)
    .filter((name) => trials.isolated.includes(resourceId(group.name, name, engine)));
  if (keepsStockAgents) return dependencySequence(group);
  if (isolated.length === 0) return startSequence(group);
  return [
    ...startSequence(withoutResources(group, isolated)),
    ...orderByDependency(group.name, group.resources).ordered.filter(({ name }) => isolated.includes(name)),
  ];
}

/**
 * One ordering constraint per dependency, for a group that cannot start as a single sequence
 * (docs/internals/decisions/0009).
 */
export function orderingConstraints(target: GroupContext, group: MscsGroup): CibOrder[] {
  const { engine } = target;
  const ordered = memberSequence(target, group);
  if (isSequenceSufficient(ordered)) return [];
  return ordered.flatMap(({ name, dependsOn }) =>
    dependsOn.map((first) => ({
      id: `${group.name}.${name}-after-${first}`,
      first: resourceId(group.name, first, engine),
      next: resourceId(group.name, name, engine),
    })),
  );
}

/**
 * Location constraints: descending scores for the preferred owners, and a ban for each node that one of the
 * resources may not run on. `isApart` is true if the group shares an anti-affinity class with another group.
 */
export function ownerLocations(group: MscsGroup, nodes: readonly string[], isApart: boolean): CibLocation[] {
  const possible = possibleOwnersOf(group, nodes);
  const may = (isApart ? possible : []).map((node) => ({
    id: baseId(group.name, node),
    resource: group.name,
    node,
    score: baseScore,
  }));
  const prefers = group.preferredOwners.map((node, index) => ({
    id: `${group.name}-prefers-${node}`,
    resource: group.name,
    node,
    score: Math.max(1, Math.floor(firstOwnerScore / 2 ** index)),
  }));
  const never = nodes
    .filter((node) => !possible.includes(node))
    .map((node) => ({
      id: `${group.name}-not-on-${node}`,
      resource: group.name,
      node,
      score: "-INFINITY" as const,
    }));
  return [...may, ...prefers, ...never];
}

/** ID of the location constraint that gives a group its base score on a node. It is not a preference. */
export function baseId(group: string, node: string): string {
  return `${group}-may-be-on-${node}`;
}

/** The nodes that are possible owners of every resource in the group, in the order of `nodes`. */
export function possibleOwnersOf(
  group: { resources: readonly Pick<MscsResource, "possibleOwners">[] },
  nodes: readonly string[],
): string[] {
  return nodes.filter((node) =>
    group.resources.every(
      ({ possibleOwners }) => possibleOwners.length === 0 || possibleOwners.includes(node),
    ),
  );
}

/**
 * Creates one constraint for each two groups that share a class: the lower-ranked group avoids the
 * higher-ranked one, which the scheduler places first. With constraints in both directions, it would place
 * the lower-ranked group first and ignore where the other one runs.
 */
export function antiAffinities(groups: readonly MscsGroup[]): CibColocation[] {
  return groups.flatMap((group) =>
    groups
      .filter((other) => ranksBefore(groups, other, group) && sharesAntiAffinity(group, other))
      .map((other) => ({
        id: `${group.name}-apart-from-${other.name}`,
        resource: group.name,
        with: other.name,
        score: antiAffinityScore,
      })),
  );
}

/** True if the two groups share an anti-affinity class. */
function sharesAntiAffinity(a: MscsGroup, b: MscsGroup): boolean {
  return a.name !== b.name && a.antiAffinity.some((name) => b.antiAffinity.includes(name));
}

/** True if `a` is placed before `b`: by priority, then in the order of the policy. */
function ranksBefore(groups: readonly MscsGroup[], a: MscsGroup, b: MscsGroup): boolean {
  const more = priorities[a.priority] - priorities[b.priority];
  return more > 0 || (more === 0 && groups.indexOf(a) < groups.indexOf(b));
}

/**
 * True if the group fails back as soon as its preferred owner is up. Pacemaker then also immediately undoes a
 * manual move to another node.
 */
export function failsBackImmediately(group: MscsGroup): boolean {
  return group.failback.allow && group.failback.windowHours === null;
}

/**
 * The start order of the resources. Resources that never trigger a failover (action `none` or `restart`)
 * start as late as possible, because everything after them in the sequence stops when they do. Throws on
 * dependencies that violate R26.
 */
export function startSequence(group: MscsGroup): MscsResource[] {
  return dependencySequence(sharesBeforeAddresses(group));
}

function dependencySequence({ name, resources }: MscsGroup): MscsResource[] {
  const criticalFirst = [
    ...resources.filter(isCritical),
    ...resources.filter((resource) => !isCritical(resource)),
  ];
  const { ordered, refusals } = orderByDependency(name, criticalFirst);
  if (refusals[0] !== undefined) throw new Error(render(refusals[0]).message);
  return ordered;
}

function isCritical({ restart }: MscsResource): boolean {
  return restart.action === "failover";
}

/**
 * Bulkhead does not control the resource defaults of an adopted pair, so each group sets its own stickiness.
 */
function stickinessMeta(
  engine: MscsPolicy["engine"],
  group: MscsGroup,
  stickiness: number,
): Record<string, string> {
  if (failsBackImmediately(group)) return { "resource-stickiness": "0" };
  return engine === "adopted" ? { "resource-stickiness": String(stickiness) } : {};
}

/** [22, 4] -> 22-23 and 0-3. The end hour is exclusive. Equal hours mean that single hour. */
export function hourSpans(window: readonly [number, number] | null): string[] {
  if (window === null) return [];
  const [start, end] = window;
  if (start === end) return [String(start)];
  if (start < end) return [`${start}-${end - 1}`];
  return [`${start}-23`, ...(end > 0 ? [`0-${end - 1}`] : [])];
}
