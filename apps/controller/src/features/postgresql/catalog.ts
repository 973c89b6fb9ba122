/** Finds the replicated databases of the active plan, and their state in Pacemaker. */
import type { DatabaseTarget, Missing } from "@bulkhead/api";
import { isSameName, type ObjectRef, serviceId } from "@bulkhead/core/fleet";
import {
  type ClusterView,
  type DeclaredDatabase,
  declaredDatabases,
  type GroupView,
  type InstanceView,
  type MscsPolicy,
} from "@bulkhead/core/mscs";
import type { Base } from "../../base/feature.ts";
import type { FleetCache } from "../../base/fleet-cache.ts";
import { mscsPairs } from "../../base/plan-clusters.ts";
import { mergedView, nodeReports } from "../../base/reports/pair-reports.ts";

export interface Database extends DeclaredDatabase {
  /** The ID of its service. */
  id: string;
  pair: MscsPolicy;
}

export const databaseIn = (pair: MscsPolicy, declared: DeclaredDatabase): Database => ({
  ...declared,
  pair,
  id: serviceId(pair.cluster, declared.group.name),
});

/** The database's fields in a request to a node. */
export const targetOf = ({ group, resource }: DeclaredDatabase): { group: string; resource: string } => ({
  group: group.name,
  resource: resource.name,
});

/** Cached, because every snapshot needs the list and policies are immutable. */
const known = new WeakMap<MscsPolicy, Database[]>();

/** The first one of each group. */
export function deployedDatabases({ applied }: FleetCache): Database[] {
  return mscsPairs(applied?.plan).flatMap((pair) => {
    const databases =
      known.get(pair) ??
      declaredDatabases(pair)
        .filter(({ group }, index, all) => all[index - 1]?.group !== group)
        .map((declared) => databaseIn(pair, declared));
    known.set(pair, databases);
    return databases;
  });
}

/** Null if the group exists, but has no replicated database. Names may be in any case. */
export function findDatabase(fleetCache: FleetCache, target: DatabaseTarget): Database | Missing | null {
  const isMeant = (pair: MscsPolicy, group: { name: string }): boolean =>
    isSameName(pair.cluster, target.cluster) && isSameName(group.name, target.group);
  if (!mscsPairs(fleetCache.applied?.plan).some((pair) => pair.groups.some((group) => isMeant(pair, group))))
    return {
      missing: `Group ${serviceId(target.cluster, target.group)}`,
      fix: "To list the services, run: bulkhead status",
    };
  return deployedDatabases(fleetCache).find(({ pair, group }) => isMeant(pair, group)) ?? null;
}

export function requireDatabase(fleetCache: FleetCache, target: DatabaseTarget): Database | Missing {
  return (
    findDatabase(fleetCache, target) ?? {
      missing: `A replicated database in ${serviceId(target.cluster, target.group)}`,
      fix: "This works only for a resource of type replicatedPostgresql.",
    }
  );
}

export interface DatabaseState {
  /** Null without a current report. */
  view: ClusterView | null;
  seen: GroupView | undefined;
  instances: readonly InstanceView[];
  primary: string | null;
}

export function stateOf(
  { live, clock }: Pick<Base, "live" | "clock">,
  { pair, group, resource }: Database,
): DatabaseState {
  const best = mergedView(nodeReports(pair, live, clock.nowMs()));
  const view = best?.isFresh && best.view.engineBlind === null ? best.view : null;
  const seen = view?.groups.find(({ name }) => name === group.name);
  const instances = seen?.resources.find(({ name }) => name === resource.name)?.instances ?? [];
  const primary = instances.find(({ role, state }) => role === "primary" && state === "online")?.node ?? null;
  return { view, seen, instances, primary };
}

/** What a refusal about the database names. */
export const objectsOf = ({ pair, group }: Database): ObjectRef[] => [
  { kind: "mscs-cluster", name: pair.cluster },
  { kind: "group", name: group.name },
];
