/** Finds the replicated databases of the active plan, and their state in Pacemaker. */
import type { DatabaseTarget, Missing } from "@bulkhead/api";
import { findName, isSameName, serviceId } from "@bulkhead/core/fleet";
import {
  type ClusterView,
  type Database,
  databasesOf,
  type LiveDatabase,
  liveDatabase,
  type MscsPolicy,
} from "@bulkhead/core/mscs";
import type { Base } from "../../base/feature.ts";
import type { FleetCache } from "../../base/fleet-cache.ts";
import { mscsPairs } from "../../base/plan-clusters.ts";
import { mergedView, nodeReports } from "../../base/reports/pair-reports.ts";

/** Cached, because every snapshot needs the list and policies are immutable. */
const known = new WeakMap<MscsPolicy, Database[]>();

export function deployedDatabases({ applied }: FleetCache): Database[] {
  return mscsPairs(applied?.plan).flatMap((pair) => {
    const databases = known.get(pair) ?? databasesOf(pair);
    known.set(pair, databases);
    return databases;
  });
}

/** `id` may be in any case. */
export function findDatabase(fleetCache: FleetCache, id: string): Database | undefined {
  const all = deployedDatabases(fleetCache);
  const found = findName(
    all.map((one) => one.id),
    id,
  );
  return all.find((one) => one.id === found);
}

export function requireDatabase(
  fleetCache: FleetCache,
  { cluster, group }: DatabaseTarget,
): Database | Missing {
  const id = serviceId(cluster, group);
  const others = deployedDatabases(fleetCache).flatMap((one) =>
    isSameName(one.pair.cluster, cluster) ? one.id : [],
  );
  return (
    findDatabase(fleetCache, id) ?? {
      missing: `Replicated PostgreSQL database ${id}`,
      fix: others.length > 0 ? `Use one of: ${others.join(", ")}.` : "List the services: bulkhead status",
    }
  );
}

export function hasGroup({ applied }: FleetCache, { cluster, group }: DatabaseTarget): boolean {
  return mscsPairs(applied?.plan).some(
    (pair) => isSameName(pair.cluster, cluster) && pair.groups.some(({ name }) => isSameName(name, group)),
  );
}

/** Null unless a node has just reported it. */
export function pairView(
  { live, clock }: Pick<Base, "live" | "clock">,
  { pair }: Database,
): ClusterView | null {
  const best = mergedView(nodeReports(pair, live, clock.nowMs()));
  return best?.isFresh && best.view.engineBlind === null ? best.view : null;
}

/** Null unless a node with quorum has just reported it. */
export function observe(base: Pick<Base, "live" | "clock">, database: Database): LiveDatabase | null {
  return liveDatabase(database, pairView(base, database));
}
