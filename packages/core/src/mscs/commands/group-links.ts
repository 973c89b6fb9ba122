/** Which other groups a command affects, because of the dependencies and placement between groups. */
import type { ClusterView } from "../live/view.ts";
import { replicaAddresses } from "../resources/replica-address.ts";
import type { MscsGroup } from "../types.ts";
import { groupViewOf } from "./objects.ts";

type LinkedGroup = Pick<MscsGroup, "name" | "dependsOn" | "runsWith" | "startsAfter" | "apartFrom">;
interface Pair {
  groups: readonly LinkedGroup[];
}

/** The groups without which this one cannot keep running. They are on its node. */
const neededBy = ({ dependsOn = [], runsWith = [] }: LinkedGroup): string[] => [...dependsOn, ...runsWith];

/** The groups that can be reached from `start`, nearest first and without `start` itself. */
function reachable(
  { groups }: Pair,
  start: string,
  leadsTo: (from: LinkedGroup, to: LinkedGroup) => boolean,
): string[] {
  const found = groups.filter(({ name }) => name === start);
  for (const from of found) found.push(...groups.filter((to) => !found.includes(to) && leadsTo(from, to)));
  return found.slice(1).map(({ name }) => name);
}

/** The groups that stop when this one does. */
export function dependentGroups(pair: Pair, group: string): string[] {
  return reachable(pair, group, (from, to) => neededBy(to).includes(from.name));
}

/** The groups that must run on the same node. */
export function neededGroups(pair: Pair, group: string): string[] {
  return reachable(pair, group, (from, to) => neededBy(from).includes(to.name));
}

/** The groups that must be online before this one can start. */
export function prerequisiteGroups(pair: Pair, group: string): string[] {
  return reachable(pair, group, (from, to) =>
    [...neededBy(from), ...(from.startsAfter ?? [])].includes(to.name),
  );
}

const areTogether = (a: LinkedGroup, b: LinkedGroup): boolean =>
  neededBy(a).includes(b.name) || neededBy(b).includes(a.name);
const areApart = (a: LinkedGroup, b: LinkedGroup): boolean =>
  a.apartFrom?.includes(b.name) === true || b.apartFrom?.includes(a.name) === true;

/** The groups with an owner whose node follows from this group's, in either direction. */
export function tiedGroups(pair: Pair, view: ClusterView, group: string): string[] {
  const hasOwner = ({ name }: LinkedGroup) =>
    groupViewOf(view, name)?.resources.some(({ runs }) => runs !== "both") === true;
  return reachable(
    pair,
    group,
    (a, b) => hasOwner(a) && hasOwner(b) && (areTogether(a, b) || areApart(a, b)),
  );
}

export interface GroupMove {
  group: string;
  to: string;
}

/**
 * The running groups that change nodes when `move` is carried out. Those on the same node come along, and those
 * that must stay apart go the other way.
 */
export function followingMoves(pair: Pair, view: ClusterView, move: GroupMove): GroupMove[] {
  const ownerOf = (name: string) => groupViewOf(view, name)?.owner ?? null;
  const from = ownerOf(move.group);
  if (from === null || from === move.to) return [];
  const running = { groups: pair.groups.filter(({ name }) => ownerOf(name) !== null) };
  return tiedGroups(running, view, move.group).map((group) => ({
    group,
    to: ownerOf(group) === from ? move.to : from,
  }));
}

/** Every other group that a command to this one can stop, start or move. */
export function affectedGroups(pair: Pair, view: ClusterView, group: string): string[] {
  return [
    ...new Set([
      ...tiedGroups(pair, view, group),
      ...dependentGroups(pair, group),
      ...prerequisiteGroups(pair, group),
    ]),
  ];
}

/** The running groups that stop when only one node is left, because they never run beside another running group. */
export function groupsNeedingTwoNodes(pair: Pair, view: ClusterView | null): string[] {
  const isRunning = (name: string) =>
    view?.groups.some((group) => group.name === name && group.owner !== null) === true;
  const apart = pair.groups.filter(({ name, apartFrom }) => isRunning(name) && apartFrom?.some(isRunning));
  return [...new Set(apart.flatMap(({ name }) => [name, ...dependentGroups(pair, name)]))].filter(isRunning);
}

/** Those among them that need the admin's consent. Every drain stops the replica, so its address needs none. */
export function groupsStoppedByDrain(
  pair: { groups: readonly MscsGroup[] },
  view: ClusterView | null,
): string[] {
  const expected = replicaAddresses(pair);
  return groupsNeedingTwoNodes(pair, view).filter((name) => !expected.includes(name));
}
