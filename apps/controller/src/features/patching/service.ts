/** The `patch` part of the API context. */

import type { Actor, Missing, PatchContext, PatchControl } from "@bulkhead/api";
import { createRefusal, findName, type Refusal } from "@bulkhead/core/fleet";
import { type PatchPlan, type PatchRequest, planPatch } from "@bulkhead/core/patching";
import { cureBy } from "@bulkhead/core/problems";
import type { JobRow } from "@bulkhead/db";
import type { Mutex } from "../../base/mutex.ts";
import { newJob } from "../jobs/job-kind.ts";
import {
  createRun,
  jobEvent,
  type NewRunOptions,
  planFacts,
  refuse,
  runInput,
  type Within,
} from "./new-run.ts";
import { checkNode, type NodeCommandOptions } from "./node-commands.ts";
import { inputOf, type RunInput, type StepData } from "./stored-run.ts";

type Options = NewRunOptions & NodeCommandOptions & { starts: Mutex };

export function patchService(options: Options): PatchContext {
  const { db, runner, starts } = options;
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
  const facts = planFacts(options, request, within);
  if ("missing" in facts) return facts;
  const planned = planPatch(request, facts);
  const isRefused = (name: string): boolean =>
    planned.refusals.some(
      ({ severity, objects: [object] }) => severity === "error" && (object?.name ?? name) === name,
    );
  // An agent that does not know the command would disconnect.
  const asked = facts.machines.filter(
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
    createRefusal("B-patch-node", [["node", name]], {
      message: `${name} cannot run the update`,
      reason: message,
      cure: `Fix that on ${name}, or leave it out of the run.`,
    }),
  ];
}

async function start(
  options: Options,
  { request, machines, refusals }: PatchPlan,
  { actor, within }: { actor: Actor; within: Within },
): Promise<{ id: string } | { refusals: Refusal[] }> {
  const targets = machines.map(({ name }) => name);
  const startedAt = options.clock.nowMs();
  const input = runInput(request, { actor, within, startedAt });
  const { settings } = input;
  const isManual = settings.update === "manual";
  const what = targets.length === 1 ? targets.join() : `${targets.length} machines`;
  const row = newJob({
    kind: isManual ? "maintenance" : "patch-run",
    subject: isManual ? what : settings.update,
    title: `${isManual ? "Maintain" : "Patch"} ${what}`,
    by: actor.name,
    startedAt,
    input,
    steps: (request.reviewed ?? []).map(({ name, machineId, role, clusters }) => {
      const data: StepData = { role, machineId, progress: null };
      return { name, clusters, nodes: [name], data };
    }),
  });
  return await createRun(options, row, { actor, action: "patch.start", detail: settings, refusals });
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
    createRefusal("B-patch-state", [], {
      message: `Job ${row.id.slice(0, 8)} cannot be ${done}`,
      reason: row.kind === kind ? "It has ended or was canceled." : `Only ${only} can be ${done}.`,
      ...cureBy("Check its state", { kind: "show", what: "job", name: row.id }),
    }),
  ]);
}
