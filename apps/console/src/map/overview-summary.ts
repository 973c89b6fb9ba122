/** Condenses the services and problems for the Overview page. */
import type { FleetSnapshot } from "@bulkhead/api";
import { stateLabels } from "@bulkhead/api/conditions";
import { plural } from "@bulkhead/core/format";
import { byRootCause, type Problem, placeId, worstFirst } from "@bulkhead/core/problems";
import { type Service, worstServicesFirst } from "@bulkhead/core/services";
import { type StateRole, worstRole } from "@bulkhead/ui/state.tsx";
import { problemRole } from "../alerts/problem-display.ts";

interface Status {
  role: StateRole;
  word: string;
}

const outsideMaintenance = ({ problems }: FleetSnapshot): Problem[] =>
  problems.filter(({ isPlanned }) => !isPlanned);

/** The worst problem of each place, or its root cause, and how many others it has. Violations of the wall are omitted, because each gets its own card. */
export function worstByPlace(fleet: FleetSnapshot): { worst: Problem; others: number }[] {
  const places = new Map<string, { worst: Problem; others: number }>();
  for (const { root: problem, effects } of byRootCause(worstFirst(outsideMaintenance(fleet)))) {
    const known = places.get(placeId(problem.place));
    if (known) known.others += 1 + effects.length;
    else if (problem.place.kind !== "wall")
      places.set(placeId(problem.place), { worst: problem, others: effects.length });
  }
  return [...places.values()];
}

/** The status next to the page title; null for an empty fleet. It is green only if every service is up. */
export function fleetStatus(fleet: FleetSnapshot): Status | null {
  const services = servicesStatus(fleet.services);
  const problems = problemsStatus(fleet);
  if (!services || !problems) return services ?? problems;
  if (services.role === "bad") return services;
  if (services.role === "ok") return problems;
  return { role: worstRole([services.role, problems.role]), word: `${services.word}. ${problems.word}` };
}

/** Names the services in the worst state. */
function servicesStatus(services: readonly Service[]): Status | null {
  const [worst] = worstServicesFirst(services);
  if (!worst) return null;
  const { role, word } = stateLabels[worst.state];
  if (worst.state === "up") return { role, word: "All services are up" };
  const { length } = services.filter(({ state }) => state === worst.state);
  if (worst.state === "unknown")
    return { role, word: `The state of ${length === 1 ? worst.title : `${length} services`} is unknown` };
  return {
    role,
    word: `${length === 1 ? `${worst.title} is` : `${length} services are`} ${word.toLowerCase()}`,
  };
}

function problemsStatus(fleet: FleetSnapshot): Status | null {
  const problems = outsideMaintenance(fleet);
  const breaches = problems.filter(({ place }) => place.kind === "wall").length;
  if (breaches > 0)
    return { role: "bad", word: `The wall is breached${breaches === 1 ? "" : ` in ${breaches} places`}` };
  if (problems.length === 0) return null;
  return { role: worstRole(problems.map(problemRole)), word: plural(problems.length, "problem") };
}
