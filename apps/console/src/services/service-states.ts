/** The label and color role of each service state. */
import type { Condition } from "@bulkhead/api/conditions";
import { coverageText, type Service, serviceSentence, worstServicesFirst } from "@bulkhead/core/services";
import type { StateRole } from "@bulkhead/ui/state.tsx";

export const stateLabels: Record<Service["state"], { role: StateRole; word: string }> = {
  up: { role: "ok", word: "Up" },
  degraded: { role: "warn", word: "Degraded" },
  down: { role: "bad", word: "Down" },
  off: { role: "off", word: "Off on purpose" },
  unknown: { role: "unknown", word: "Unknown" },
};

/** A degraded service that fails some of its clients has a partial outage. */
export function stateLabel({ state, affectsClients }: Pick<Service, "state" | "affectsClients">) {
  return state === "degraded" && affectsClients
    ? { ...stateLabels.degraded, word: "Partial outage" }
    : stateLabels[state];
}

export function reasonOf(service: Service): string {
  return [service.reason, coverageText(service)].filter(Boolean).join("; ");
}

/** Replaces the status of a cluster or pair while its clients fail, because healthy machines would look green. */
export function outageOf(services: readonly Service[], cluster: string): Condition | null {
  const [worst] = worstServicesFirst(services.filter((one) => one.cluster === cluster && one.affectsClients));
  if (!worst) return null;
  const { role, word } = stateLabel(worst);
  return { role, word: worst.state === "down" ? "Service down" : word, why: serviceSentence(worst) };
}
