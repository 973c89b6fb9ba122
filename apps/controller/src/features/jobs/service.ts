/** The `jobs` part of the API context: progress, cancellation, and resuming after a restore. */

import type { Actor, JobStepView, JobView, Services } from "@bulkhead/api";
import type { AuditEvent } from "@bulkhead/core/audit";
import { createRefusal, type Refusal } from "@bulkhead/core/fleet";
import { cureBy } from "@bulkhead/core/problems";
import type { JobRow, JobStepRow } from "@bulkhead/db";
import { eventBy, refusalDetail } from "../../base/audit-events.ts";
import type { Base } from "../../base/feature.ts";
import { heldText, isUnfinished, jobDetail, jobLabel } from "./job-kind.ts";
import type { JobRunner } from "./job-runner.ts";
import type { RunningJob } from "./running-job.ts";

export function jobsService({ db, clock }: Pick<Base, "db" | "clock">, runner: JobRunner): Services["jobs"] {
  const view = (row: JobRow): JobView => {
    const job = runner.get(row.id);
    return { ...jobView(row, runner), ...runner.kind(row.kind).details?.(job?.row ?? row) };
  };
  const find = async (id: string) => runner.get(id)?.row ?? (await db.jobs.get(id));
  const control =
    (action: string, apply: (row: JobRow, event: AuditEvent) => Promise<Refusal | null>) =>
    async (actor: Actor, id: string): Promise<JobView | { refusals: Refusal[] } | null> => {
      const row = await find(id);
      if (!row) return null;
      const object = { kind: "job", name: id };
      const event = eventBy(actor, {
        at: clock.nowMs(),
        action,
        object,
        outcome: "done",
        detail: jobDetail(row),
      });
      const refusal = await apply(row, event);
      if (!refusal) return view(row);
      const detail = { ...event.detail, ...refusalDetail([refusal]) };
      await db.audit.append({ ...event, outcome: "refused", detail });
      return { refusals: [refusal] };
    };
  return {
    list: async (query) => (await db.jobs.list(query)).map(view),
    async get(id) {
      const row = await find(id);
      return row && view(row);
    },
    cancel: control("job.cancel", async (row, event) => {
      const job = runner.get(row.id);
      return job ? await runner.cancel(job, event, () => cancelRefusal(job, runner)) : notRunning(row);
    }),
    resume: control("job.resume", async (row, event) =>
      (await runner.release(row.id, event)) ? null : notHeld(row),
    ),
  };
}

const heldCancelEffect =
  "The job ends, and nothing is sent to any machine. What it has already changed stays as it is.";

function jobView(stored: JobRow, runner: JobRunner): JobView {
  const running = runner.get(stored.id);
  const { input: _input, steps, ...row } = running?.row ?? stored;
  const job = row.state === "running" ? running : null;
  return {
    ...row,
    message: job?.isRetrying
      ? "Interrupted by an error and retrying. See the controller's log."
      : row.message,
    ...(job?.isHeld && row.canceledBy === null && { isHeld: true, message: heldText(row.id) }),
    cancel: job && {
      effect: job.isHeld ? heldCancelEffect : job.kind.cancelEffect,
      refusal: cancelRefusal(job, runner),
    },
    steps: steps.map((step) => {
      // The step of canceled maintenance stays pending.
      const isStopped = row.state === "running" ? step.state === "failed" : step.state !== "done";
      const actions = (isStopped && runner.kind(row.kind).actions?.(step)) || [];
      return { ...stepView(step, job), ...(actions.length > 0 && { actions }) };
    }),
  };
}

function stepView(step: JobStepRow, job: RunningJob | null): JobStepView {
  const { name, clusters, state, message, startedAt, finishedAt } = step;
  const view = { name, clusters, state, message, startedAt, finishedAt };
  if (!job || !isUnfinished(step)) return view;
  if (job.isHeld)
    return state === "running"
      ? { ...view, state: "blocked", message: "In progress when the backup was made." }
      : view;
  const blocker = job.blocker(step);
  if (blocker) return { ...view, state: "queued", message: `Queued behind ${jobLabel(blocker)}.` };
  const status = job.kind.status(job, step);
  return status ? { ...view, state: status.isBlocked ? "blocked" : state, message: status.text } : view;
}

function cancelRefusal(job: RunningJob, runner: JobRunner): Refusal | null {
  const { row, kind } = job;
  if (row.state !== "running") return notRunning(row);
  if (row.canceledBy !== null)
    return cannotCancel(row, {
      reason: `${row.canceledBy} has already canceled it.`,
      cure: "Wait for it to stop.",
    });
  if (runner.held().includes(job)) return null;
  if (row.parentId !== null)
    return cannotCancel(row, {
      reason: `It is part of job ${row.parentId.slice(0, 8)}.`,
      cure: "Cancel that job instead.",
    });
  const why = kind.cancelRefusal?.(job);
  return why ? cannotCancel(row, why) : null;
}

function notRunning(row: JobRow): Refusal {
  return cannotCancel(row, { reason: "It is no longer running.", cure: "Check its result: bulkhead jobs" });
}

function cannotCancel({ id }: JobRow, why: Pick<Refusal, "reason" | "cure">): Refusal {
  const message = `Job ${id.slice(0, 8)} cannot be canceled`;
  return createRefusal("B-job-cancel", [], { message, ...why });
}

function notHeld({ id, parentId }: JobRow): Refusal {
  return createRefusal("B-job-resume", [], {
    message: `Job ${id.slice(0, 8)} cannot be resumed`,
    reason:
      parentId === null ? "It is not held after a restore." : `It is part of job ${parentId.slice(0, 8)}.`,
    ...cureBy("Check its state", { kind: "show", what: "job", name: parentId ?? id }),
  });
}
