/** Condenses the services and problems into the fleet's worst state. */

import type { FleetSnapshot } from "@bulkhead/api";
import { setupLabel, stateLabels } from "@bulkhead/api/conditions";
import { plural } from "@bulkhead/core/format";
import { rootCauses } from "@bulkhead/core/problems";
import { type Service, worstServicesFirst } from "@bulkhead/core/services";
import { type StateRole, worstRole } from "@bulkhead/ui/state.tsx";
import { problemRole } from "../alerts/problem-display.ts";

interface Status {
  role: StateRole;
  word: string;
}

/** Green only if every service is up, and no problem has a card. */
export function fleetStatus(fleet: FleetSnapshot): Status {
  const services = servicesStatus(fleet.services);
  const problems = problemsStatus(fleet);
  if (!services || !problems) return services ?? problems ?? { role: "off", word: "No services yet" };
  if (services.role === "bad") return services;
  if (services.role === "ok") return problems;
  return { role: worstRole([services.role, problems.role]), word: `${services.word}. ${problems.word}` };
}

/** Names the services in the worst state. */
function servicesStatus(all: readonly Service[]): Status | null {
  const starting = all.filter(({ setupStep }) => setupStep !== undefined);
  const services = all.filter(({ setupStep }) => setupStep === undefined);
  const [worst] = worstServicesFirst(services);
  if (starting[0] && (worst?.state ?? "up") === "up")
    return {
      ...setupLabel,
      word: `Setting up ${starting.length === 1 ? starting[0].id : `${starting.length} services`}`,
    };
  if (!worst) return null;
  const { role, word } = stateLabels[worst.state];
  if (worst.state === "up") return { role, word: "All services are up" };
  const { length } = services.filter(({ state }) => state === worst.state);
  if (worst.state === "unknown")
    return { role, word: `The state of ${length === 1 ? worst.id : `${length} services`} is unknown` };
  return {
    role,
    word: `${length === 1 ? `${worst.id} is` : `${length} services are`} ${word.toLowerCase()}`,
  };
}

function problemsStatus(fleet: FleetSnapshot): Status | null {
  const problems = fleet.problems.filter(({ isPlanned }) => !isPlanned);
  const breaches = problems.filter(({ place }) => place.kind === "wall").length;
  if (breaches > 0)
    return { role: "bad", word: `The wall is breached${breaches === 1 ? "" : ` in ${breaches} places`}` };
  const causes = rootCauses(problems);
  const role = worstRole(causes.flatMap(({ root, effects }) => [root, ...effects]).map(problemRole));
  return causes.length === 0 ? null : { role, word: plural(causes.length, "problem") };
}
