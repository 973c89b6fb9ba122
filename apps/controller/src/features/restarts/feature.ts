/** Rolling restarts of a front cluster's application. They take hosts like a release. See docs/guides/application-settings.md. */
import type { Base, Feature } from "../../base/feature.ts";
import type { DeploymentsFeature } from "../deployments/feature.ts";
import type { PatchingFeature } from "../patching/feature.ts";
import { OutdatedHosts } from "./outdated-hosts.ts";
import { RestartJob } from "./restart-job.ts";
import { restartForDeployment, restartsService } from "./start.ts";

export async function startRestarts(
  base: Base,
  { deployments, patching: { runs } }: { deployments: DeploymentsFeature; patching: PatchingFeature },
): Promise<Feature> {
  const outdated = new OutdatedHosts(runs);
  for (const row of await base.db.jobs.latest("restart")) outdated.record(row, row.state);
  for (const isChild of [false, true]) runs.runner.register(new RestartJob({ ...runs, outdated }, isChild));
  deployments.rollouts.startRestart = (rollout) => restartForDeployment(runs, rollout);
  const services = { restarts: restartsService(runs) };
  return { services: () => services, tick: () => outdated.catchUp(), problems: () => outdated.problems() };
}
