/** Replaces a cluster's heartbeat key without interrupting it. */
import type { Base, Feature } from "../../base/feature.ts";
import type { DeploymentsFeature } from "../deployments/feature.ts";
import type { JobsFeature } from "../jobs/feature.ts";
import type { NodesFeature } from "../nodes/feature.ts";
import { KeyRotations } from "./key-rotation.ts";
import { recoverRotations } from "./rotation-job.ts";

export interface KeyRotationFeature extends Feature {
  rotations: KeyRotations;
}

interface Uses {
  nodes: NodesFeature;
  jobs: JobsFeature;
  deployments: DeploymentsFeature;
}

export async function startKeyRotation(
  base: Base,
  { nodes: { hub }, jobs: { runner }, deployments: { applier } }: Uses,
): Promise<KeyRotationFeature> {
  await recoverRotations(base, applier.clusterSecrets);
  const options = { applier, runner, isOnline: (node: string) => hub.isOnline(node) };
  const rotations = new KeyRotations(options, await base.db.jobs.latest("key-rotation"));
  runner.register(rotations);
  return { rotations };
}
