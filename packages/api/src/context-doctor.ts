/** The `doctor` part of the API context: the readiness report. Each call covers only the caller's own clusters. */
import type { ReadinessReport, RiskAcceptance } from "@bulkhead/core/doctor/risk";
import type { Refusal } from "@bulkhead/core/fleet";
import type { Caller, Missing } from "./context.ts";

export interface DoctorContext {
  report(
    caller: Caller,
    request: { name: string | null; fresh: boolean },
  ): Promise<ReadinessReport | Missing>;
  /** Refusal: B-risk. */
  accept(
    caller: Caller,
    request: { id: string; reason: string },
  ): Promise<RiskAcceptance | Missing | { refusals: Refusal[] }>;
  unaccept(caller: Caller, id: string): Promise<RiskAcceptance | Missing>;
}
