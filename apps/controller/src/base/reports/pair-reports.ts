/** The Pacemaker state as each node of a pair reports it, and the choice of the most reliable view. */
import {
  type ClusterView,
  compareEpochs,
  type MscsPolicy,
  type MscsStatus,
  mergeViews,
} from "@bulkhead/core/mscs";
import type { LiveFleet, LiveNode } from "./live-fleet.ts";

/** Agents poll Pacemaker every second. One slow poll on a busy machine must not make the view stale. */
const viewStaleMs = 8_000;

/** The last report of one node of the pair. */
export interface NodeReport {
  node: string;
  isOnline: boolean;
  status: MscsStatus | null;
  /** The time of the latest report; null if there is none. */
  reportedAt: number | null;
  /** When the node last polled Pacemaker successfully, by the controller's clock; null if never. */
  at: number | null;
  isFresh: boolean;
}

export interface ReportedView {
  view: ClusterView;
  status: MscsStatus;
  at: number;
  from: string;
  isFresh: boolean;
}

/** Returns both nodes in policy order. Reports about another pair are ignored. */
export function nodeReports(policy: MscsPolicy, live: LiveFleet, now: number): NodeReport[] {
  return policy.nodes.map(({ node }) => {
    const entry = live.get(node);
    const reported = entry?.status?.service === "mscs" ? entry.status.mscs : null;
    const status = reported?.cluster === policy.cluster ? reported : null;
    const at = status === null ? null : polledAt(entry, status);
    const isFresh = at !== null && live.isFresh(entry, now) && now - at <= viewStaleMs;
    const reportedAt = status === null ? null : (entry?.statusAt ?? null);
    return { node, isOnline: entry?.online ?? false, status, reportedAt, at, isFresh };
  });
}

/** An agent keeps reporting while its Pacemaker poll hangs, so the view can be older than the report. */
function polledAt(entry: LiveNode | null, { seenAt }: MscsStatus): number | null {
  if (!entry || entry.statusAt === null) return null;
  const { statusAt, statusSentAt } = entry;
  return seenAt === undefined || statusSentAt === null
    ? statusAt
    : statusAt - Math.max(0, statusSentAt - seenAt);
}

/** The node's view, if it is recent and comes from the part of the pair that has quorum. */
function quorateView({ status, isFresh }: NodeReport): ClusterView | null {
  return isFresh && status?.view.hasQuorum && status.view.engineBlind === null ? status.view : null;
}

/**
 * Omits the report of a node that claims quorum although its peer has quorum without it. That is the node's last report before it
 * was lost, even if it arrived later than the peer's.
 */
export function withoutLost(nodes: readonly NodeReport[]): NodeReport[] {
  const hasLost = (observer: NodeReport, { node }: NodeReport) =>
    quorateView(observer)?.nodes.some(
      ({ name, state }) => name === node && (state === "down" || state === "unclean"),
    );
  return nodes.filter(
    (own) => !quorateView(own) || !nodes.some((peer) => hasLost(peer, own) && !hasLost(own, peer)),
  );
}

/**
 * Ranks views by freshness, then access to Pacemaker, then quorum, because an isolated node's view is wrong. Nodes with quorum share
 * one CIB, so its epoch orders their views better than the time of arrival. Null without reports.
 */
export function bestView(nodes: readonly NodeReport[]): ReportedView | null {
  const views = withoutLost(nodes).flatMap(({ node, status, at, isFresh }): ReportedView[] =>
    status === null || at === null ? [] : [{ view: status.view, status, at, from: node, isFresh }],
  );
  const rank = ({ view, isFresh }: ReportedView) =>
    (isFresh ? 4 : 0) + (view.engineBlind === null ? 2 : 0) + (view.hasQuorum ? 1 : 0);
  const epoch = ({ view, isFresh }: ReportedView) => (isFresh && view.hasQuorum ? view.cibEpoch : null);
  return (
    views.toSorted((a, b) => rank(b) - rank(a) || compareEpochs(epoch(b), epoch(a)) || b.at - a.at)[0] ?? null
  );
}

/** The best view with the other node's merged in, because some facts are only known to the node they concern. */
export function mergedView(nodes: readonly NodeReport[]): ReportedView | null {
  const best = bestView(nodes);
  const other = withoutLost(nodes).find(({ node, isFresh }) => node !== best?.from && isFresh);
  if (!best || !other?.status) return best;
  const { from: node, view } = best;
  return { ...best, view: mergeViews({ node, view }, { node: other.node, view: other.status.view }) };
}
