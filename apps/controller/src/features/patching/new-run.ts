/** Turns a request into a stored and audited job, for patch runs and drills alike. */
import type { Actor, Missing } from "@bulkhead/api";
import type { AuditEvent } from "@bulkhead/core/audit";
import { formatList, type Refusal } from "@bulkhead/core/fleet";
import { type PatchPlan, type PatchRequest, type PlanFacts, selectMachines } from "@bulkhead/core/patching";
import { coversCluster } from "@bulkhead/core/people";
import { clustersOfNode } from "@bulkhead/core/plan";
import type { Db, JobRow } from "@bulkhead/db";
import { eventBy, refusalDetail } from "../../base/audit-events.ts";
import { isUnfinished, jobDetail, jobLabel } from "../jobs/job-kind.ts";
import { type LiveStateOptions, patchFleet, runningRuns } from "./live-state.ts";
import { inputOf, type RunInput } from "./stored-run.ts";

export type NewRunOptions = LiveStateOptions & { db: Pick<Db, "jobs" | "audit"> };
/** The clusters of a limited role. */
export type Within = readonly string[] | null;

export function planFacts(
  options: LiveStateOptions,
  request: PatchRequest,
  within: Within,
): PlanFacts | Missing {
  const { fleetCache, runner, clock } = options;
  const isOwn = (clusters: string[]): boolean =>
    within === null ||
    (clusters.length > 0 && clusters.every((name) => coversCluster({ clusters: within }, name)));
  const nodes = fleetCache.nodes
    .map(({ name }) => ({ name, clusters: clustersOfNode(fleetCache.policyOf(name)) }))
    .filter(({ clusters }) => isOwn(clusters));
  const selected = selectMachines(nodes, request);
  if ("unknown" in selected) {
    const names = [
      ...new Set([...nodes.flatMap(({ clusters }) => clusters), ...nodes.map(({ name }) => name)]),
    ];
    return {
      missing: `Cluster or node ${selected.unknown}`,
      cure: `Available: ${formatList(names) || "none"}.`,
    };
  }
  const fleet = patchFleet(options, within);
  const machines = selected.flatMap(({ name }) => fleet.machine(name) ?? []);
  const others = runningRuns(runner).map((row) => ({
    ...inputOf(row),
    label: jobLabel(row),
    machines: row.steps.filter(isUnfinished).map(({ name }) => name),
  }));
  return { fleet, machines, others, now: clock.nowMs() };
}

export function runInput(
  { targets: _targets, reviewed: _reviewed, startAt, endAt, ...settings }: PatchPlan["request"],
  { actor, within, startedAt }: { actor: Actor; within: Within; startedAt: number },
): RunInput {
  return {
    settings,
    startAt: Math.max(startAt ?? startedAt, startedAt),
    endAt,
    actor: { kind: actor.kind, id: actor.id, name: actor.name },
    within,
    pausedBy: null,
    isFinished: false,
  };
}

/** Starts the job, unless one of its plan's `refusals` is an error. Both outcomes are audited. */
export async function createRun(
  { db, runner }: NewRunOptions,
  row: JobRow,
  { actor, action, detail, refusals }: { actor: Actor; action: string; detail: object; refusals: Refusal[] },
): Promise<{ id: string } | { refusals: Refusal[] }> {
  const { startAt, endAt } = inputOf(row);
  const times = { startAt: new Date(startAt).toISOString(), endAt: new Date(endAt).toISOString() };
  const event = jobEvent(row, { actor, at: row.startedAt, action });
  event.detail = {
    ...event.detail,
    ...detail,
    ...times,
    nodes: [...new Set(row.steps.map(({ name }) => name))],
  };
  const errors = refusals.filter(({ severity }) => severity === "error");
  if (errors.length > 0) return await refuse(db, event, errors);
  await runner.create(row, event);
  return { id: row.id };
}

export function jobEvent(
  row: JobRow,
  { actor, at, action }: { actor: Actor; at: number; action: string },
): AuditEvent {
  const object = { kind: "job", name: row.id };
  return eventBy(actor, { at, action, object, outcome: "done", detail: jobDetail(row) });
}

export async function refuse(
  db: NewRunOptions["db"],
  event: AuditEvent,
  refusals: Refusal[],
): Promise<{ refusals: Refusal[] }> {
  await db.audit.append({
    ...event,
    outcome: "refused",
    detail: { ...event.detail, ...refusalDetail(refusals) },
  });
  return { refusals };
}
