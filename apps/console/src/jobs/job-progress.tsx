/** The progress of any job: its steps, its result, and buttons to cancel it or resume it after a restore. */

import { controlPermission } from "@bulkhead/api/conditions";
import { shellWord } from "@bulkhead/core/fleet";
import { withActions } from "@bulkhead/core/problems";
import { Dialog } from "@bulkhead/ui/dialog.tsx";
import { Notice } from "@bulkhead/ui/notice.tsx";
import { State, type StateRole } from "@bulkhead/ui/state.tsx";
import { TimeAgo } from "@bulkhead/ui/time-ago.tsx";
import { useMutation } from "@tanstack/react-query";
import { type ReactNode, useState } from "react";
import { ActionButton } from "../actions/action-button.tsx";
import { ActionForm } from "../actions/action-form.tsx";
import { harmless } from "../actions/effect.ts";
import { ErrorNotice } from "../api/error-notice.tsx";
import { useTRPC } from "../api/trpc.ts";
import { Advice } from "../how-to-fix.tsx";
import { outsideRole } from "./job-controls.ts";
import { type Job, useRefreshJobs } from "./use-job.ts";

const labels: Record<Job["steps"][number]["state"], { role: StateRole; word: string }> = {
  pending: { role: "off", word: "Not started" },
  queued: { role: "off", word: "Queued" },
  blocked: { role: "warn", word: "Blocked" },
  running: { role: "active", word: "In progress" },
  done: { role: "ok", word: "Done" },
  skipped: { role: "off", word: "Skipped" },
  failed: { role: "bad", word: "Failed" },
  refused: { role: "bad", word: "Refused" },
  canceled: { role: "warn", word: "Canceled" },
};

const waiting = { role: "off", word: "Waiting" } as const;

/** "Cancel database" would not say what is canceled. */
const nameOf = (kind: Job["kind"]): string =>
  kind === "database" || kind === "backup" ? "job" : kind.replace("-", " ");

interface JobProgressProps {
  job: Job;
  /** More content at the end of a step's row. */
  details?: (step: Job["steps"][number]) => ReactNode;
}

export function JobProgress({ job, details }: JobProgressProps) {
  const completed = job.steps.filter(({ state }) => state === "done" || state === "skipped").length;
  return (
    <div className="grid gap-3">
      {job.isHeld ? (
        <HeldNotice job={job} />
      ) : job.message ? (
        <Notice role={labels[job.state].role}>
          <Advice of={job.message} />
        </Notice>
      ) : null}
      <div className="rounded-md border bg-surface">
        <div
          className="h-1 overflow-hidden rounded-t-md bg-line"
          role="progressbar"
          aria-label="Steps completed"
          aria-valuenow={completed}
          aria-valuemin={0}
          aria-valuemax={job.steps.length}
        >
          <div
            className="h-full bg-ok transition-[width] duration-200"
            style={{ width: `${(100 * completed) / Math.max(1, job.steps.length)}%` }}
          />
        </div>
        <ol aria-label={job.title} className="divide-y">
          {job.steps.map((step, position) => (
            <li key={position} className="flex flex-wrap items-baseline gap-x-4 gap-y-0.5 px-4 py-2.5">
              <span className="w-44 font-medium wrap-anywhere">{step.name}</span>
              <State
                {...(step.state === "pending" && job.patch?.isWaitingForAdmin ? waiting : labels[step.state])}
                className="w-28"
              />
              <div className="min-w-0 flex-1 basis-52 text-muted wrap-anywhere">
                <StepMessage step={step} />
              </div>
              {details?.(step)}
            </li>
          ))}
        </ol>
      </div>
      {job.state === "running" ? (
        <div className="flex flex-wrap items-center justify-between gap-2">
          <p className="text-dense text-muted">
            Started by {job.by} <TimeAgo at={job.startedAt} />.
            {job.canceledBy ? ` Canceled by ${job.canceledBy}, and stopping.` : null}
          </p>
          <CancelButton job={job} />
        </div>
      ) : null}
    </div>
  );
}

function StepMessage({ step: { message, actions } }: { step: Job["steps"][number] }) {
  const fix = message ?? "";
  return <Advice of={actions ? withActions(fix, actions) : fix} />;
}

function HeldNotice({ job }: { job: Job }) {
  const { id, kind } = job;
  const resume = useMutation(useTRPC().jobs.resume.mutationOptions({ onSettled: useRefreshJobs() }));
  return (
    <>
      <Notice role="warn">
        This job is held, because it was restored from a backup. It may have finished or been canceled since.
        Resume it only if it is still wanted.
      </Notice>
      <ErrorNotice error={resume.error} />
      <div>
        <ActionButton
          needs={controlPermission(kind)}
          disabled={resume.isPending}
          blockedBy={outsideRole(job)}
          onClick={() => resume.mutate({ id })}
        >
          Resume {nameOf(kind)}
        </ActionButton>
      </div>
    </>
  );
}

function CancelButton({ job: { id, kind, cancel, isHeld } }: { job: Job }) {
  const [isOpen, setOpen] = useState(false);
  const close = () => setOpen(false);
  const mutation = useMutation(useTRPC().jobs.cancel.mutationOptions({ onSuccess: close }));
  if (!cancel) return null;
  const name = nameOf(kind);
  return (
    <>
      <ActionButton
        needs={controlPermission(kind)}
        blockedBy={cancel.refusal && `${cancel.refusal.reason} ${cancel.refusal.cure}`}
        onClick={() => setOpen(true)}
      >
        Cancel {name}
      </ActionButton>
      <Dialog open={isOpen} onClose={close} title={`Cancel this ${name}?`}>
        <ActionForm
          lines={[harmless(cancel.effect)]}
          shell={`bulkhead ${kind === "deployment" ? "deployments" : "jobs"} cancel ${shellWord(id.slice(0, 8))}`}
          button={`Cancel ${name}`}
          closeButton={isHeld ? "Keep it held" : "Keep running"}
          waiting="Canceling"
          command={mutation}
          onSend={() => mutation.mutate({ id })}
          onClose={close}
        />
      </Dialog>
    </>
  );
}
