/** The `releases` part of the API context. */
import type { Missing, ReleasesContext } from "@bulkhead/api";
import { findName, formatList, render } from "@bulkhead/core/fleet";
import { defaultDurationMs, defaultSettings } from "@bulkhead/core/patching";
import { planRelease, type ReleasePlan, type ReleaseRequest } from "@bulkhead/core/releases";
import { wlbsClusters } from "../../base/plan-clusters.ts";
import { jobLabel } from "../jobs/job-kind.ts";
import { patchFleet } from "../patching/live-state.ts";
import { say } from "../patching/messages.ts";
import { createRun, type NewRun, type NewRunOptions } from "../patching/new-run.ts";
import { nodeOf, type StepData } from "../patching/stored-run.ts";
import { refuseMigration } from "./earlier-migration.ts";
import { checkScript } from "./script-calls.ts";
import type { WorkersData } from "./stored-release.ts";
import type { Versions } from "./versions.ts";

export type ReleaseOptions = NewRunOptions & { versions: Versions };

export function releaseService(options: ReleaseOptions): ReleasesContext {
  const { db, runner, starts } = options;
  return {
    plan: (request) => plan(options, request),
    start: (actor, request) =>
      starts.run(async () => {
        const planned = await plan(options, request);
        if ("missing" in planned) return planned;
        // A release watches only its own cluster, so that a fault elsewhere cannot undo it.
        return await createRun(options, runOf(options, planned), {
          actor,
          within: [planned.request.cluster],
        });
      }),
    async output(id) {
      const steps = (await runner.find(id))?.steps ?? [];
      const all = steps.map(async (step) => ({
        step: step.name,
        node: nodeOf(step),
        output: await db.jobs.output(step),
      }));
      return (await Promise.all(all)).filter(({ output }) => output !== "");
    },
  };
}

async function plan(options: ReleaseOptions, request: ReleaseRequest): Promise<ReleasePlan | Missing> {
  const clusters = wlbsClusters(options.fleetCache.applied?.plan);
  const names = clusters.map(({ cluster }) => cluster);
  const cluster = findName(names, request.cluster);
  if (cluster === null)
    return { missing: `WLBS cluster ${request.cluster}`, fix: `Available: ${formatList(names) || "none"}.` };
  const holder = options.runner.lockHolder({ clusters: [cluster], nodes: [] });
  return await planNow(options, { ...request, cluster }, holder && jobLabel(holder));
}

/** Also asks whether the last migration has ended, and each host that would be changed whether it has the script. */
export async function planNow(
  options: ReleaseOptions,
  request: ReleaseRequest,
  queuedBehind: string | null,
): Promise<ReleasePlan> {
  const { cluster } = request;
  const fleet = patchFleet(options, [cluster]);
  const policy = wlbsClusters(options.fleetCache.applied?.plan).find((each) => each.cluster === cluster);
  const hosts = (policy?.hosts ?? []).flatMap(({ node }) => fleet.machine(node) ?? []);
  const current = options.versions.get(cluster) ?? null;
  const planned = planRelease(request, { fleet, hosts, current, queuedBehind });
  const isMigrating = planned.migrationHost !== null && queuedBehind === null;
  const earlier = isMigrating ? await refuseMigration(options, cluster) : null;
  if (earlier) return { ...planned, refusals: [...planned.refusals, earlier] };
  const asked = planned.machines.filter(({ skip }) => skip === null);
  const answers = asked.map(async ({ name }) => {
    const { outcome, message } = await checkScript(options, name, queuedBehind !== null);
    return outcome === "accepted" ? [] : [render(say("cannot-release", name, message))];
  });
  return { ...planned, refusals: [...planned.refusals, ...(await Promise.all(answers)).flat()] };
}

function runOf({ clock, fleetCache }: ReleaseOptions, { request, machines, refusals }: ReleasePlan): NewRun {
  const { cluster, version, from: _from, ...timeouts } = request;
  const clusters = [cluster];
  const nodes = machines.map(({ name }) => name);
  const data: StepData = { role: "wlbs", progress: null };
  const endAt = clock.nowMs() + defaultDurationMs(nodes.length);
  const policy = wlbsClusters(fleetCache.applied?.plan).find((each) => each.cluster === cluster);
  const hasWorkers = version !== null && (policy?.workers ?? []).length > 0;
  const workers: WorkersData = { ...data, isWorkers: true };
  return {
    kind: "release",
    subject: cluster,
    title: version === null ? `Catch up ${cluster}` : `Release ${version} to ${cluster}`,
    steps: [
      { name: "Migration", clusters, nodes, data },
      ...nodes.map((name) => {
        const machineId = fleetCache.node(name)?.machineId;
        return { name, clusters, nodes: [name], data: { ...data, machineId } };
      }),
      ...(hasWorkers ? [{ name: "Workers", clusters, nodes, data: workers }] : []),
    ],
    request: {
      ...defaultSettings,
      ...timeouts,
      update: "script",
      reboot: "never",
      targets: [],
      startAt: null,
      endAt,
    },
    release: request,
    detail: request,
    refusals,
  };
}
