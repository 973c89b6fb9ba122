/** Status labels for patch runs and releases, and the permissions for jobs. */
import type { Permission } from "@bulkhead/core/people";
import type { JobView } from "../context-jobs.ts";
import type { Condition } from "./condition.ts";

/** The permission that starts each kind of job. */
export const jobPermissions: Record<JobView["kind"], Permission> = {
  deployment: "deploy",
  "key-rotation": "deploy",
  "agent-update": "enrol",
  "patch-run": "operate",
  maintenance: "operate",
  drill: "operate",
  database: "deploy",
  backup: "operate",
  release: "release",
  restart: "operate",
};

/** The permission that cancels or resumes a job. A releaser can only start one. */
export function controlPermission(kind: JobView["kind"]): Permission {
  return kind === "release" ? "operate" : jobPermissions[kind];
}

export function patchRunCondition(
  { state, canceledBy, isHeld, patch, release, steps }: JobView,
  now: number,
): Pick<Condition, "role" | "word"> {
  if (state === "done") return { role: "ok", word: "Done" };
  if (state === "canceled") return { role: "off", word: "Canceled" };
  const has = (...states: string[]): boolean => steps.some((step) => states.includes(step.state));
  if (state === "failed" && release) return { role: "bad", word: "Failed" };
  if (state === "failed")
    return has("failed", "refused") ? { role: "bad", word: "Halted" } : { role: "warn", word: "Out of time" };
  if (canceledBy !== null) return { role: "active", word: "Canceling" };
  if (isHeld) return { role: "warn", word: "Held" };
  if (release?.isUndone) return { role: "warn", word: "Undoing" };
  if (patch?.isWaitingForAdmin) return { role: "off", word: "Ready for your work" };
  const isWorking = has("running", "blocked");
  if (patch?.pausedBy)
    return isWorking ? { role: "active", word: "Pausing" } : { role: "off", word: "Paused" };
  if (!isWorking && patch && patch.startAt > now) return { role: "off", word: "Scheduled" };
  return { role: "active", word: "In progress" };
}
