/** Versions 0.1 and 0.2 had no jobs. Each migration here creates the jobs for one kind of work that they left unfinished. */
import { join } from "node:path";
import * as z from "zod";
import type { Base } from "../../base/feature.ts";
import { readIfPresent, writeSecret } from "../../base/secret-files.ts";
import { updateJob, updateStep } from "../../features/agent-updates/update-job.ts";
import { loadRollout, storeRollout } from "../../features/deployments/rollout-job.ts";
import { type RotationState, rotationJob } from "../../features/key-rotation/rotation-job.ts";
import { ClusterSecrets } from "../../features/secrets/cluster-secrets.ts";
import { sealedCopy } from "../../features/secrets/sealed-copy.ts";

export async function importRollouts({ db }: Base): Promise<void> {
  for (const { id } of await db.deployments.unfinished())
    if (!(await db.jobs.get(id))) await storeRollout(db, await loadRollout(db, id));
}

/** They were stored next to the keys, by cluster. */
export async function importKeyRotations({ db, secrets }: Base): Promise<void> {
  // After a takeover, the database's copy is newer than this controller's file.
  await (await ClusterSecrets.open(secrets.directory)).share(sealedCopy(db, secrets.signingKey));
  const file = join(secrets.directory, "cluster-secrets.json");
  const { rotations, ...keys } = JSON.parse((await readIfPresent(file)) ?? "{}") as {
    revision?: number;
    rotations?: Record<string, RotationState>;
  };
  if (!rotations) return;
  const imported = new Set((await db.jobs.latest("key-rotation")).map(({ subject }) => subject));
  for (const [cluster, rotation] of Object.entries(rotations)) {
    if (imported.has(cluster)) continue;
    const job = rotationJob(cluster, rotation);
    await db.jobs.put({ jobs: [job], steps: job.steps });
  }
  // The higher revision makes this file replace the database's copy.
  await writeSecret(file, JSON.stringify({ ...keys, revision: (keys.revision ?? 0) + 1 }));
}

const updateSetting = "agent-update";
const stepStates = { open: "pending", updating: "running", done: "done", failed: "failed" } as const;
const storedUpdate = z.object({
  release: z.string(),
  nodes: z.array(
    z.object({
      node: z.string(),
      state: z.enum(["open", "updating", "done", "failed"]),
      /** When the node entered this state. */
      at: z.number(),
      why: z.string().nullable(),
    }),
  ),
});

export async function importAgentUpdate({ db, fleetCache }: Base): Promise<void> {
  const { data } = storedUpdate.safeParse(JSON.parse((await db.settings.get(updateSetting)) ?? "null"));
  if (!data) return;
  const isImported = (await db.jobs.latest("agent-update")).length > 0;
  if (!isImported && data.nodes.some(({ state }) => state !== "done")) {
    const job = updateJob(data.release, {
      by: "controller",
      startedAt: Math.min(...data.nodes.map(({ at }) => at)),
      steps: data.nodes.map(({ node, state, at, why }) => ({
        ...updateStep(node, fleetCache),
        state: stepStates[state],
        startedAt: state === "open" ? null : at,
        message: why,
      })),
    });
    await db.jobs.put({ jobs: [job], steps: job.steps });
  }
  await db.notes.set(updateSetting, "null");
}
