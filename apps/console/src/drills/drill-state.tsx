/** A drill's verdict as a badge. */
import { patchRunCondition } from "@bulkhead/api/conditions";
import { State } from "@bulkhead/ui/state.tsx";
import type { Job } from "../jobs/use-job.ts";

export function DrillState({ job }: { job: Job }) {
  const { role, word } = patchRunCondition(job, job.startedAt);
  const isScheduled =
    job.state === "running" &&
    !job.isHeld &&
    !job.canceledBy &&
    !job.patch?.pausedBy &&
    job.steps.every(({ state }) => state === "pending");
  if (isScheduled) return <State role="off" word="Scheduled" />;
  return <State role={role} word={role === "ok" ? "Passed" : role === "bad" ? "Failed" : word} />;
}
