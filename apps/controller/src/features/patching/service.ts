/** The `patch` part of the API context. */

import type { Actor, Missing, PatchContext, PatchControl } from "@bulkhead/api";
import { findName, type Refusal, render } from "@bulkhead/core/fleet";
import { type PatchPlan, type PatchRequest, planPatch } from "@bulkhead/core/patching";
import type { JobRow } from "@bulkhead/db";
import { jobEvent, refuse } from "../jobs/job-events.ts";
import { namesOf } from "../jobs/job-kind.ts";
import { say } from "./messages.ts";
import { createRun, type NewRun, type NewRunOptions, planFacts, type Within } from "./new-run.ts";
import { checkNode } from "./node-commands.ts";
import { inputOf, type RunInput, type StepData } from "./stored-run.ts";

export function patchService(options: NewRunOptions): PatchContext {
  const { db, runner, starts } = options;
  return {
    plan: (request, within) => plan(options, request, within),
    start: (actor, request, within) =>
      starts.run(async () => {
        const planned = await plan(options, request, within);
        return "missing" in planned ? planned : await createRun(options, runOf(planned), { actor, within });
      }),
    async control(actor, id, verb) {
      const row = await runner.find(id);
      return row && (await control(options, row, { actor, verb }));
    },
    async output(id, node) {
      const steps = (await runner.find(id))?.steps ?? [];
      const name = findName(namesOf(steps), node);
      const step = steps.find((each) => each.name === name);
      return step ? await db.jobs.output(step) : null;
    },
  };
}

async function plan(
  options: NewRunOptions,
  request: PatchRequest,
  within: Within,
): Promise<PatchPlan | Missing> {
  const facts = planFacts(options, request, within);
  if ("missing" in facts) return facts;
  const planned = planPatch(request, facts);
  const isRefused = (name: string): boolean =>
    planned.refusals.some(
      ({ severity, objects: [object] }) => severity === "error" && (object?.name ?? name) === name,
    );
  const asked = facts.machines.filter(({ name, isReporting }) => isReporting && !isRefused(name));
  const answers = (request.update === "manual" ? [] : asked).map(async ({ name }) => {
    const { outcome, message } = await checkNode(options, name, request);
    return outcome === "accepted" ? [] : [render(say("cannot-update", name, message))];
  });
  return { ...planned, refusals: [...planned.refusals, ...(await Promise.all(answers)).flat()] };
}

function runOf({ request, machines, refusals }: PatchPlan): NewRun {
  const isManual = request.update === "manual";
  const what = machines.length === 1 ? namesOf(machines).join() : `${machines.length} machines`;
  return {
    kind: isManual ? "maintenance" : "patch-run",
    subject: isManual ? what : request.update,
    title: `${isManual ? "Maintain" : "Patch"} ${what}`,
    steps: (request.reviewed ?? []).map(({ name, machineId, role, clusters }) => {
      const data: StepData = { role, machineId, progress: null };
      return { name, clusters, nodes: [name], data };
    }),
    request,
    refusals,
  };
}

const controls = {
  pause: { kind: "patch-run", change: (by: string) => ({ pausedBy: by }) },
  resume: { kind: "patch-run", change: () => ({ pausedBy: null }) },
  finish: { kind: "maintenance", change: () => ({ isFinished: true }) },
} satisfies Record<PatchControl, { kind: JobRow["kind"]; change(by: string): Partial<RunInput> }>;

async function control(
  { db, runner, clock }: NewRunOptions,
  row: JobRow,
  { actor, verb }: { actor: Actor; verb: PatchControl },
): Promise<{ id: string } | { refusals: Refusal[] }> {
  const { kind, change } = controls[verb];
  const event = jobEvent(row, actor, { at: clock.nowMs(), action: `patch.${verb}` });
  const job = row.kind === kind ? runner.get(row.id) : null;
  if (await job?.updateInput({ ...inputOf(row), ...change(actor.name) }, event)) {
    if (verb !== "pause") await runner.release(row.id, { ...event, action: "job.resume" });
    return { id: row.id };
  }
  return await refuse(db, event, [render(say("cannot-control", row.id, verb, row.kind !== kind))]);
}
