/** Derives table rows and ownership spans from failover records. */

import type { FailoverView } from "@bulkhead/api";
import type { MscsCluster } from "@bulkhead/api/conditions";
import { duration } from "@bulkhead/core/format";
import { type FailoverCause, type FailoverRecord, hasOwner } from "@bulkhead/core/mscs";
import type { StateRole } from "@bulkhead/ui/state.tsx";

export const causeLabels: Record<FailoverCause, string> = {
  "node-lost": "Node lost",
  "node-fenced": "Node fenced",
  "node-shutdown": "Node shut down",
  "power-loss": "Power loss or crash",
  "resource-failed": "Resource failed",
  move: "Move",
  pause: "Pause",
  failback: "Failback",
  "quorum-lost": "Quorum lost",
  "offline-ordered": "Taken offline",
  "online-ordered": "Brought online",
  limit: "Failover limit",
  "pair-start": "Pair started",
  policy: "Policy changed",
  unknown: "Unknown cause",
};

/** The causes of unplanned failovers. */
const unplanned: readonly FailoverCause[] = [
  "node-lost",
  "node-fenced",
  "power-loss",
  "resource-failed",
  "quorum-lost",
  "limit",
  "unknown",
];

export const isUnplanned = (cause: FailoverCause) => unplanned.includes(cause);

export const outcomeLabels: Record<FailoverRecord["outcome"], { role: StateRole; word: string }> = {
  running: { role: "active", word: "In progress" },
  online: { role: "ok", word: "Online" },
  offline: { role: "off", word: "Offline" },
  failed: { role: "bad", word: "Failed" },
};

/** For example "8 s". Null if the group had no clients to interrupt. */
export const outageText = ({ outage }: FailoverView): string | null =>
  outage ? `${duration(outage.ms)}${outage.isOngoing ? " so far" : ""}` : null;

/** Returns the source and destination. A running failover has no destination yet, so it is not "offline". */
export function sourceAndTarget({ from, to, endedAt }: Pick<FailoverRecord, "from" | "to" | "endedAt">) {
  return { from: from ?? "offline", to: to ?? (endedAt === null ? "not yet known" : "offline") };
}

/** Merges stored and live records, newest first. Live records are more recent, but only stored ones have the outage. */
export function mergedHistory(
  live: readonly FailoverRecord[],
  stored: readonly FailoverView[],
): FailoverView[] {
  const byId = new Map(stored.map((record) => [record.id, record]));
  for (const record of live) byId.set(record.id, { ...byId.get(record.id), ...record });
  return [...byId.values()].sort((a, b) => b.startedAt - a.startedAt);
}

export interface Span {
  group: string;
  /** Null if the group was not running. */
  node: string | null;
  /** `moving` is the time between two owners. */
  kind: "owned" | "moving" | "nowhere";
  from: number;
  to: number;
  /** The failover during this span, or null if the owner did not change. */
  record: FailoverView | null;
}

/**
 * Computes each group's owners over a time range. Before the first record, a group is assumed to be on that
 * record's source. After the last one it is on the live owner if known, or else on that record's destination.
 */
export function ownershipSpans(
  cluster: MscsCluster,
  records: readonly FailoverRecord[],
  [from, to]: readonly [number, number],
): Span[] {
  const names = new Set([
    ...cluster.groups.filter(hasOwner).map(({ name }) => name),
    ...records.map(({ group }) => group),
  ]);
  const input: SpanInput = { cluster, records, now: to };
  return [...names].flatMap((group) => groupSpans(group, input)).flatMap((span) => clipSpan(span, from, to));
}

interface SpanInput {
  cluster: MscsCluster;
  records: readonly FailoverRecord[];
  now: number;
}

function groupSpans(group: string, { cluster, records, now }: SpanInput): Span[] {
  const groupRecords = records
    .filter((record) => record.group === group)
    .toSorted((a, b) => a.startedAt - b.startedAt);
  const spans: Span[] = [];
  let since = Number.NEGATIVE_INFINITY;
  let owner = groupRecords[0] ? groupRecords[0].from : liveOwner(cluster, group);
  for (const record of groupRecords) {
    // A group was not offline before its first start: it did not exist.
    if (spans.length > 0 || record.cause !== "pair-start")
      spans.push(steadySpan(group, owner, [since, record.startedAt]));
    const end = record.endedAt ?? now;
    spans.push({
      group,
      node: record.to ?? record.from,
      kind: "moving",
      from: record.startedAt,
      to: end,
      record,
    });
    owner = record.to;
    since = end;
  }
  const last = groupRecords.at(-1);
  if (last?.endedAt !== null) spans.push(steadySpan(group, liveOwner(cluster, group) ?? owner, [since, now]));
  return spans.filter((span) => span.to > span.from || span.kind === "moving");
}

function steadySpan(group: string, node: string | null, [from, to]: readonly [number, number]): Span {
  return { group, node, kind: node === null ? "nowhere" : "owned", from, to, record: null };
}

function liveOwner({ view }: MscsCluster, group: string): string | null {
  if (!view || view.engineBlind) return null;
  return view.groups.find(({ name }) => name === group)?.owner ?? null;
}

function clipSpan(span: Span, from: number, to: number): Span[] {
  if (span.to < from || span.from > to) return [];
  return [{ ...span, from: Math.max(from, span.from), to: Math.min(to, span.to) }];
}

/** Counts all and unplanned failovers, and computes the median outage of the successful ones. */
export function summarizeFailovers(records: readonly FailoverView[]): {
  all: number;
  unasked: number;
  medianMs: number | null;
} {
  const took = records
    .flatMap((record) => (record.outcome === "online" ? (record.outage?.ms ?? []) : []))
    .sort((a, b) => a - b);
  return {
    all: records.length,
    unasked: records.filter(({ cause }) => isUnplanned(cause)).length,
    medianMs: took[Math.floor((took.length - 1) / 2)] ?? null,
  };
}

/** The time ranges that the chart offers. */
export const timeRanges = [
  { ms: 3_600_000, label: "hour" },
  { ms: 86_400_000, label: "day" },
  { ms: 7 * 86_400_000, label: "week" },
  { ms: 30 * 86_400_000, label: "30 days" },
] as const;

/** Returns the shortest range that includes the latest failover, or one day if there is none. */
export function defaultTimeRange(records: readonly Pick<FailoverRecord, "startedAt">[], now: number): number {
  const last = Math.max(...records.map(({ startedAt }) => startedAt));
  return timeRanges.find(({ ms }) => last >= now - ms)?.ms ?? 86_400_000;
}
