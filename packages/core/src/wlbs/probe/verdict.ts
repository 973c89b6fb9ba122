/**
 * From single outcomes of a health probe to its verdict: one outcome is an accident, `fall` or `rise` of them in a
 * row are a state. Pure; the agent asks, this judges.
 */
import type { Probe, RuleHealth } from "../types.ts";

export interface ProbeOutcome {
  ok: boolean;
  /** For people, for example "connection refused". */
  text: string;
  /** The service could not be asked: that is no failure of it. */
  isUnasked?: true;
}

export interface ProbeState {
  health: Exclude<RuleHealth, "none">;
  /** Outcomes in a row that speak against `health`. */
  against: number;
  /** The last word that supported the verdict. */
  text: string | null;
  /** Why the service cannot be asked at present; null = it was. */
  unasked: string | null;
}

/** Before the first verdict. */
export const unjudged: ProbeState = { health: "unknown", against: 0, text: null, unasked: null };

/**
 * The state after one more outcome. The first success is a verdict at once;
 * a failing service needs `rise` successes in a row, any other one `fall` failures.
 */
export function judge(
  state: ProbeState,
  { rise, fall }: Pick<Probe, "rise" | "fall">,
  outcome: ProbeOutcome,
): ProbeState {
  if (outcome.isUnasked) return { ...state, unasked: outcome.text };
  const { health } = state;
  const word = outcome.ok ? "healthy" : "failing";
  if (word === health || (health === "unknown" && outcome.ok)) {
    return { health: word, against: 0, text: outcome.text, unasked: null };
  }
  const against = state.against + 1;
  const needed = outcome.ok ? rise : fall;
  return against >= needed
    ? { health: word, against: 0, text: outcome.text, unasked: null }
    : { ...state, against, unasked: null };
}
