/** Updates agents to the release that this controller serves. */
import type { Base, Feature } from "../../base/feature.ts";
import type { JobsFeature } from "../jobs/feature.ts";
import type { NodesFeature } from "../nodes/feature.ts";
import { AgentUpdates } from "./agent-updates.ts";
import { servedRelease } from "./served-release.ts";
import { agentUpdatesService } from "./service.ts";

export interface AgentUpdatesFeature extends Feature {
  updates: AgentUpdates;
}

export async function startAgentUpdates(
  base: Base,
  { nodes: { hub, safety }, jobs: { runner } }: { nodes: NodesFeature; jobs: JobsFeature },
): Promise<AgentUpdatesFeature> {
  const { db, fleetCache, secrets } = base;
  const { signingKey } = secrets;
  const options = { ...base, hub, safety, runner, signingKey, readRelease: servedRelease };
  const updates = new AgentUpdates(options, (await db.jobs.latest("agent-update")).at(-1) ?? null);
  runner.register(updates);
  const services = { agentUpdates: agentUpdatesService(fleetCache, updates) };
  return { updates, services: () => services, tick: () => updates.refreshRelease() };
}
