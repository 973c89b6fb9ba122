/** The maintenance windows of machines that a job has taken. They follow from the stored steps, so they survive a restart. */
import type { MaintenanceWindow } from "@bulkhead/core/incidents";
import type { JobRunner } from "../jobs/job-runner.ts";
import { takenSteps } from "./live-state.ts";
import { inputOf, nodeOf } from "./stored-run.ts";

const reasons: Record<string, string> = {
  maintenance: "Maintenance",
  drill: "Drill",
  release: "Release",
  restart: "Restart",
};

export function jobWindows(runner: JobRunner, now: number): MaintenanceWindow[] {
  return takenSteps(runner).flatMap(({ row, step, progress }) => {
    const { settings, endAt } = inputOf(row);
    const { update, reason, drainTimeoutS, updateTimeoutS, healthTimeoutS } = settings;
    if (progress.phase === "manual" && now >= endAt) return [];
    // A held job has no timeouts, and the machine may have been back in service for days.
    if (progress.phase !== "manual" && runner.get(row.id)?.isHeld) return [];
    const beganAt = step.startedAt ?? row.startedAt;
    // Every other phase has its own timeout, so the window lasts as long as the step, and this is only the latest end.
    const latestEnd = beganAt + (drainTimeoutS + updateTimeoutS + 3 * healthTimeoutS) * 1000;
    return {
      name: nodeOf(step),
      reason: reason ?? reasons[row.kind] ?? "Patch run",
      by: row.by,
      beganAt,
      until: update === "manual" && now < endAt ? endAt : latestEnd,
      isAutomatic: true,
      job: row.id,
      ...(progress.phase === "manual" && { isWaitingForAdmin: true as const }),
    };
  });
}
