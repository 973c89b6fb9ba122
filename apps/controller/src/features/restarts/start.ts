/** Creates the job of a rolling restart: for an operator, for a deployment, or for hosts that have missed a change. */
import type { Actor, RestartsContext } from "@bulkhead/api";
import { findName, formatList, type Refusal, render } from "@bulkhead/core/fleet";
import { defaultDurationMs, defaultSettings, refuseTaking } from "@bulkhead/core/patching";
import {
  releaseDefaults,
  releaseOrder,
  sayRestart,
  type WatchedWorker,
  workersToWatch,
} from "@bulkhead/core/releases";
import { settingsId, type WlbsPolicy } from "@bulkhead/core/wlbs";
import type { JobRow } from "@bulkhead/db";
import { wlbsClusters } from "../../base/plan-clusters.ts";
import { controllerActor } from "../deployments/apply.ts";
import type { SettingsRollout } from "../deployments/lane-application.ts";
import { patchFleet } from "../patching/live-state.ts";
import { createRun, type NewRunOptions } from "../patching/new-run.ts";
import { type RestartData, restartDataOf } from "./stored-restart.ts";

interface Restart extends Partial<Pick<JobRow, "id" | "parentId">> {
  cluster: string;
  nodes: readonly string[];
  dataFor?(node: string): Partial<RestartData>;
  workers?: WatchedWorker[];
  refusals?: Refusal[];
}

type Started = ReturnType<typeof createRun>;

/** Longer than the agent waits for systemd. */
const restartTimeoutS = 300;

export function restartsService(options: NewRunOptions): RestartsContext {
  return {
    async start(actor, name) {
      const clusters = wlbsClusters(options.fleetCache.applied?.plan);
      const names = clusters.map(({ cluster }) => cluster);
      const policy = clusters.find(({ cluster }) => cluster === findName(names, name));
      if (!policy)
        return { missing: `WLBS cluster ${name}`, fix: `Available: ${formatList(names) || "none"}.` };
      const { cluster, hosts } = policy;
      const refusal = policy.application
        ? unsafeNow(options, policy)
        : render(sayRestart("no-application", cluster));
      const nodes = hosts.map(({ node }) => node);
      return await create(options, actor, { cluster, nodes, refusals: refusal ? [refusal] : [] });
    },
  };
}

/** A job that is ahead returns the host that it has taken, so a queued restart is checked in its turn. */
function unsafeNow(options: NewRunOptions, { cluster, hosts }: WlbsPolicy): Refusal | null {
  if (options.runner.lockHolder({ clusters: [cluster], nodes: [] })) return null;
  const fleet = patchFleet(options, [cluster]);
  const machines = hosts.flatMap(({ node }) => fleet.machine(node) ?? []);
  const first = releaseOrder(fleet, machines).find(({ standing }) => standing === "serving");
  return first ? refuseTaking(fleet, first) : null;
}

export function restartForDeployment(options: NewRunOptions, rollout: SettingsRollout): Started {
  const { id, deployment, policy, nodes, isUndoable, undoes } = rollout;
  const dataFor = (node: string): Partial<RestartData> => {
    const earlier = undoes?.steps.find(({ name }) => name === node);
    const progress = earlier && restartDataOf(earlier).progress;
    return {
      isAutomatic: true,
      settings: settingsId(policy.application) ?? "",
      isUndoable,
      ...(progress && { undoes: { progress, isReturned: earlier.state === "done" } }),
    };
  };
  const actor = controllerActor(`deployment by ${deployment.by}`);
  const { cluster } = policy;
  const workers = isUndoable ? workersToWatch(patchFleet(options, [cluster]), cluster) : [];
  return create(options, actor, { id, parentId: deployment.id, cluster, nodes, dataFor, workers });
}

/** It takes the settings that the hosts have in their turn, because a deployment may be ahead of it by then. */
export function restartMissed(options: NewRunOptions, cluster: string, nodes: readonly string[]): Started {
  const dataFor = (): Partial<RestartData> => ({ isAutomatic: true });
  return create(options, controllerActor("missed settings"), { cluster, nodes, dataFor });
}

function create(options: NewRunOptions, actor: Actor, restart: Restart): Started {
  const { cluster, nodes, dataFor, workers = [], refusals = [], ...ids } = restart;
  const steps = nodes.map((name) => {
    const { machineId } = options.fleetCache.node(name) ?? {};
    const data: RestartData = {
      role: "wlbs",
      progress: null,
      ...(machineId && { machineId }),
      ...dataFor?.(name),
    };
    return { name, clusters: [cluster], nodes: [name], data };
  });
  if (workers.length > 0)
    steps.push({
      name: "Workers",
      clusters: [cluster],
      nodes: [],
      data: { role: "wlbs", progress: null, workers },
    });
  const request = {
    ...defaultSettings,
    ...releaseDefaults,
    updateTimeoutS: restartTimeoutS,
    update: "script" as const,
    reboot: "never" as const,
    targets: [],
    startAt: null,
    endAt: options.clock.nowMs() + defaultDurationMs(nodes.length),
  };
  const title = `Restart the application of ${cluster}`;
  return createRun(
    options,
    { ...ids, kind: "restart", subject: cluster, title, steps, request, detail: { cluster }, refusals },
    { actor, within: [cluster] },
  );
}
