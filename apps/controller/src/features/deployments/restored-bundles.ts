/** A node that connects normally gets the bundle that it has missed. After a restore, that could start or undo a change. */
import type { BundleHead } from "@bulkhead/db";
import { isUnfinished } from "../jobs/job-kind.ts";
import type { JobRunner } from "../jobs/job-runner.ts";
import { appliedGeneration, type ProgressSources } from "./node-progress.ts";

export function isWithheld(sources: ProgressSources, runner: JobRunner, bundle: BundleHead): boolean {
  const { node, issuedAt, deploymentId, generation } = bundle;
  const { fleetCache } = sources;
  if (issuedAt >= runner.restoredAt) return false;
  // The node's policy is newer than the backup.
  if (fleetCache.unknownPolicyOf(node)) return (fleetCache.node(node)?.enrolledAt ?? 0) < runner.restoredAt;
  const job = runner.get(deploymentId);
  if (!job?.isHeld || issuedAt < (fleetCache.node(node)?.enrolledAt ?? 0)) return false;
  const isOpen = job.row.steps.some((step) => isUnfinished(step) && step.nodes.includes(node));
  return isOpen && appliedGeneration(sources, node) < generation;
}
