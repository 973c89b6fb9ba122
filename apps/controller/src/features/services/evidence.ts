/** Collects what the nodes have reported, in the form that core judges. */
import {
  type FailoverRecord,
  fromReported,
  type MscsPolicy,
  namesOf,
  requestedCause,
} from "@bulkhead/core/mscs";
import { type HostEvidence, type PairEvidence, withPeersRecord } from "@bulkhead/core/services";
import type { WlbsPolicy } from "@bulkhead/core/wlbs";
import { hostReports } from "../../base/reports/host-reports.ts";
import type { LiveFleet } from "../../base/reports/live-fleet.ts";
import { byOurClock, pairOperations } from "../../base/reports/pair-operations.ts";
import { mergedView, type NodeReport, nodeReports, withoutLost } from "../../base/reports/pair-reports.ts";

/** In the order of the policy. `now`: epoch milliseconds. */
export function hostEvidence(policy: WlbsPolicy, live: LiveFleet, now: number): HostEvidence[] {
  return hostReports(policy, live, now).map(({ host: { node, hostId }, live: entry, last, fresh }) => ({
    node,
    hostId,
    status: last,
    isFresh: fresh !== null,
    ageMs: last ? now - (entry?.statusAt ?? now) : 0,
  }));
}

export function pairEvidence(policy: MscsPolicy, live: LiveFleet, now: number): PairEvidence {
  const reports = nodeReports(policy, live, now);
  const merged = mergedView(reports);
  const best = merged?.isFresh ? merged : null;
  // A move can keep its node so busy that a few reports are late.
  const isMember = (node: string) =>
    best?.view.nodes.some(({ name, state }) => name === node && (state === "up" || state === "paused"));
  const running = withoutLost(reports)
    .filter(({ node, isFresh, isOnline }) => isFresh || (isOnline && isMember(node)))
    .flatMap(({ node, status }) => [
      ...(status?.acts ?? []).filter(({ endedAt }) => endedAt === null).map(({ order }) => order),
      ...[...(live.get(node)?.sentOperations ?? [])].map(({ order }) => order),
    ]);
  const operations = pairOperations(policy, live);
  return {
    view: best?.view ?? null,
    nodes: reports.map(({ node, isFresh, reportedAt, status }) => ({
      node,
      isFresh,
      isBlind: status !== null && status.view.engineBlind !== null,
      ageMs: now - (reportedAt ?? now),
      postgres: status?.readiness?.postgres,
    })),
    failovers: best
      ? newestFailovers(reports, best.from, live).map((record) => ({
          ...record,
          ...requestedCause(record, { policy, view: best.view, operations }),
        }))
      : [],
    lostOwners: withoutLost(reports)
      .flatMap(({ isFresh, status }) => (isFresh && status?.view.hasQuorum ? status.failovers : []))
      .filter(
        ({ outcome, cause }) => outcome === "running" && (cause === "node-lost" || cause === "node-fenced"),
      ),
    isOperationRunning: running.length > 0,
    restarting: running.flatMap((order) => (order.verb === "restart" ? namesOf(order).group : [])),
  };
}

/** The newest record of each group, as the node `from` reports it. */
function newestFailovers(reports: readonly NodeReport[], from: string, live: LiveFleet): FailoverRecord[] {
  const [own = [], peers = []] = reports
    .toSorted((a, b) => Number(b.node === from) - Number(a.node === from))
    .map(({ node, status }) =>
      (status?.failovers ?? [])
        .filter((record, index, all) => all.findIndex(({ group }) => group === record.group) === index)
        .map((record) => byOurClock(fromReported(record), live.get(node))),
    );
  return own.map((record) => withPeersRecord(record, peers, from));
}
