/** The job of a key rotation, with one step per phase. It stores key IDs only. The keys stay in `ClusterSecrets`. */
import type { KeyRotation } from "@bulkhead/api";
import type { JobRow, JobStepRow } from "@bulkhead/db";
import type { Base } from "../../base/feature.ts";
import { wlbsClusters } from "../../base/plan-clusters.ts";
import { newJob } from "../jobs/job-kind.ts";
import type { ClusterSecrets } from "../secrets/cluster-secrets.ts";

const stepNames = { add: "Accept the new key", sign: "Sign with the new key", drop: "Delete the old key" };
const phases = ["add", "sign", "drop"] as const;
export type Phase = (typeof phases)[number];

export interface StepProgress {
  phase: Phase;
  /** When the step started, or the previous one finished. */
  since: number;
  /** The generation of each host's bundle for this step. Null until the bundles are issued. */
  generations: Record<string, number> | null;
}

type StepData = Omit<StepProgress, "since">;

export const keyIdOf = ({ input }: JobRow): number => (input as { keyId: number }).keyId;

export function progressOf(job: JobRow, { data, startedAt, position }: JobStepRow): StepProgress {
  return { ...(data as StepData), since: startedAt ?? job.steps[position - 1]?.finishedAt ?? job.startedAt };
}

/** The key IDs that hosts get in this phase. Keys that are already in a later phase stay as they are. */
export function keyIdsIn(phase: Phase, keyId: number, current: readonly number[]): readonly number[] {
  if (phase === "add") return current;
  return phase === "sign" ? [keyId, ...current.filter((id) => id !== keyId)] : [keyId];
}

export type RotationState = Pick<KeyRotation, "keyId" | "step" | "startedAt" | "stepSince" | "by"> &
  Pick<StepProgress, "generations">;

/** A job that starts at `step`. The steps before it are marked as done. */
export function rotationJob(cluster: string, rotation: RotationState): JobRow {
  const { keyId, by, startedAt, step, stepSince, generations } = rotation;
  const first = step === "done" ? phases.length : phases.indexOf(step);
  return newJob({
    kind: "key-rotation",
    subject: cluster,
    title: `Rotate the heartbeat key of ${cluster}`,
    input: { keyId },
    by,
    startedAt,
    ...(step === "done" ? { state: "done", finishedAt: stepSince } : {}),
    steps: phases.map((phase, index) => ({
      name: stepNames[phase],
      clusters: [cluster],
      nodes: [],
      data: { phase, generations: index === first ? generations : null } satisfies StepData,
      ...(index < first ? { state: "done", finishedAt: stepSince } : {}),
    })),
  });
}

/** A job for a cluster whose new key is already stored. `keyIds` shows whether hosts may already be signing with it. */
export function jobForKeys(
  cluster: string,
  keyIds: readonly number[],
  { by, now }: { by: string; now: number },
): JobRow {
  const keyId = Math.max(...keyIds);
  const step = keyIds[0] === keyId ? "sign" : "add";
  return rotationJob(cluster, { keyId, step, by, startedAt: now, stepSince: now, generations: null });
}

/**
 * Creates jobs for the clusters that have two keys but no running job. That happens after a crash between storing key and job, or
 * when only the database was restored.
 */
export async function recoverRotations(
  { db, fleetCache, clock }: Base,
  clusterSecrets: ClusterSecrets,
): Promise<void> {
  const latest = new Map((await db.jobs.latest("key-rotation")).map((job) => [job.subject, job]));
  for (const { cluster } of wlbsClusters(fleetCache.applied?.plan)) {
    const keyIds = clusterSecrets.heartbeatKeyIds(cluster);
    const job = latest.get(cluster);
    // A rotation that was canceled after a restore keeps both keys.
    const isCanceled = job?.state === "canceled" && keyIdOf(job) === Math.max(...keyIds);
    if (keyIds.length <= 1 || job?.state === "running" || isCanceled) continue;
    const recovered = jobForKeys(cluster, keyIds, { by: "controller", now: clock.nowMs() });
    await db.jobs.put({ jobs: [recovered], steps: recovered.steps });
  }
}
