/** The `jobs` part of the API context: progress, cancellation, and resuming after a restore. */

import type { Actor, JobStepView, JobView, Services } from "@bulkhead/api";
import type { AuditEvent } from "@bulkhead/core/audit";
import { createRefusal, defineMessages, type Message, type Refusal, render } from "@bulkhead/core/fleet";
import { fixBy } from "@bulkhead/core/problems";
import type { JobRow, JobStepRow } from "@bulkhead/db";
import type { Base } from "../../base/feature.ts";
import { jobEvent, refuse } from "./job-events.ts";
import { type CancelRefusal, isUnfinished } from "./job-kind.ts";
import type { JobRunner } from "./job-runner.ts";
import { jobMessage } from "./messages.ts";
import type { RunningJob } from "./running-job.ts";

const say = defineMessages({
  retrying: () => "Interrupted by an error and retrying. See the controller's log.",
  "in-backup": () => "In progress when the backup was made.",
  finished: () => ({ reason: "It is no longer running.", fix: "Check its result: bulkhead jobs" }),
  canceling: (by: string) => ({ reason: `${by} has already canceled it.`, fix: "Wait for it to stop." }),
  child: (parentId: string) => ({
    reason: `It is part of job ${parentId.slice(0, 8)}.`,
    fix: "Cancel that job instead.",
  }),
  "cannot-cancel": (id: string, why: CancelRefusal) =>
    createRefusal("B-job-cancel", [], {
      message: `Job ${id.slice(0, 8)} cannot be canceled`,
      ...render(why),
    }),
  "not-held": ({ id, parentId }: JobRow) =>
    createRefusal("B-job-resume", [], {
      message: `Job ${id.slice(0, 8)} cannot be resumed`,
      reason:
        parentId === null ? "It is not held after a restore." : `It is part of job ${parentId.slice(0, 8)}.`,
      ...fixBy("Check its state", { kind: "show", what: "job", name: parentId ?? id }),
    }),
});

export function jobsService({ db, clock }: Pick<Base, "db" | "clock">, runner: JobRunner): Services["jobs"] {
  const view = (row: JobRow): JobView => jobView(runner.get(row.id)?.row ?? row, runner);
  const control =
    (action: string, apply: (row: JobRow, event: AuditEvent) => Promise<Refusal | null>) =>
    async (actor: Actor, id: string): Promise<JobView | { refusals: Refusal[] } | null> => {
      const row = await runner.find(id);
      if (!row) return null;
      const event = jobEvent(row, actor, { at: clock.nowMs(), action });
      const refusal = await apply(row, event);
      return refusal ? await refuse(db, event, [refusal]) : view(row);
    };
  return {
    list: async (query) => (await db.jobs.list(query)).map(view),
    async get(id) {
      const row = await runner.find(id);
      return row && view(row);
    },
    cancel: control("job.cancel", async (row, event) => {
      const job = runner.get(row.id);
      const refusal = () => cancelRefusal(row, runner);
      return job ? await runner.cancel(job, event, refusal) : refusal();
    }),
    resume: control("job.resume", async (row, event) =>
      (await runner.release(row.id, event)) ? null : render(say("not-held", row)),
    ),
  };
}

const heldCancelEffect =
  "The job ends, and nothing is sent to any machine. What it has already changed stays as it is.";

function jobView(stored: JobRow, runner: JobRunner): JobView {
  const { input: _input, steps, ...row } = stored;
  const kind = runner.kind(stored);
  const job = row.state === "running" ? runner.get(row.id) : null;
  return {
    ...row,
    message: job?.isRetrying ? render(say("retrying")) : row.message,
    ...(job?.isHeld &&
      row.canceledBy === null && { isHeld: true, message: render(jobMessage("held", row.id)) }),
    cancel: job && {
      effect: job.isHeld ? heldCancelEffect : kind.cancelEffect,
      refusal: cancelRefusal(stored, runner),
    },
    steps: steps.map((step) => {
      // The step of canceled maintenance stays pending.
      const isStopped = row.state === "running" ? step.state === "failed" : step.state !== "done";
      const actions = (isStopped && kind.actions?.(step, stored)) || [];
      return { ...stepView(step, job), ...(actions.length > 0 && { actions }) };
    }),
    ...kind.details?.(stored),
  };
}

function stepView(step: JobStepRow, job: RunningJob | null): JobStepView {
  const { name, clusters, state, message, startedAt, finishedAt } = step;
  const view = { name, clusters, state, message, startedAt, finishedAt };
  const showAs = (shown: JobStepView["state"], text: Message) => ({
    ...view,
    state: shown,
    message: render(text),
  });
  if (!job || !isUnfinished(step)) return view;
  if (job.isHeld) return state === "running" ? showAs("blocked", say("in-backup")) : view;
  const blocker = job.blocker(step);
  if (blocker) return showAs("queued", jobMessage("queued", blocker));
  const status = job.kind.status(job, step);
  return status ? showAs(status.isBlocked ? "blocked" : state, status.text) : view;
}

function cancelRefusal({ id }: JobRow, runner: JobRunner): Refusal | null {
  const why = whyNotCancel(runner.get(id), runner);
  return why && render(say("cannot-cancel", id, why));
}

function whyNotCancel(job: RunningJob | null, runner: JobRunner): CancelRefusal | null {
  if (job?.row.state !== "running") return say("finished");
  const { canceledBy, parentId } = job.row;
  if (canceledBy !== null) return say("canceling", canceledBy);
  if (runner.held().includes(job)) return null;
  return parentId === null ? (job.kind.cancelRefusal?.(job) ?? null) : say("child", parentId);
}
