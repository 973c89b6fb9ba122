/** Which risks the overview lists as steps, and when it need not ask for them. */
import type { ReadinessReport, Risk } from "@bulkhead/core/doctor/risk";

/** Problems are left out, because the overview shows them live. Those with a button come first. */
export function remainingRisks({ risks }: Pick<ReadinessReport, "risks">): Risk[] {
  return risks
    .filter(
      ({ severity, source, acceptance }) => severity === "serious" && source !== "problem" && !acceptance,
    )
    .toSorted((a, b) => Number(!a.repair) - Number(!b.repair));
}

/** A green report holds for the rest of its day, for the same user and services. */
export function readyStamp(user: string, services: readonly { id: string }[], now: number): string {
  return [user, Math.floor(now / 86_400_000), ...services.map(({ id }) => id).sort()].join(" ");
}
