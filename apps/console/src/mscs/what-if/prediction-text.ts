/** Sorts and formats what-if predictions. */

import { compareNames } from "@bulkhead/core/fleet";
import { duration, plural } from "@bulkhead/core/format";
import type { GroupOutcome, PredictedStep, Prediction } from "@bulkhead/core/mscs";
import type { StateRole } from "@bulkhead/ui/state.tsx";

export const verdictLabels: Record<GroupOutcome["verdict"], { role: StateRole; word: string }> = {
  stops: { role: "bad", word: "Stops" },
  partial: { role: "warn", word: "Partially stops" },
  moves: { role: "active", word: "Moves" },
  restarts: { role: "active", word: "Restarts" },
  starts: { role: "active", word: "Starts" },
  stays: { role: "ok", word: "Stays" },
  offline: { role: "off", word: "Stays offline" },
};

const unaffectedVerdicts: readonly GroupOutcome["verdict"][] = ["stays", "offline"];

/** Whether the event affects the group. */
export const isAffected = ({ verdict }: GroupOutcome) => !unaffectedVerdicts.includes(verdict);

/** The nodes that run the group before or after the event: its owner, or each node for a group without one. */
export function nodesOf(outcome: GroupOutcome, side: "from" | "to"): string[] {
  const owner = outcome[side];
  return owner === null ? (outcome.instances?.[side] ?? []) : [owner];
}

/** Sorts groups by severity of impact, then by name. */
export function worstFirst(groups: readonly GroupOutcome[]): GroupOutcome[] {
  const order = Object.keys(verdictLabels);
  return groups.toSorted(
    (a, b) => order.indexOf(a.verdict) - order.indexOf(b.verdict) || compareNames(a.group, b.group),
  );
}

/** Summarizes all groups in one sentence, such as "1 group stops, 1 moves, 2 stay." */
export function predictionSummary({ groups, hasQuorum }: Prediction): string {
  if (groups.length === 0) return "The pair has no groups.";
  const byVerdict = Map.groupBy(worstFirst(groups), ({ verdict }) => verdict);
  const parts = [...byVerdict].map(([verdict, { length: n }], i) => {
    const word = verdictLabels[verdict].word.toLowerCase();
    return `${i === 0 ? plural(n, "group") : n} ${n === 1 ? word : pluralVerb(word)}`;
  });
  return `${hasQuorum ? "" : "No quorum: "}${parts.join(", ")}.`;
}

/** Converts "moves" to "move", and "stays offline" to "stay offline". */
function pluralVerb(word: string): string {
  return word.replace(/s( offline)?$/, "$1");
}

export interface Stage {
  order: number;
  /** Ordered as fences, then stops, then starts. */
  steps: PredictedStep[];
}

const actions: readonly PredictedStep["action"][] = ["fence", "demote", "stop", "start", "promote"];

/** Groups concurrent steps into stages, in execution order. */
export function groupIntoStages(steps: readonly PredictedStep[]): Stage[] {
  const orders = [...new Set(steps.map(({ order }) => order))].sort((a, b) => a - b);
  return orders.map((order) => ({
    order,
    steps: steps
      .filter((step) => step.order === order)
      .toSorted((a, b) => actions.indexOf(a.action) - actions.indexOf(b.action)),
  }));
}

/** For example, "0.62 s last time, 0.50 s to 1.2 s over the last 5". Null if there are no past moves. */
export function pastDurationsText(tookMs: readonly number[] | undefined): string | null {
  const [last] = tookMs ?? [];
  if (tookMs === undefined || last === undefined) return null;
  if (tookMs.length === 1) return `${duration(last)} last time`;
  return `${duration(last)} last time, ${duration(Math.min(...tookMs))} to ${duration(Math.max(...tookMs))} over the last ${tookMs.length}`;
}

/** Formats as "0.62 s", "4.1 s" or "95 s". Failovers are short, so fractions of a second matter. */
export function seconds(ms: number): string {
  const s = ms / 1000;
  return `${s < 1 ? s.toFixed(2) : s < 10 ? s.toFixed(1) : s.toFixed(0)} s`;
}
