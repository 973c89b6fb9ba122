/** The job of an agent update, with one step per node. Its subject is the release to install. */
import { clustersOfNode } from "@bulkhead/core/plan";
import type { JobRow } from "@bulkhead/db";
import type { FleetCache } from "../../base/fleet-cache.ts";
import { type NewStep, newJob } from "../jobs/job-kind.ts";

export function updateJob(
  release: string,
  job: Pick<JobRow, "by" | "startedAt"> & { steps: readonly NewStep[] },
): JobRow {
  return newJob({ kind: "agent-update", subject: release, title: `Update agents to ${release}`, ...job });
}

export function updateStep(node: string, fleetCache: FleetCache): NewStep {
  return { name: node, clusters: [...clustersOfNode(fleetCache.policyOf(node))], nodes: [node] };
}
