/** Collects the current evidence that core needs to decide whether a pair is protected. */
import {
  judgeProtection,
  type MscsPolicy,
  type NodeReadiness,
  type ProtectionEvidence,
} from "@bulkhead/core/mscs";
import type { LiveFleet } from "../../../base/reports/live-fleet.ts";
import type { NodeReport, ReportedView } from "../../../base/reports/pair-reports.ts";

interface PairReports extends Required<Pick<ProtectionEvidence, "failedTests">> {
  live: LiveFleet;
  nodes: readonly NodeReport[];
  best: ReportedView | null;
  now: number;
}

export function judgePair(
  policy: MscsPolicy,
  { live, nodes, best, failedTests, now }: PairReports,
): ReturnType<typeof judgeProtection> {
  return judgeProtection(policy, {
    view: best?.isFresh ? best.view : null,
    witnessOnline: witnessOnline(policy, live, now),
    reports: quorateReports(nodes),
    failedTests,
  });
}

/** This also excludes nodes on which Pacemaker is not responding, because they report no quorum. */
export function quorateReports(nodes: readonly NodeReport[]): NodeReadiness[] {
  return nodes.flatMap(({ node, status, isFresh }) =>
    isFresh && status?.view.hasQuorum
      ? [{ node, readiness: status.readiness, error: status.readinessError }]
      : [],
  );
}

/** Returns null if the witness's agent has no current report. */
function witnessOnline({ witness }: MscsPolicy, live: LiveFleet, now: number): boolean | null {
  const entry = witness === null ? null : live.get(witness.node);
  if (!entry) return null;
  if (!entry.online) return false;
  if (!live.isFresh(entry, now) || entry.status.service !== "witness") return null;
  return entry.status.witness.running;
}
