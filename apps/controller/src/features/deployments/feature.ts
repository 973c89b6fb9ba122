/** Plans, and their rollout to the nodes. */

import { fleetJsonSchema } from "@bulkhead/spec";
import type { Base, Feature } from "../../base/feature.ts";
import type { ControllersFeature } from "../controllers/feature.ts";
import type { JobsFeature } from "../jobs/feature.ts";
import type { NodesFeature } from "../nodes/feature.ts";
import type { SecretsFeature } from "../secrets/feature.ts";
import type { ServicesFeature } from "../services/feature.ts";
import type { Applier } from "./apply.ts";
import { Reissuer } from "./reissue.ts";
import { isWithheld } from "./restored-bundles.ts";
import { startRollback } from "./rollback.ts";
import { Rollouts } from "./rollout.ts";
import { deploymentsService, intentService, plansService } from "./service.ts";

export interface DeploymentsFeature extends Feature {
  applier: Applier;
  rollouts: Rollouts;
}

interface Uses {
  secrets: SecretsFeature;
  nodes: NodesFeature;
  services: ServicesFeature;
  controllers: ControllersFeature;
  jobs: JobsFeature;
}

let jsonSchema: object | undefined;

export async function startDeployments(
  base: Base,
  { secrets, nodes, services: { verifier, monitor }, controllers, jobs: { runner } }: Uses,
): Promise<DeploymentsFeature> {
  const { hub, bundles } = nodes;
  const { clusterSecrets, namedSecrets, bundleMutex } = secrets;
  const fleet = { ...base, bundles, reportedGeneration: (node: string) => hub.appliedGeneration(node) };
  const rollouts: Rollouts = new Rollouts({
    ...fleet,
    runner,
    hub,
    confirmations: nodes.confirmations,
    verifier,
    roster: controllers.roster,
    startRollback: (job, step) => startRollback(applier, job, step),
  });
  const { signingKey } = base.secrets;
  const applier: Applier = { ...fleet, rollouts, clusterSecrets, namedSecrets, signingKey, bundleMutex };
  const reissuer = new Reissuer({ ...base, applier, runner });
  bundles.isWithheld = (bundle) => isWithheld(fleet, runner, bundle);
  hub.onBundleResult.add((result) => rollouts.onBundleResult(result));
  hub.onStatus.add((node) => rollouts.onStatus(node));
  hub.onOutdatedBundle.add((node) => reissuer.reissue(node));
  const outdated = base.fleetCache.applied?.outdated ?? [];
  if (outdated.length > 0)
    base.log.warn(
      { nodes: outdated },
      "policies from an earlier version are active; apply the fleet file again",
    );
  runner.register(rollouts);
  monitor.deploymentStepOf = (cluster) => rollouts.stepOf(cluster);
  const options = { ...base, applier, runner };
  const services = {
    intent: intentService(options),
    plans: plansService(options),
    deployments: deploymentsService(options),
  };
  return {
    applier,
    rollouts,
    services: () => services,
    // Editors fetch the schema without signing in. It is the same for every fleet.
    routes: (app) => void app.get("/schema/fleet.json", () => (jsonSchema ??= fleetJsonSchema())),
  };
}
