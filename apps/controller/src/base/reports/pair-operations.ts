/** A pair's operations and failovers, whichever node reports them, with times by the controller's clock. */
import type { FailoverRecord, MscsPolicy, PairOperation } from "@bulkhead/core/mscs";
import type { LiveFleet, LiveNode } from "./live-fleet.ts";

/** Includes the commands that were sent, but that no report shows yet. */
export function pairOperations({ cluster, nodes }: MscsPolicy, live: LiveFleet): PairOperation[] {
  return nodes.flatMap(({ node }) => {
    const entry = live.get(node);
    if (!entry) return [];
    const { status, sentOperations, clockSkew } = entry;
    const reported = status?.service === "mscs" && status.mscs.cluster === cluster ? status.mscs.acts : [];
    const aheadMs = clockSkew.aheadMs() ?? 0;
    return [
      ...[...sentOperations].filter(({ id }) => !reported.some((one) => one.id === id)),
      ...reported.map((one) => ({ ...shifted(one, aheadMs), deadlineAt: one.deadlineAt - aheadMs })),
    ];
  });
}

export function byOurClock(record: FailoverRecord, reporter: LiveNode | null): FailoverRecord {
  const aheadMs = reporter?.clockSkew.aheadMs() ?? 0;
  return {
    ...shifted(record, aheadMs),
    steps: record.steps.map((step) => ({ ...step, at: step.at - aheadMs })),
  };
}

function shifted<Span extends { startedAt: number; endedAt: number | null }>(
  span: Span,
  aheadMs: number,
): Span {
  const { startedAt, endedAt } = span;
  return { ...span, startedAt: startedAt - aheadMs, endedAt: endedAt === null ? null : endedAt - aheadMs };
}
