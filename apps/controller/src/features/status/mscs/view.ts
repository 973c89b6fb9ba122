/** Builds one pair of the snapshot from its policy and the best view of Pacemaker that either node reports. */
import type { MscsSnapshot } from "@bulkhead/api";
import {
  type FailoverRecord,
  fencingSummary,
  type MscsPolicy,
  type PairOperation,
  type ProtectionEvidence,
  takeoverLosses,
  watchdogId,
  withFullReasons,
} from "@bulkhead/core/mscs";
import type { Problem } from "@bulkhead/core/problems";
import type { Service } from "@bulkhead/core/services";
import type { LiveFleet } from "../../../base/reports/live-fleet.ts";
import {
  mergedView,
  type NodeReport,
  nodeReports,
  type ReportedView,
} from "../../../base/reports/pair-reports.ts";
import { maskedPolicy } from "../masked-policy.ts";
import { pairProblems } from "./problems.ts";
import { judgePair, quorateReports } from "./protection.ts";

export interface MscsViewInput extends Pick<ProtectionEvidence, "failedTests"> {
  policy: MscsPolicy;
  live: LiveFleet;
  /** Of the whole fleet. */
  services: readonly Service[];
  /** The most recent failovers, newest first. */
  failovers: readonly FailoverRecord[];
  now: number;
}

/** The pair's `causes` and `why` are still empty; `withCauses` derives them from the final list of problems. */
export function mscsView({ policy, live, services, failovers, failedTests = [], now }: MscsViewInput): {
  pair: MscsSnapshot;
  problems: Problem[];
} {
  const nodes = nodeReports(policy, live, now);
  const best = mergedView(nodes);
  const { witness, fencing } = policy;
  const isWitnessOnline = witness !== null && (live.get(witness.node)?.online ?? false);
  const losses = takeoverLosses({ policy, reports: quorateReports(nodes) });
  const { gaps, protection } = judgePair(policy, { live, nodes, best, failedTests, now });
  const drift = best?.status.drift ?? [];
  const acts = operationsOf(nodes, best);
  const own = services.filter(({ cluster }) => cluster === policy.cluster);
  const pair: MscsSnapshot = {
    name: policy.cluster,
    engine: policy.engine,
    tokenMs: policy.tokenMs,
    fencing: fencing && {
      agent: fencing.agent ?? watchdogId,
      nodes: Object.keys(fencing.nodes),
      summary: fencingSummary(fencing),
    },
    nodes: nodes.map((node) => nodeView(policy, node)),
    witness: witness === null ? null : { ...witness, online: isWitnessOnline },
    networks: policy.networks,
    groups: maskedPolicy(policy).groups,
    view: best?.view ?? null,
    viewAt: best?.at ?? null,
    viewFrom: best?.from ?? null,
    protection,
    ...(losses.length > 0 && { losses }),
    drift,
    acts,
    failovers: [...failovers],
    causes: [],
    why: null,
  };
  return {
    pair,
    problems: pairProblems({
      policy,
      live,
      nodes,
      best,
      gaps,
      reports: quorateReports(nodes),
      drift,
      services: own,
    }),
  };
}

function nodeView(
  policy: MscsPolicy,
  { node, isOnline, status, reportedAt }: NodeReport,
): MscsSnapshot["nodes"][number] {
  const { address = "", secondAddress = null } = policy.nodes.find((item) => item.node === node) ?? {};
  return {
    name: node,
    address,
    secondAddress,
    online: isOnline,
    statusAt: reportedAt,
    daemons: status?.daemons ?? [],
    lastError: status?.lastError ?? null,
  };
}

/**
 * Returns the pair's operations, newest first. A running operation is only listed while its node reports, because its state is unknown
 * otherwise. If both nodes take part (evict, rebuild), the outcome comes from the node that is not the target.
 */
function operationsOf(nodes: readonly NodeReport[], best: ReportedView | null): MscsSnapshot["acts"] {
  const isSecondary = ({ id, order }: PairOperation, node: string) =>
    order.object.name === node &&
    nodes.some((other) => other.node !== node && other.status?.acts.some((act) => act.id === id));
  return nodes
    .flatMap(({ node, status, isFresh }) =>
      status === null || best === null
        ? []
        : status.acts
            .filter((act) => (act.endedAt !== null || isFresh) && !isSecondary(act, node))
            .map((act) => ({ ...act, node, message: withFullReasons(act.message, status.view, best.view) })),
    )
    .sort((a, b) => b.startedAt - a.startedAt);
}
