/** The status dots in the sidebar. */
import type { FleetSnapshot } from "@bulkhead/api";
import { machineState, serviceLabel } from "@bulkhead/api/conditions";
import { isAlert, type Place } from "@bulkhead/core/problems";
import { type StateRole, worstRole } from "@bulkhead/ui/state.tsx";
import { problemRole } from "../alerts/problem-display.ts";
import type { PageId } from "../paths.ts";

/** Returns the worst status shown on each page. */
export function sidebarRoles(fleet: FleetSnapshot): Partial<Record<PageId, StateRole>> {
  const alerts = fleet.problems.filter(isAlert);
  const worstIn = (kind: Place["kind"]) =>
    worstRole(alerts.filter(({ place }) => place.kind === kind).map(problemRole));
  return {
    overview: worstIn("wall"),
    services: worstRole(fleet.services.map((service) => serviceLabel(service).role)),
    machines: worstRole(fleet.nodes.map(({ name }) => machineState(fleet, name).role)),
    incidents: worstRole(alerts.map(problemRole)),
    audit: worstIn("audit"),
  };
}
