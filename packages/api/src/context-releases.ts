/** Releases of a front cluster's application, which are jobs. See docs/guides/releases.md. */
import type { Refusal } from "@bulkhead/core/fleet";
import type { ReleasePlan, ReleaseRequest } from "@bulkhead/core/releases";
import type { Actor, Missing } from "./context.ts";

/** The part of a job's view that only releases have. Its steps are "Migration", one per host, and after a failure "Undo HOST". */
export interface ReleaseView extends ReleaseRequest {
  /** The cluster's version before the release. Null before its first release, and while the job is queued. */
  previous: string | null;
  isCatchUp: boolean;
  /** The release has failed or was canceled, and hosts are going back or have gone back. */
  isUndone: boolean;
}

/** The end of what the script has printed in one step, without control characters. */
export interface ReleaseOutput {
  step: string;
  node: string;
  output: string;
}

export interface ReleasesContext {
  plan(request: ReleaseRequest): Promise<ReleasePlan | Missing>;
  /** Plans again, and refuses if that plan has errors. */
  start(actor: Actor, request: ReleaseRequest): Promise<{ id: string } | { refusals: Refusal[] } | Missing>;
  /** Only the steps that have output. */
  output(id: string): Promise<ReleaseOutput[]>;
}

export interface RestartsContext {
  /** Restarts the cluster's application on one drained host at a time. */
  start(actor: Actor, cluster: string): Promise<{ id: string } | { refusals: Refusal[] } | Missing>;
}
