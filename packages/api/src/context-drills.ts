/** Drills, which are jobs. See docs/guides/readiness.md. */
import type { DrillPlan, DrillReport, DrillRequest } from "@bulkhead/core/drills";
import type { Refusal } from "@bulkhead/core/fleet";
import type { Actor, Missing } from "./context.ts";

/** The clusters of a limited role. */
type Within = readonly string[] | null;

export interface DrillsContext {
  plan(request: DrillRequest, within: Within): Promise<DrillPlan | Missing>;
  /** Plans again, and refuses if that plan has errors. */
  start(
    actor: Actor,
    request: DrillRequest,
    within: Within,
  ): Promise<{ id: string } | { refusals: Refusal[] } | Missing>;
  /** Null if there is no such drill. */
  report(id: string, within: Within): Promise<DrillReport | null>;
}
