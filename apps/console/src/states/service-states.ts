/** The badges beside the state of a service, cluster or pair. */

import type { FleetSnapshot } from "@bulkhead/api";
import {
  type Condition,
  groupProtection,
  type MscsCluster,
  notProtected,
  type WlbsCluster,
  windowText,
} from "@bulkhead/api/conditions";
import { survivalOf } from "@bulkhead/core/doctor/survival";
import { plural } from "@bulkhead/core/format";
import { byRootCause, isAlert, problemsOf, worstFirst } from "@bulkhead/core/problems";
import { coverageText, type Service } from "@bulkhead/core/services";
import { problemRole } from "../alerts/problem-display.ts";
import { useFleet } from "../live/live-provider.tsx";

export function useServices(): readonly Service[] {
  return useFleet()?.services ?? [];
}

export function reasonOf(service: Service): string {
  return [service.reason, coverageText(service)].filter(Boolean).join("; ");
}

/** A cluster's or pair's risk, whether or not clients notice. It never replaces the state. */
export function placeRisk(
  place: WlbsCluster | MscsCluster,
  problems: FleetSnapshot["problems"],
): Condition | null {
  if (place.plannedWork) return { role: "off", word: "Alerts silenced", why: windowText(place.plannedWork) };
  const gaps = "protection" in place ? notProtected(place) : [];
  if (gaps.length > 0) return { role: "bad", word: "Not protected", why: gaps.join(" ") };
  const tier = "protection" in place ? "mscs" : "wlbs";
  const alerts = worstFirst(problemsOf(problems, tier, place.name).filter(isAlert));
  const [worst] = alerts;
  if (worst)
    return {
      role: problemRole(worst),
      word: plural(byRootCause(alerts).length, "problem"),
      why: worst.message,
    };
  return "protection" in place && place.protection.isUnknown
    ? { role: "unknown", word: "Protection unknown", why: place.why }
    : null;
}

const survivalLabels = {
  protected: { role: "ok", word: "Protected" },
  unprotected: { role: "bad", word: "Not protected" },
  unknown: { role: "unknown", word: "Unknown" },
  "not-serving": { role: "off", word: "Not serving" },
} as const;

/** Whether the service survives the failure of a machine. */
export function survival({ mscs, problems }: FleetSnapshot, service: Service): Omit<Condition, "why"> {
  const pair = mscs.find(({ name }) => name === service.cluster);
  return survivalLabels[survivalOf(service, problems, pair && groupProtection(pair, service.name))];
}
