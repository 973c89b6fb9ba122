/** Jobs: long-running controller work, with steps and a result. */
import type { Refusal } from "@bulkhead/core/fleet";
import type { FixAction } from "@bulkhead/core/problems";
import type { Actor, Page } from "./context.ts";
import type { PatchRunView } from "./context-patch.ts";
import type { ReleaseView } from "./context-releases.ts";

export const jobKinds = [
  "deployment",
  "key-rotation",
  "agent-update",
  "patch-run",
  "maintenance",
  "drill",
  "database",
  "backup",
  "release",
  "restart",
] as const;
export const jobStates = ["running", "done", "failed", "canceled"] as const;

export interface JobView {
  /** A deployment and its job have the same ID. */
  id: string;
  kind: (typeof jobKinds)[number];
  /** A deployment's plan hash, the cluster of a key rotation or release, an agent update's release, a patch run's update, the node in maintenance, a drill's `gentle` or `hard`, or the ID of a database's service. */
  subject: string;
  title: string;
  /** The job that started this one as part of its own work. Child jobs are not listed. */
  parentId: string | null;
  by: string;
  state: (typeof jobStates)[number];
  /** The result, and what is left to do. */
  message: string | null;
  /** Set as soon as cancellation is requested. The job stays `running` until it has stopped safely. */
  canceledBy: string | null;
  /** Present while a job from a restored backup waits to be resumed or canceled. Its state is `running`. */
  isHeld?: boolean;
  /** What canceling would do, and why it is not possible now. Null once the job has finished. */
  cancel: { effect: string; refusal: Refusal | null } | null;
  startedAt: number;
  finishedAt: number | null;
  steps: JobStepView[];
  /** Present for patch runs and maintenance, whose steps are named after their machines. */
  patch?: PatchRunView;
  /** Present for releases. */
  release?: ReleaseView;
}

export interface JobStepView {
  name: string;
  /** The clusters and pairs that the step affects. */
  clusters: string[];
  /**
   * `queued`: waiting for another job. `blocked`: waiting for someone to fix a problem. `skipped`: there was nothing to do.
   * `pending` in a finished job: never started.
   */
  state:
    | "pending"
    | "queued"
    | "blocked"
    | "running"
    | "done"
    | "skipped"
    | "failed"
    | "refused"
    | "canceled";
  /** What the step is waiting for, or its result. */
  message: string | null;
  /** The actions that an admin can take after this result. */
  actions?: FixAction[];
  startedAt: number | null;
  finishedAt: number | null;
}

interface JobQuery extends Page {
  kind?: JobView["kind"] | undefined;
  subject?: string | undefined;
  state?: JobView["state"] | undefined;
  /** The clusters of a limited role. */
  within?: readonly string[];
}

export interface JobsContext {
  /** Newest first. */
  list(query: JobQuery): Promise<JobView[]>;
  get(id: string): Promise<JobView | null>;
  /** Returns once the request is stored; null if there is no such job. Refusal: B-job-cancel. Refused attempts are audited too. */
  cancel(actor: Actor, id: string): Promise<JobView | { refusals: Refusal[] } | null>;
  /** Continues a held job. Refusal: B-job-resume. */
  resume(actor: Actor, id: string): Promise<JobView | { refusals: Refusal[] } | null>;
}
