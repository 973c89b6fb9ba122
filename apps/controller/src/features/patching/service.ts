/** The `patch` part of the API context. */
import type { Actor, Missing, PatchContext, PatchControl } from "@bulkhead/api";
import type { AuditEvent } from "@bulkhead/core/audit";
import { findName, formatList, type Refusal } from "@bulkhead/core/fleet";
import { type PatchPlan, type PatchRequest, planPatch, selectMachines } from "@bulkhead/core/patching";
import { coversCluster } from "@bulkhead/core/people";
import { clustersOfNode } from "@bulkhead/core/plan";
import type { Db, JobRow } from "@bulkhead/db";
import { eventBy, refusalDetail } from "../../base/audit-events.ts";
import { Mutex } from "../../base/mutex.ts";
import { isUnfinished, jobDetail, jobLabel, newJob } from "../jobs/job-kind.ts";
import { type LiveStateOptions, patchFleet, runningRuns } from "./live-state.ts";
import { checkNode, type NodeCommandOptions } from "./node-commands.ts";
import { inputOf, type RunInput, type StepData } from "./stored-run.ts";

type Options = LiveStateOptions & NodeCommandOptions & { db: Pick<Db, "jobs" | "audit"> };
type Within = readonly string[] | null;

export function patchService(options: Options): PatchContext {
  const { db, runner } = options;
  // Two requests for the same machine must not both pass the plan.
  const starts = new Mutex();
  const find = async (id: string) => runner.get(id)?.row ?? (await db.jobs.get(id));
  return {
    plan: (request, within) => plan(options, request, within),
    start: (actor, request, within) =>
      starts.run(async () => {
        const planned = await plan(options, request, within);
        return "missing" in planned ? planned : await start(options, planned, { actor, within });
      }),
    async control(actor, id, verb) {
      const row = await find(id);
      return row && (await control(options, row, { actor, verb }));
    },
    async output(id, node) {
      const steps = (await find(id))?.steps ?? [];
      const name = findName(
        steps.map((step) => step.name),
        node,
      );
      const step = steps.find((each) => each.name === name);
      return step ? await db.jobs.output(step) : null;
    },
  };
}

async function plan(options: Options, request: PatchRequest, within: Within): Promise<PatchPlan | Missing> {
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
  const planned = planPatch(request, { fleet, machines, others, now: clock.nowMs() });
  const isRefused = (name: string): boolean =>
    planned.refusals.some(
      ({ severity, objects: [object] }) => severity === "error" && (object?.name ?? name) === name,
    );
  // An agent that does not know the command would disconnect.
  const asked = machines.filter(
    ({ name, canPatch, isReporting }) => canPatch && isReporting && !isRefused(name),
  );
  const answers =
    request.update === "manual" ? [] : asked.map(({ name }) => refuseNode(options, name, request));
  return { ...planned, refusals: [...planned.refusals, ...(await Promise.all(answers)).flat()] };
}

async function refuseNode(options: Options, name: string, request: PatchRequest): Promise<Refusal[]> {
  const { outcome, message } = await checkNode(options, name, request);
  if (outcome === "accepted") return [];
  return [
    {
      rule: "B-patch-node",
      severity: "error",
      objects: [{ kind: "node", name }],
      message: `${name} cannot run the update`,
      reason: message,
      cure: `Fix that on ${name}, or leave it out of the run.`,
    },
  ];
}

async function start(
  { db, runner, clock }: Options,
  { request, machines, refusals }: PatchPlan,
  { actor, within }: { actor: Actor; within: Within },
): Promise<{ id: string } | { refusals: Refusal[] }> {
  const { targets: _targets, reviewed = [], startAt, endAt, ...settings } = request;
  const targets = machines.map(({ name }) => name);
  const startedAt = clock.nowMs();
  const isManual = settings.update === "manual";
  const what = targets.length === 1 ? targets.join() : `${targets.length} machines`;
  const input: RunInput = {
    settings,
    startAt: Math.max(startAt ?? startedAt, startedAt),
    endAt,
    actor: { kind: actor.kind, id: actor.id, name: actor.name },
    within,
    pausedBy: null,
    isFinished: false,
  };
  const row = newJob({
    kind: isManual ? "maintenance" : "patch-run",
    subject: isManual ? what : settings.update,
    title: `${isManual ? "Maintain" : "Patch"} ${what}`,
    by: actor.name,
    startedAt,
    input,
    steps: reviewed.map(({ name, machineId, role, clusters }) => {
      const data: StepData = { role, machineId, progress: null };
      return { name, clusters, nodes: [name], data };
    }),
  });
  const times = { startAt: new Date(input.startAt).toISOString(), endAt: new Date(endAt).toISOString() };
  const event = jobEvent(row, { actor, at: startedAt, action: "patch.start" });
  event.detail = { ...event.detail, ...settings, ...times, nodes: targets };
  const errors = refusals.filter(({ severity }) => severity === "error");
  if (errors.length > 0) return await refuse(db, event, errors);
  await runner.create(row, event);
  return { id: row.id };
}

const controls = {
  pause: { kind: "patch-run", done: "paused", change: (by: string) => ({ pausedBy: by }) },
  resume: { kind: "patch-run", done: "resumed", change: () => ({ pausedBy: null }) },
  finish: { kind: "maintenance", done: "finished", change: () => ({ isFinished: true }) },
} satisfies Record<
  PatchControl,
  { kind: JobRow["kind"]; done: string; change(by: string): Partial<RunInput> }
>;

async function control(
  { db, runner, clock }: Options,
  row: JobRow,
  { actor, verb }: { actor: Actor; verb: PatchControl },
): Promise<{ id: string } | { refusals: Refusal[] }> {
  const { kind, done, change } = controls[verb];
  const event = jobEvent(row, { actor, at: clock.nowMs(), action: `patch.${verb}` });
  const job = row.kind === kind ? runner.get(row.id) : null;
  if (await job?.updateInput({ ...inputOf(row), ...change(actor.name) }, event)) {
    if (verb !== "pause") await runner.release(row.id, { ...event, action: "job.resume" });
    return { id: row.id };
  }
  const only = kind === "maintenance" ? "maintenance" : "a patch run";
  return await refuse(db, event, [
    {
      rule: "B-patch-state",
      severity: "error",
      objects: [],
      message: `Job ${row.id.slice(0, 8)} cannot be ${done}`,
      reason: row.kind === kind ? "It has ended or was canceled." : `Only ${only} can be ${done}.`,
      cure: `Check its state: bulkhead jobs show ${row.id.slice(0, 8)}`,
    },
  ]);
}

function jobEvent(
  row: JobRow,
  { actor, at, action }: { actor: Actor; at: number; action: string },
): AuditEvent {
  const object = { kind: "job", name: row.id };
  return eventBy(actor, { at, action, object, outcome: "done", detail: jobDetail(row) });
}

async function refuse(
  db: Options["db"],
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
