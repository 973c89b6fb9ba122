/**
 * Computes the start order of a group's resources (rule R26, KB 171791). Dependencies must be acyclic and
 * within one group; they start first and stop last. A Pacemaker group is a sequence, so the resources are
 * sorted topologically.
 */
import {
  createRefusal,
  defineMessages,
  type Message,
  type Objects,
  type Refusal,
} from "../../fleet/index.ts";

/** The fields of a resource that the sort needs. */
interface Dependent {
  name: string;
  dependsOn: readonly string[];
}

export interface DependencyOrder<R> {
  /** In start order. Independent resources keep their order from the file. Empty if there are refusals. */
  ordered: R[];
  refusals: Message<Refusal>[];
}

function objectsOf(group: string, resources: readonly string[]): Objects {
  return [["group", group], ...resources.map((name): Objects[number] => ["resource", name])];
}

const say = defineMessages({
  "unknown-dependency": (group: string, resource: string, missing: string) =>
    createRefusal("R26", objectsOf(group, [resource]), {
      about: [missing],
      message: `Resource ${resource} of group ${group} depends on ${missing}, which is not a resource of that group`,
      reason:
        "A group moves as a unit, so a resource can only depend on resources in the same group (KB 171791).",
      fix: `Add a resource ${missing} to group ${group}, or remove ${missing} from dependsOn of ${resource}.`,
    }),
  "dependency-cycle": (group: string, cycle: readonly string[]) =>
    createRefusal("R26", objectsOf(group, cycle), {
      message: `The resources of group ${group} have a circular dependency: ${[...cycle, cycle[0]].join(" -> ")}`,
      reason: "Dependencies start first, so none of these could ever be started (KB 171791).",
      fix: "Remove one of these dependencies.",
    }),
});

/** Sorts dependencies first. Refuses (R26) an unknown name, a resource that depends on itself, and a cycle. */
export function orderByDependency<R extends Dependent>(
  group: string,
  resources: readonly R[],
): DependencyOrder<R> {
  const unknown = unknownDependencies(group, resources);
  if (unknown.length > 0) return { ordered: [], refusals: unknown };
  const ordered: R[] = [];
  const started = new Set<string>();
  let waiting = [...resources];
  while (waiting.length > 0) {
    const next = waiting.find((resource) => resource.dependsOn.every((name) => started.has(name)));
    if (next === undefined)
      return { ordered: [], refusals: [say("dependency-cycle", group, cycleAmong(waiting))] };
    ordered.push(next);
    started.add(next.name);
    waiting = waiting.filter((resource) => resource !== next);
  }
  return { ordered, refusals: [] };
}

/** The names along one cycle, or none. Unknown names are ignored. */
export function findCycle(items: readonly Dependent[]): string[] {
  const waiting = items.filter(({ dependsOn }) => items.some(({ name }) => dependsOn.includes(name)));
  return waiting.length === items.length ? cycleAmong(waiting) : findCycle(waiting);
}

function unknownDependencies(group: string, resources: readonly Dependent[]): Message<Refusal>[] {
  const known = new Set(resources.map((resource) => resource.name));
  return resources.flatMap((resource) =>
    resource.dependsOn
      .filter((name) => !known.has(name))
      .map((name) => say("unknown-dependency", group, resource.name, name)),
  );
}

/**
 * Every waiting resource depends on another waiting one, so following the first such edge must lead to a
 * cycle.
 */
function cycleAmong(waiting: readonly Dependent[]): string[] {
  const byName = new Map(waiting.map((resource) => [resource.name, resource]));
  const path: string[] = [];
  let at = waiting[0]?.name;
  while (at !== undefined && !path.includes(at)) {
    path.push(at);
    at = byName.get(at)?.dependsOn.find((name) => byName.has(name));
  }
  return at === undefined ? path : path.slice(path.indexOf(at));
}

/** The transitive dependencies of each resource. Expects the resources in start order. */
export function dependenciesOf(resources: readonly Dependent[]): Map<string, Set<string>> {
  const all = new Map<string, Set<string>>();
  for (const { name, dependsOn } of resources) {
    all.set(name, new Set(dependsOn.flatMap((direct) => [direct, ...(all.get(direct) ?? [])])));
  }
  return all;
}

/**
 * True if starting the group as a single sequence is equivalent to using its dependency tree. A sequence
 * restarts everything after a failed resource. That is harmless if each later resource depends on the failed
 * one, or if all of its dependents do, because they restart anyway. Expects the resources in start order.
 */
export function isSequenceSufficient(ordered: readonly Dependent[]): boolean {
  const needs = dependenciesOf(ordered);
  const usersOf = (name: string) =>
    ordered.filter((other) => needs.get(other.name)?.has(name)).map((user) => user.name);
  return ordered.every((later, index) =>
    ordered.slice(0, index).every((earlier) => {
      if (needs.get(later.name)?.has(earlier.name)) return true;
      const users = usersOf(later.name);
      return users.length > 0 && users.every((user) => needs.get(user)?.has(earlier.name));
    }),
  );
}
