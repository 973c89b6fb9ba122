/** Patch runs, and maintenance of one machine. Both are jobs. See docs/guides/patching.md. */
import type { Refusal } from "@bulkhead/core/fleet";
import type { PatchPlan, PatchRequest, PatchSettings } from "@bulkhead/core/patching";
import type { Actor, Missing } from "./context.ts";

/** The part of a job's view that only patch runs and maintenance have. */
export interface PatchRunView extends PatchSettings {
  /** What is done on each machine, as a sentence. */
  work: string;
  startAt: number;
  endAt: number;
  pausedBy: string | null;
  /** Maintenance: the machine is out of service, and the admin can work on it. */
  isWaitingForAdmin: boolean;
}

/** `pause` and `resume` are for patch runs, and `finish` is for maintenance. */
export type PatchControl = "pause" | "resume" | "finish";

export interface PatchContext {
  /** `within`: the clusters of a limited role. Other machines are reported as missing. */
  plan(request: PatchRequest, within: readonly string[] | null): Promise<PatchPlan | Missing>;
  /** Plans again, and refuses if that plan has errors. */
  start(
    actor: Actor,
    request: PatchRequest,
    within: readonly string[] | null,
  ): Promise<{ id: string } | { refusals: Refusal[] } | Missing>;
  /** Null if there is no such job. Refusal: B-patch-state. */
  control(
    actor: Actor,
    id: string,
    control: PatchControl,
  ): Promise<{ id: string } | { refusals: Refusal[] } | null>;
  /** The end of the update's output, without control characters. Null if the job has no such machine. */
  output(id: string, node: string): Promise<string | null>;
}
