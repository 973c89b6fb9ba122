/** A drill's verdict as a badge. */
import type { FleetSnapshot } from "@bulkhead/api";
import { type Condition, patchRunCondition } from "@bulkhead/api/conditions";
import { nodeTarget } from "@bulkhead/core/patching/request";
import type { FixAction } from "@bulkhead/core/problems";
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

/** The action that drills only this machine, even if a cluster has the same name. */
export function drillOf({ wlbs, mscs }: Pick<FleetSnapshot, "wlbs" | "mscs">, node: string): FixAction {
  const clusters = [...wlbs, ...mscs].map(({ name }) => name);
  return { kind: "drill", target: nodeTarget(node, clusters) };
}
