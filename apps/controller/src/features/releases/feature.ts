/** Releases of an application to a front cluster. They take hosts like a patch run. See docs/guides/releases.md. */
import type { Base, Feature } from "../../base/feature.ts";
import type { NodesFeature } from "../nodes/feature.ts";
import type { PatchingFeature } from "../patching/feature.ts";
import type { StatusFeature } from "../status/feature.ts";
import { CatchUp } from "./catch-up.ts";
import { ReleaseJob } from "./release-job.ts";
import { releaseService } from "./service.ts";
import { loadVersions, versionProblems } from "./versions.ts";

interface Uses {
  nodes: NodesFeature;
  status: StatusFeature;
  patching: PatchingFeature;
}

export async function startReleases(
  base: Base,
  { nodes: { hub }, status: { versions }, patching: { runs } }: Uses,
): Promise<Feature> {
  const options = { ...runs, hub, versions };
  await loadVersions(base.db, versions);
  runs.runner.register(new ReleaseJob(options));
  const services = { releases: releaseService(options) };
  const catchUp = new CatchUp({ ...options, log: base.log, releases: services.releases });
  await catchUp.load();
  return {
    services: () => services,
    problems: () => versionProblems(options, versions),
    tick: () => catchUp.tick(),
    stop: () => catchUp.stop(),
  };
}
