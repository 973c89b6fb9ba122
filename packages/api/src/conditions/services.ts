/** The state of a service, cluster or pair, as every page and command shows it. Only core decides it; this file names it. */

import { plural } from "@bulkhead/core/format";
import type { Problem } from "@bulkhead/core/problems";
import {
  type Service,
  type ServiceNode,
  type ServiceState,
  serviceSentence,
  worstServicesFirst,
} from "@bulkhead/core/services";
import type { Condition } from "./condition.ts";

export const stateLabels: Record<ServiceState, Omit<Condition, "why">> = {
  up: { role: "ok", word: "Up" },
  degraded: { role: "warn", word: "Degraded" },
  down: { role: "bad", word: "Down" },
  off: { role: "off", word: "Off" },
  unknown: { role: "unknown", word: "Unknown" },
};

export const setupLabel = { role: "active", word: "Setting up" } as const;

export function serviceLabel({
  state,
  setupStep,
  cause,
}: Pick<Service, "state" | "setupStep"> & Partial<Pick<Service, "cause">>): Omit<Condition, "why"> {
  if (cause === "following") return { role: "active", word: "Following" };
  return setupStep === undefined ? stateLabels[state] : setupLabel;
}

/** A host's part in a worker. */
export function workerRole({ health, share }: ServiceNode): string {
  if (health === "works") return share > 0 ? "Running" : "Ready to take over";
  return health === "silent" || health === "pending" ? "Unknown" : "Unavailable";
}

/** The services of a cluster or pair, worst first. */
export function servicesIn(services: readonly Service[], place: string): Service[] {
  return worstServicesFirst(services.filter(({ cluster }) => cluster === place));
}

/** A port rule or group. One that is not a service, such as a group that only Pacemaker has, is unknown. */
export function serviceCondition(services: readonly Service[], place: string, name: string): Condition {
  const service = services.find((one) => one.cluster === place && one.name === name);
  return service
    ? conditionOf(service)
    : { ...stateLabels.unknown, why: `${name} is not in the fleet file.` };
}

/** A cluster or pair has the state of its worst service. */
export function placeCondition(services: readonly Service[], place: string): Condition {
  const [worst, ...others] = servicesIn(services, place);
  if (!worst) return { role: "off", word: "No services", why: null };
  const { why, ...label } = conditionOf(worst);
  const { length } = others.filter(({ state }) => state === "up");
  const rest = length === 0 ? "" : ` ${plural(length, "other service is", "other services are")} up.`;
  return { ...label, why: why && `${why}${rest}` };
}

function conditionOf(service: Service): Condition {
  return {
    ...serviceLabel(service),
    why: service.setupStep ?? (service.state === "up" ? null : serviceSentence(service)),
  };
}

/** The service whose `log` belongs beside a problem: that of the unit which its fix reads. */
export function serviceWithLog(
  services: readonly Service[],
  { place, repair }: Problem,
): Service | undefined {
  const action = repair?.actions.find((one) => one.kind === "unitLog");
  return (
    action &&
    services.find(
      ({ cluster, units, logNode }) =>
        cluster === place.name && logNode === action.node && units?.includes(action.unit),
    )
  );
}
