/** The epoch that orders the reports of a cluster's hosts, or of a pair's nodes. */
import type { StatusReport } from "./link.ts";

export function statusEpoch(status: StatusReport): string | null {
  if (status.service === "wlbs") return status.wlbs.epoch;
  return status.service === "mscs" ? status.mscs.view.cibEpoch : null;
}
