/** Tracks diagnoses over time, to record when each one started. */
import { isIdle } from "../membership/phases.ts";
import type { Journal } from "../state/journal.ts";
import type { WlbsState } from "../state/state.ts";
import type { HostProblem } from "../types.ts";
import { diagnose } from "./diagnose.ts";
import { evidenceOf } from "./evidence.ts";

/** Diagnosing costs more than an idle step, so it is rate-limited. */
const CHECK_PERIOD_MS = { underWay: 250, atRest: 1_000 } as const;

/** Hosts notice an arrival or a loss up to a heartbeat apart, which looks like these faults for that long. */
const TRANSIENT_KINDS: readonly string[] = ["one-way", "partial-mesh"];

/** The current problems. Returns the previous list while it is still fresh. */
export function currentProblems(s: WlbsState, now: number): Journal["findings"] {
  const { findings } = s.journal;
  const periodMs = isIdle(s) ? CHECK_PERIOD_MS.atRest : CHECK_PERIOD_MS.underWay;
  return now - findings.at < periodMs ? findings : diagnosed(s, now);
}

export function diagnosed(s: WlbsState, now: number): Journal["findings"] {
  const evidence = evidenceOf(s, now);
  const { list, suspected } = s.journal.findings;
  const known = new Map([...list, ...suspected].map((finding) => [keyOf(finding), finding]));
  const found = (evidence ? diagnose(evidence) : []).map((diagnosis) => ({
    ...diagnosis,
    since: known.get(keyOf(diagnosis))?.since ?? now,
  }));
  const isTooNew = ({ kind, since }: HostProblem): boolean =>
    TRANSIENT_KINDS.includes(kind) && now - since < (evidence?.detectMs ?? 0);
  return { at: now, list: found.filter((one) => !isTooNew(one)), suspected: found.filter(isTooNew) };
}

/** Identifies a problem by its kind and text, so that it stays the same when its evidence changes. */
function keyOf({ kind, text }: Pick<HostProblem, "kind" | "text">): string {
  return `${kind} ${text}`;
}
