/** The control that a patch run or maintenance offers in its current state. */
import type { Job } from "./use-job.ts";

export const controlLabels = {
  takeOut: "Take out of service",
  finish: "Return to service",
  pause: "Pause",
  resume: "Resume",
};

export function controlOf({
  state,
  canceledBy,
  isHeld,
  kind,
  patch,
}: Job): "pause" | "resume" | "finish" | null {
  if (state !== "running" || canceledBy !== null || isHeld || !patch) return null;
  if (kind === "maintenance") return patch.isWaitingForAdmin ? "finish" : null;
  return patch.pausedBy === null ? "pause" : "resume";
}

/** A limited role sees a job that also has steps on other clusters, but cannot control it. */
export function outsideRole({ cancel }: Job): string | null {
  return cancel?.refusal?.rule === "B-role-limit" ? `${cancel.refusal.message}.` : null;
}
