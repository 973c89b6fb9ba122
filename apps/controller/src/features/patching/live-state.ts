/** Collects the live state on which core decides a patch run. */

import {
  defect,
  hostState,
  type Machine,
  type MachineState,
  type PatchFleet,
  type Progress,
  pairNodeState,
  unknownState,
  witnessState,
} from "@bulkhead/core/patching";
import { coversCluster } from "@bulkhead/core/people";
import { clustersOfNode, type NodePolicy, servicesIn } from "@bulkhead/core/plan";
import type { JobRow, JobStepRow } from "@bulkhead/db";
import type { Base } from "../../base/feature.ts";
import { installedOn, lastInventory } from "../../base/reports/last-inventory.ts";
import { mergedView, nodeReports } from "../../base/reports/pair-reports.ts";
import { isUnfinished, jobLabel } from "../jobs/job-kind.ts";
import type { JobRunner } from "../jobs/job-runner.ts";
import { hostEvidence } from "../services/evidence.ts";
import { nodesOf } from "../status/members.ts";
import { quorateReports } from "../status/mscs/protection.ts";
import type { SnapshotBuilder } from "../status/snapshot.ts";
import { keepalivedVips } from "./keepalived-vips.ts";
import { dataOf, isSuperseded, nodeOf, runKinds } from "./stored-run.ts";

export interface LiveStateOptions extends Pick<Base, "fleetCache" | "live" | "clock"> {
  runner: JobRunner;
  snapshots: Pick<SnapshotBuilder, "now">;
}

export function runningRuns(runner: JobRunner): JobRow[] {
  return runKinds.flatMap((kind) => runner.running(kind)).map(({ row }) => row);
}

/** The machines that jobs have taken and not yet returned. */
export function takenSteps(runner: JobRunner): { row: JobRow; step: JobStepRow; progress: Progress }[] {
  return runningRuns(runner).flatMap((row) =>
    row.steps.flatMap((step) => {
      const { progress, isLeftOut } = dataOf(step);
      const awaitsUndo = row.kind === "release" && isLeftOut && !isSuperseded(row, step);
      return progress && (isUnfinished(step) || awaitsUndo) ? [{ row, step, progress }] : [];
    }),
  );
}

/** `within`: the clusters of a limited role. */
export function patchFleet(options: LiveStateOptions, within: readonly string[] | null): PatchFleet {
  const { services, wlbs, mscs } = options.snapshots.now();
  const isVisible = (cluster: string): boolean => coversCluster({ clusters: within }, cluster);
  return {
    clusters: [...wlbs, ...mscs].map(({ name }) => name).filter(isVisible),
    services: services.filter(({ cluster }) => isVisible(cluster)),
    pairs: mscs.filter(({ name }) => isVisible(name)),
    taken: new Map(takenSteps(options.runner).map(({ row, step }) => [nodeOf(step), jobLabel(row)])),
    pooledUsers(group) {
      const intent = options.fleetCache.applied?.plan.intent;
      const pooled = new Set(
        (intent ? servicesIn(intent) : []).flatMap(({ id, pgbouncer }) => (pgbouncer ? id : [])),
      );
      return services.filter(({ id, uses }) => pooled.has(id) && uses?.includes(group)).map(({ id }) => id);
    },
    machine: (name) => machineOf(options, name),
  };
}

export function machineOf(options: LiveStateOptions, name: string): Machine | null {
  const { fleetCache, live, clock, snapshots } = options;
  const row = fleetCache.node(name);
  if (!row) return null;
  const policy = fleetCache.policyOf(name);
  const inventory = lastInventory(row, live);
  const clusters = clustersOfNode(policy);
  const members =
    policy?.service === "wlbs"
      ? policy.wlbs.hosts.map(({ node }) => node)
      : snapshots.now().mscs.flatMap((pair) => (clusters.includes(pair.name) ? nodesOf(pair) : []));
  const isReporting = live.isFresh(live.get(name), clock.nowMs());
  const state = isReporting ? stateOf(options, name, policy) : unknownState;
  // A keepalived that ran before a reboot must run again before the next machine is taken.
  const isStopped = inventory?.keepalived?.state === "enabled";
  const isSwitching = isReporting && inventory?.keepalived?.isSwitching;
  return {
    name,
    machineId: row.machineId,
    role: policy === null || policy.service === "none" ? null : policy.service,
    clusters,
    peers: members.filter((node) => node !== name),
    isReporting,
    bootId: (isReporting && live.get(name)?.inventory?.system?.bootId) || null,
    installed: installedOn(row, live, clusters[0]),
    hasForeignPair: Boolean(inventory?.foreignPair),
    keepalived: keepalivedVips(options, name, inventory),
    operation: isSwitching ? { verb: "switch" } : membershipChange(options, members),
    ...state,
    defects: { ...state.defects, ...(isStopped && { keepalived: defect("keepalived-stopped", name) }) },
  };
}

/** From the reports, because such an operation outlives the controller, and can be started on a node. */
function membershipChange(
  { live, clock }: LiveStateOptions,
  members: readonly string[],
): Machine["operation"] {
  for (const node of members) {
    const entry = live.get(node);
    if (!live.isFresh(entry, clock.nowMs()) || entry.status.service !== "mscs") continue;
    for (const { state, order } of entry.status.mscs.acts)
      if (state === "running" && (order.verb === "evict" || order.verb === "rebuild"))
        return { verb: order.verb, node: order.object.name };
  }
  return null;
}

function stateOf({ live, clock }: LiveStateOptions, name: string, policy: NodePolicy | null): MachineState {
  const now = clock.nowMs();
  switch (policy?.service) {
    case "wlbs": {
      const host = hostEvidence(policy.wlbs, live, now).find(({ node }) => node === name);
      return host ? hostState(policy.wlbs, host) : unknownState;
    }
    case "mscs": {
      const nodes = nodeReports(policy.mscs, live, now);
      const view = mergedView(nodes)?.view ?? null;
      const operations = nodes.flatMap(({ status, isFresh }) => (isFresh && status?.acts) || []);
      return pairNodeState(policy.mscs, name, { view, reports: quorateReports(nodes), operations });
    }
    case "witness": {
      const status = live.get(name)?.status;
      return witnessState(name, status?.service === "witness" && status.witness.running);
    }
    default:
      return { ...unknownState, standing: "serving" };
  }
}
