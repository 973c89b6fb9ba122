/** Each cluster's version, which is that of its last successful release, and the problem of hosts that differ from it. */

import { createProblem, type Problem } from "@bulkhead/core/problems";
import { hasVersion } from "@bulkhead/core/releases";
import type { Db, JobRow } from "@bulkhead/db";
import { wlbsClusters } from "../../base/plan-clusters.ts";
import { installedOn } from "../../base/reports/last-inventory.ts";
import type { LiveStateOptions } from "../patching/live-state.ts";
import { migrationDataOf } from "./stored-release.ts";

/** By cluster. */
export type Versions = Map<string, string>;

/** Takes a release that has succeeded. */
export function recordVersion(versions: Versions, row: JobRow): void {
  const { target } = migrationDataOf(row);
  if (target) versions.set(row.subject, target.version);
}

export async function loadVersions(db: Pick<Db, "jobs">, versions: Versions): Promise<void> {
  for (const row of await db.jobs.latest("release", "done")) recordVersion(versions, row);
}

export function versionProblems(
  { fleetCache, live, runner }: LiveStateOptions,
  versions: Versions,
): Problem[] {
  if (versions.size === 0) return [];
  const releasing = new Set(runner.running("release").map(({ row }) => row.subject));
  return wlbsClusters(fleetCache.applied?.plan).flatMap(({ cluster, hosts }) => {
    const wanted = versions.get(cluster);
    if (wanted === undefined || releasing.has(cluster)) return [];
    return hosts.flatMap(({ node }) => {
      const installed = installedOn(fleetCache.node(node), live, cluster);
      if (hasVersion(installed, wanted)) return [];
      const { version = null, unfinished = null } = installed ?? {};
      return createProblem(
        "version-differs",
        { kind: "wlbs", name: cluster },
        {
          key: `version ${node}`,
          subject: { kind: "node", name: node },
          args: { node, cluster, wanted, version, unfinished },
        },
      );
    });
  });
}
