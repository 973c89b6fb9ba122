/** Says that a node is out of service or silenced, which the state of its agent does not show. */
import type { FleetNode } from "../states/other-states.ts";

export function windowNote({ plannedWork }: FleetNode): string | null {
  if (!plannedWork) return null;
  return plannedWork.job === undefined ? "Alerts silenced" : "Taken out of service";
}
