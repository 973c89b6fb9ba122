/** Derives a node's health from its reports. A rollout starts its next wave only when the previous one is healthy. */

import type { Message } from "@bulkhead/core/fleet";
import type { NodePolicy } from "@bulkhead/core/plan";
import { statusProblem } from "@bulkhead/protocol";
import type { LiveFleet } from "../../base/reports/live-fleet.ts";
import { bestView, nodeReports } from "../../base/reports/pair-reports.ts";
import { isStatusOutdated } from "../../base/reports/receipts.ts";
import { say } from "./messages.ts";

export interface ReportSource {
  live: LiveFleet;
  now: number;
}

/** Null unless the node has reported recently, as a node of a pair. */
function pairStatus(node: string, { live, now }: ReportSource) {
  const entry = live.get(node);
  return live.isFresh(entry, now) && entry.status.service === "mscs" ? entry.status.mscs : null;
}

export function runsPacemaker(node: string, source: ReportSource): boolean {
  return pairStatus(node, source)?.view.engineBlind === null;
}

/** The DC of the pair that `policy` belongs to. */
export function coordinatorOf(policy: NodePolicy | undefined, { live, now }: ReportSource): string | null {
  const best = policy?.service === "mscs" ? bestView(nodeReports(policy.mscs, live, now)) : null;
  return best?.isFresh ? best.view.dc : null;
}

/** Describes the problem, including the node name. Null if the node is healthy. */
export function healthProblem(
  node: string,
  service: NodePolicy["service"],
  { live, now, mayBeConverging = false }: ReportSource & { mayBeConverging?: boolean },
): Message | null {
  if (service === "none" || service === "witness") return null;
  const entry = live.get(node);
  if (!live.isFresh(entry, now)) return say("silent", node);
  if (isStatusOutdated(entry)) return say("report-outdated", node);
  if (mayBeConverging && entry.status.service === "wlbs" && entry.status.wlbs.lastError === null) return null;
  const problem = statusProblem(entry.status, service);
  return problem === null ? null : say("status-problem", node, problem);
}

/** Why the node's Corosync does not use the heartbeat networks from its policy yet, or null if it does. */
export function pendingLinks(node: string, source: ReportSource): string | null {
  return pairStatus(node, source)?.pendingLinks ?? null;
}
