/** The status dots in the sidebar. */
import type { FleetSnapshot } from "@bulkhead/api";
import { type MscsCluster, placeCondition, type WlbsCluster } from "@bulkhead/api/conditions";
import { isAlert, type Place } from "@bulkhead/core/problems";
import { type StateRole, worstRole } from "@bulkhead/ui/state.tsx";
import { problemRole } from "../alerts/problem-display.ts";
import type { PageId } from "../paths.ts";
import { nodeCondition } from "../states/other-states.ts";

/** Returns the worst status shown on each page. */
export function sidebarRoles(fleet: FleetSnapshot): Partial<Record<PageId, StateRole>> {
  const alerts = fleet.problems.filter(isAlert);
  const worstIn = (kind: Place["kind"]) =>
    worstRole(alerts.filter(({ place }) => place.kind === kind).map(problemRole));
  const stateRole = ({ name, plannedWork }: WlbsCluster | MscsCluster) =>
    plannedWork ? "off" : placeCondition(fleet.services, name).role;
  return {
    overview: worstIn("wall"),
    "load-balancing": worstRole([worstIn("wlbs"), ...fleet.wlbs.map(stateRole)]),
    failover: worstRole([worstIn("mscs"), ...fleet.mscs.map(stateRole)]),
    nodes: worstRole(fleet.nodes.map((node) => nodeCondition(node).role)),
    audit: worstIn("audit"),
    alerts: worstRole(alerts.map(problemRole)),
  };
}
