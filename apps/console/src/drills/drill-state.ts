/** A drill's verdict as a badge. */
import { type Condition, patchRunCondition } from "@bulkhead/api/conditions";
import type { Job } from "../jobs/use-job.ts";

export function drillCondition(job: Job): Omit<Condition, "why"> {
  const { role, word } = patchRunCondition(job, job.startedAt);
  const isScheduled =
    job.state === "running" &&
    !job.isHeld &&
    !job.canceledBy &&
    !job.patch?.pausedBy &&
    job.steps.every(({ state }) => state === "pending");
  if (isScheduled) return { role: "off", word: "Scheduled" };
  return { role, word: role === "ok" ? "Passed" : role === "bad" ? "Failed" : word };
}
