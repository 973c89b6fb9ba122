/**
 * Enforces a group's failover limit (FailoverThreshold, FailoverPeriod), which Pacemaker does not support. N
 * failovers are allowed within the period. On the next one, the group is taken offline and marked as halted.
 */

import { getOwn } from "../../fleet/records.ts";
import type { ClusterView } from "../live/view.ts";
import type { MscsGroup, MscsPolicy } from "../types.ts";
import type { FailoverRecord } from "./failovers.ts";
import type { FailoverHistory } from "./history.ts";
import { failoversOf } from "./history.ts";

const hourMs = 3_600_000;
/** Only automatic failovers after a fault count toward the limit. Commands and failbacks do not. */
const counted: readonly FailoverRecord["cause"][] = ["node-lost", "node-fenced", "resource-failed"];

/**
 * Counts the group's failovers within its period. `since` is when the count was last reset by bringing the
 * halted group online or clearing it, or 0 if it never was.
 */
export function failoversCounted(
  group: Pick<MscsGroup, "name" | "failover">,
  records: readonly FailoverRecord[],
  { now, since = 0 }: { now: number; since?: number },
): number {
  const from = Math.max(since, now - group.failover.periodHours * hourMs);
  return records.filter(
    (record) =>
      record.group === group.name &&
      record.from !== null &&
      record.from !== record.to &&
      counted.includes(record.cause) &&
      record.startedAt >= from,
  ).length;
}

/** Adds each group's failover count to the view. Groups that are not in the policy get no count. */
export function withFailoverCounts(
  view: ClusterView,
  policy: MscsPolicy | null,
  { history, now }: { history: FailoverHistory; now: number },
): ClusterView {
  const records = failoversOf(history);
  const groups = view.groups.map((group) => {
    const wanted = policy?.groups.find(({ name }) => name === group.name);
    if (wanted === undefined) return group;
    const count = failoversCounted(wanted, records, { now, since: getOwn(history.resets, group.name) ?? 0 });
    return { ...group, failovers: { count, isHalted: group.failovers?.isHalted ?? false } };
  });
  return { ...view, groups };
}

/** Groups that exceeded their failover limit and are not halted yet. `view` must include the counts. */
export function groupsOverLimit(policy: MscsPolicy, view: ClusterView): { group: string; count: number }[] {
  if (view.engineBlind !== null || view.isMaintenance) return [];
  return policy.groups.flatMap(({ name, failover }) => {
    const seen = view.groups.find((group) => group.name === name);
    if (seen?.failovers === null || seen?.failovers === undefined) return [];
    const { count, isHalted } = seen.failovers;
    return count > failover.threshold && !isHalted && !seen.isOrderedOffline ? [{ group: name, count }] : [];
  });
}
