/** Builds the fleet file that reverts one deployment and keeps everything that was deployed since. */
import type { UndoFile } from "@bulkhead/api";
import { changedClusters } from "@bulkhead/core/deployments";
import { formatList, getOwn, isSameJson, type Refusal, shellWord } from "@bulkhead/core/fleet";
import { shortHash } from "@bulkhead/core/format";
import type { Db, DeploymentRow } from "@bulkhead/db";
import type { FleetCache } from "../../base/fleet-cache.ts";
import { emptyFleet } from "./planning/plans.ts";
import { readFleet } from "./planning/read-fleet.ts";
import { inThread } from "./planning/thread.ts";
import { cannotUndo } from "./refusals.ts";

interface Sources {
  db: Pick<Db, "deployments" | "plans">;
  fleetCache: FleetCache;
}

export async function undoFile(
  { db, fleetCache }: Sources,
  { id, planId, planHash }: DeploymentRow,
): Promise<UndoFile | { refusals: Refusal[] }> {
  const refuse = (reason: string, fix: string) => ({ refusals: [cannotUndo(id, { reason, fix })] });
  const nothing = (reason: string) => refuse(reason, "To see what was deployed, run: bulkhead deployments");
  // A key rotation deploys the active plan again.
  if ((await db.deployments.firstOf(planHash))?.id !== id)
    return nothing("It did not change the fleet file.");
  const [plan, head] = [await db.plans.get(planId), fleetCache.applied?.row];
  if (!plan || !head) throw new Error(`The plan of deployment ${id} is missing.`);
  const previous = plan.parentHash === null ? null : await db.deployments.firstOf(plan.parentHash);
  const before = previous && (await db.plans.get(previous.planId));
  const texts = { base: plan.yaml, inForce: head.yaml, wanted: before?.yaml ?? emptyFleet };
  const [base, inForce, wanted] = await Promise.all([texts.base, texts.inForce, texts.wanted].map(intentOf));
  if (!base || !inForce || !wanted)
    return refuse("One of its fleet files can no longer be read.", "Revert the change in the fleet file.");
  const clusters = changedClusters(wanted, base);
  if (clusters.length === 0) return nothing("It did not change any cluster or pair.");
  const versions = { base, inForce, wanted };
  const conflicts = (await inThread("undoneBy", versions)).filter(({ isConflict }) => isConflict);
  if (conflicts.length > 0)
    return refuse(
      `A later deployment changed the same settings: ${formatList(conflicts.map(({ path }) => path))}.`,
      `Undo the later deployment first, or edit the fleet file.${previous ? ` To discard all later changes too, run: bulkhead restore ${shellWord(shortHash(previous.id))}` : ""}`,
    );
  const yaml = await inThread("mergedText", texts, versions);
  const merged = await intentOf(yaml);
  if (isSameJson(merged, inForce)) return nothing("Its changes have already been reverted.");
  const removesOne = clusters.some((name) => !getOwn(merged?.wlbs, name) && !getOwn(merged?.mscs, name));
  return { yaml, base: head.hash, clusters, removesCluster: removesOne };
}

/** The ID of the plan that was active before this deployment. */
export async function planIdBefore(
  { deployments, plans }: Sources["db"],
  id: string,
): Promise<string | undefined> {
  const deployment = await deployments.get(id);
  const parentHash = deployment && (await plans.get(deployment.planId))?.parentHash;
  return parentHash ? (await deployments.firstOf(parentHash))?.planId : undefined;
}

/** For files whose values have all been deployed. */
async function intentOf(yaml: string) {
  const parsed = await readFleet(yaml, [yaml]);
  return parsed.ok ? parsed.intent : null;
}
