/** Finds a replicated database in the deployed plan, and reads its live state. */
import type { DatabaseTarget, Missing } from "@bulkhead/api";
import {
  type ClusterView,
  type DeclaredDatabase,
  declaredDatabases,
  type GroupView,
  groupViewOf,
  type InstanceView,
  type MscsPolicy,
} from "@bulkhead/core/mscs";
import { serviceId } from "@bulkhead/core/services";
import type { Base } from "../../base/feature.ts";
import { mscsPairs } from "../../base/plan-clusters.ts";
import { mergedView, nodeReports } from "../../base/reports/pair-reports.ts";
import type { CommandsFeature } from "../commands/feature.ts";
import { resolveNames } from "../commands/mscs/resolve-names.ts";
import type { JobRunner } from "../jobs/job-runner.ts";
import type { AskSources } from "../nodes/ask-database.ts";
import type { SnapshotBuilder } from "../status/snapshot.ts";
import type { BackupsFeature } from "./backups/monitor.ts";

export interface Sources extends AskSources, Pick<Base, "db" | "clock" | "feed" | "failures"> {
  runner: JobRunner;
  backups: BackupsFeature;
  mscs: Pick<CommandsFeature["mscs"], "command">;
  snapshots: Pick<SnapshotBuilder, "now">;
}

export interface Database extends Pick<DeclaredDatabase, "group" | "resource"> {
  /** The service's ID. */
  id: string;
  pair: MscsPolicy;
  /** Both nodes, the preferred one first. */
  nodes: string[];
  /** How requests to the nodes name it. */
  target: { group: string; resource: string };
}

export interface LiveDatabase {
  view: ClusterView;
  group: GroupView;
  instances: readonly InstanceView[];
  /** The node on which the primary is online. */
  primary: string | null;
}

export function databasesOf({ fleetCache }: Pick<Base, "fleetCache">): Database[] {
  return mscsPairs(fleetCache.applied?.plan).flatMap((pair) =>
    declaredDatabases(pair).map(({ group, resource }) => ({
      id: serviceId(pair.cluster, group.name),
      pair,
      group,
      resource,
      nodes: [...new Set([...group.preferredOwners, ...pair.nodes.map(({ node }) => node)])],
      target: { group: group.name, resource: resource.name },
    })),
  );
}

export function findDatabase(sources: Pick<Base, "fleetCache">, target: DatabaseTarget): Database | Missing {
  const { cluster, group } = resolveNames(sources.fleetCache, target);
  const all = databasesOf(sources);
  const known = all.filter(({ pair }) => pair.cluster === cluster).map(({ id }) => id);
  return (
    all.find(({ id }) => id === serviceId(cluster, group)) ?? {
      missing: `Replicated PostgreSQL database ${serviceId(cluster, group)}`,
      fix: known.length > 0 ? `Use one of: ${known.join(", ")}.` : "List the services: bulkhead status",
    }
  );
}

/** Null unless a node with quorum has just reported it. */
export function observe(
  { live, clock }: Pick<Base, "live" | "clock">,
  { pair, target }: Database,
): LiveDatabase | null {
  const best = mergedView(nodeReports(pair, live, clock.nowMs()));
  if (!best?.isFresh || !best.view.hasQuorum || best.view.engineBlind !== null) return null;
  const group = groupViewOf(best.view, target.group);
  const resource = group?.resources.find(({ name }) => name === target.resource);
  if (!group || !resource) return null;
  const primary = resource.state === "online" ? resource.owner : null;
  return { view: best.view, group, instances: resource.instances ?? [], primary };
}
