/** Labels and progress for pair operations. */
import { type PairCommand, type PairOperation, pairCommandSpec, targetName } from "@bulkhead/core/mscs";
import type { StateRole } from "@bulkhead/ui/state.tsx";

/** For example, "Move data/sql to db-2" or "Pause db-1 (drain)". */
export function commandText(pair: string, { verb, object, to, mode }: PairCommand): string {
  const what = pairCommandSpec(verb).title(targetName(pair, object));
  if (to) return `${what} to ${to}`;
  return mode ? `${what} (${mode})` : what;
}

export const operationStates: Record<PairOperation["state"], { role: StateRole; word: string }> = {
  running: { role: "active", word: "In progress" },
  done: { role: "ok", word: "Done" },
  refused: { role: "bad", word: "Refused" },
  failed: { role: "bad", word: "Failed" },
  timeout: { role: "bad", word: "Timed out" },
};

/** The fraction of the time limit that has elapsed, from 0 to 1. The deadline is in the node's time. */
export function elapsedFraction({ startedAt, deadlineAt }: PairOperation, now: number): number {
  const whole = Math.max(1, deadlineAt - startedAt);
  return Math.min(1, Math.max(0, (now - startedAt) / whole));
}
