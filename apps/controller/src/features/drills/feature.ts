/** Drills, which rehearse failures on the real fleet. Core decides every step; see docs/guides/readiness.md. */

import type { MaintenanceWindow } from "@bulkhead/core/incidents";
import { pairTimeLimits } from "@bulkhead/core/mscs";
import type { Base, Feature } from "../../base/feature.ts";
import { registerReport } from "../../base/report-route.ts";
import type { ClusterEventsFeature } from "../cluster-events/feature.ts";
import type { JobRunner } from "../jobs/job-runner.ts";
import type { MaintenanceFeature } from "../maintenance/feature.ts";
import type { PatchingFeature } from "../patching/feature.ts";
import { takenSteps } from "../patching/live-state.ts";
import type { PeopleFeature } from "../people/feature.ts";
import type { ServicesFeature } from "../services/feature.ts";
import { DrillJob } from "./drill-job.ts";
import { drillPage } from "./report-page.ts";
import { drillsService } from "./service.ts";
import { drillDataOf } from "./stored-drill.ts";

interface Uses {
  people: PeopleFeature;
  services: ServicesFeature;
  clusterEvents: ClusterEventsFeature;
  maintenance: MaintenanceFeature;
  patching: PatchingFeature;
}

export function startDrills(
  base: Base,
  { people, services: { outside, observers }, clusterEvents: { proofs }, maintenance, patching }: Uses,
): Feature {
  const options = { ...patching.runs, ...base, outside, observers, proofs };
  options.runner.register(new DrillJob(options));
  maintenance.addWindows(() => failoverWindows(options.runner, base));
  const drills = drillsService(options);
  return {
    services: () => ({ drills }),
    routes: (app) =>
      registerReport(app, {
        path: "/api/drills",
        actorOf: people.actorOf,
        listCommand: "bulkhead jobs",
        async find(id, { clusters }) {
          const report = await drills.report(id, clusters);
          return report && { name: "drill", at: report.startedAt, json: report, html: drillPage(report) };
        },
      }),
  };
}

/** A machine's own window never hides an outage, but a hard step causes one on purpose. */
function failoverWindows(runner: JobRunner, { clock, fleetCache }: Base): MaintenanceWindow[] {
  const now = clock.nowMs();
  return takenSteps(runner).flatMap(({ row, step, progress: { since } }) => {
    const policy = fleetCache.policyOf(step.name);
    const until = since + pairTimeLimits(policy?.service === "mscs" ? policy.mscs.tokenMs : 0).drillFailover;
    if (!drillDataOf(step).progress?.isFailingOver || now >= until) return [];
    const name = step.clusters.join();
    return { name, reason: "Hard drill", by: row.by, beganAt: since, until, job: row.id };
  });
}
