/** A pair's replicated database, and its live state. This is the only definition of its primary. */
import { type ObjectRef, serviceId } from "../../fleet/index.ts";
import type { ClusterView, GroupView, InstanceView } from "../live/view.ts";
import type { MscsPolicy } from "../types.ts";
import { type DeclaredDatabase, declaredDatabases } from "./declared.ts";

export interface Database extends DeclaredDatabase {
  /** The ID of its service. */
  id: string;
  pair: MscsPolicy;
  /** Both nodes, the preferred one first. */
  nodes: string[];
  /** Its name in a request to a node. */
  target: { group: string; resource: string };
}

export function databaseIn(pair: MscsPolicy, declared: DeclaredDatabase): Database {
  const { group, resource } = declared;
  return {
    ...declared,
    id: serviceId(pair.cluster, group.name),
    pair,
    nodes: [...new Set([...group.preferredOwners, ...pair.nodes.map(({ node }) => node)])],
    target: { group: group.name, resource: resource.name },
  };
}

/** The first one of each group. */
export function databasesOf(pair: MscsPolicy): Database[] {
  return declaredDatabases(pair)
    .filter(({ group }, index, all) => all[index - 1]?.group !== group)
    .map((declared) => databaseIn(pair, declared));
}

/** The objects that a refusal about the database names. */
export const databaseObjects = ({ pair, group }: Database): ObjectRef[] => [
  { kind: "mscs-cluster", name: pair.cluster },
  { kind: "group", name: group.name },
];

export interface LiveDatabase {
  view: ClusterView;
  group: GroupView;
  instances: readonly InstanceView[];
  /** The node on which the only primary is online. */
  primary: string | null;
}

/** Null without quorum: a node that is cut off reports its own primary until it is fenced, while its peer may have promoted another. */
export function liveDatabase(
  { target }: Pick<Database, "target">,
  view: ClusterView | null,
): LiveDatabase | null {
  if (!view?.hasQuorum) return null;
  const group = view.groups.find(({ name }) => name === target.group);
  const resource = group?.resources.find(({ name }) => name === target.resource);
  if (!group || !resource) return null;
  const primary = resource.state === "online" ? resource.owner : null;
  return { view, group, instances: resource.instances ?? [], primary };
}

/** The node that has data of the pair's own, as opposed to a copy of the source. */
export function ownDataNode(live: LiveDatabase | null): string | undefined {
  return live?.instances.find(({ role, canBePromoted }) => role === "primary" || canBePromoted)?.node;
}
