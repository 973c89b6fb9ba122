/** Turns a request into a stored and audited job, for patch runs and drills alike. */

import type { Actor, Missing } from "@bulkhead/api";
import { formatList, type Refusal } from "@bulkhead/core/fleet";
import { type PatchPlan, type PatchRequest, type PlanFacts, selectMachines } from "@bulkhead/core/patching";
import { coversCluster } from "@bulkhead/core/people";
import { clustersOfNode } from "@bulkhead/core/plan";
import type { Db, JobRow } from "@bulkhead/db";
import type { SerialQueue } from "@bulkhead/runtime";
import { jobEvent, refuse } from "../jobs/job-events.ts";
import { isUnfinished, jobLabel, type NewStep, namesOf, newJob } from "../jobs/job-kind.ts";
import { type LiveStateOptions, patchFleet, runningRuns } from "./live-state.ts";
import type { NodeCommandOptions } from "./node-commands.ts";
import { inputOf, type RunInput } from "./stored-run.ts";

export type NewRunOptions = LiveStateOptions &
  NodeCommandOptions & { db: Pick<Db, "jobs" | "audit">; starts: SerialQueue };
/** The clusters of a limited role. */
export type Within = readonly string[] | null;

/** A machine in no cluster needs a role for the whole fleet. */
export function isWithin(within: Within, clusters: readonly string[]): boolean {
  if (within === null) return true;
  return clusters.length > 0 && clusters.every((name) => coversCluster({ clusters: within }, name));
}

export function planFacts(
  options: LiveStateOptions,
  request: PatchRequest,
  within: Within,
): PlanFacts | Missing {
  const { fleetCache, runner, clock } = options;
  const nodes = fleetCache.nodes
    .map(({ name }) => ({ name, clusters: clustersOfNode(fleetCache.policyOf(name)) }))
    .filter(({ clusters }) => isWithin(within, clusters));
  const selected = selectMachines(nodes, request);
  if ("unknown" in selected) {
    const names = new Set([...nodes.flatMap(({ clusters }) => clusters), ...namesOf(nodes)]);
    return {
      missing: `Cluster or node ${selected.unknown}`,
      fix: `Available: ${formatList([...names]) || "none"}.`,
    };
  }
  const fleet = patchFleet(options, within);
  const machines = selected.flatMap(({ name }) => fleet.machine(name) ?? []);
  const others = runningRuns(runner).map((row) => ({
    ...inputOf(row),
    label: jobLabel(row),
    machines: namesOf(row.steps.filter(isUnfinished)),
  }));
  return { fleet, machines, others, now: clock.nowMs() };
}

export interface NewRun
  extends Pick<JobRow, "kind" | "subject" | "title">,
    Partial<Pick<JobRow, "id" | "parentId">>,
    Pick<PatchPlan, "request" | "refusals">,
    Pick<RunInput, "release"> {
  steps: NewStep[];
  /** For the audit event. The default is the run's settings. */
  detail?: object;
}

/** Starts the job, unless one of its plan's `refusals` is an error. Both outcomes are audited. */
export async function createRun(
  { db, runner, clock }: NewRunOptions,
  { request, refusals, detail, release, ...job }: NewRun,
  { actor, within }: { actor: Actor; within: Within },
): Promise<{ id: string } | { refusals: Refusal[] }> {
  const { targets: _targets, reviewed: _reviewed, startAt: wanted, endAt, ...settings } = request;
  // After a restart, the start times decide the order of queued releases, and which one was the last.
  const earlier = release ? runner.running("release").map(({ row }) => row.startedAt + 1) : [];
  const at = Math.max(clock.nowMs(), ...earlier);
  const startAt = Math.max(wanted ?? at, at);
  const by = { kind: actor.kind, id: actor.id, name: actor.name };
  const input: RunInput = { settings, startAt, endAt, actor: by, within, pausedBy: null, isFinished: false };
  const row = newJob({
    ...job,
    by: actor.name,
    startedAt: at,
    input: { ...input, ...(release && { release }) },
  });
  const times = { startAt: new Date(startAt).toISOString(), endAt: new Date(endAt).toISOString() };
  const event = jobEvent(row, actor, {
    at,
    action: `${["drill", "release", "restart"].includes(job.kind) ? job.kind : "patch"}.start`,
  });
  const nodes = [...new Set(release ? row.steps.flatMap((step) => step.nodes) : namesOf(row.steps))];
  event.detail = { ...event.detail, ...(detail ?? settings), ...times, nodes };
  const errors = refusals.filter(({ severity }) => severity === "error");
  if (errors.length > 0) return await refuse(db, event, errors);
  await runner.create(row, event);
  return { id: row.id };
}
