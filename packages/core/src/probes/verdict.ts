/**
 * Turns individual probe results into a health state. A single result may be a fluke, so the state changes only after `fall` or `rise`
 * consecutive results. The agent runs the probes; this module only evaluates them.
 */

import type { Probe } from "./schema.ts";
import { checkName } from "./text.ts";

export interface ProbeOutcome {
  ok: boolean;
  /** A description, such as "connection refused". */
  text: string;
  isTimeout?: true;
  isGatewayError?: true;
  /** The probe could not run, which does not mean that the service has failed. */
  isUnasked?: true;
}

export interface ProbeState {
  health: "unknown" | "healthy" | "failing";
  /** The number of consecutive results that contradict `health`. */
  against: number;
  /** The description of the last result that matched `health`. */
  text: string | null;
  /** Why the probe currently cannot run, or null if it ran. */
  unasked: string | null;
  /** The result that `text` describes. */
  isTimeout?: true | undefined;
  isGatewayError?: true | undefined;
  /** The latest attempt has timed out, but `health` has not followed yet. */
  isOverdue?: true | undefined;
}

/** The state before the first result. */
export const initialProbeState: ProbeState = { health: "unknown", against: 0, text: null, unasked: null };

/**
 * Returns the state after one more result. The first success counts immediately. A failing service needs `rise` consecutive
 * successes to become healthy, and any other needs `fall` consecutive failures to become failing.
 */
export function nextProbeState(
  state: ProbeState,
  { rise, fall }: Pick<Probe, "rise" | "fall">,
  outcome: ProbeOutcome,
): ProbeState {
  if (outcome.isUnasked) return { ...state, unasked: outcome.text };
  const { health } = state;
  const observed = outcome.ok ? "healthy" : "failing";
  const { text, isTimeout, isGatewayError } = outcome;
  const changed = { health: observed, against: 0, text, unasked: null, isTimeout, isGatewayError } as const;
  if (observed === health || (health === "unknown" && outcome.ok)) return changed;
  const against = state.against + 1;
  const needed = outcome.ok ? rise : fall;
  return against >= needed ? changed : { ...state, against, unasked: null, isOverdue: isTimeout };
}

export interface JointVerdict {
  health: ProbeState["health"];
  text: string | null;
  /** Why a probe cannot run; null if all can. */
  unasked: string | null;
  /** See `RuleView.isProbeOnTrial`. */
  isOnTrial: boolean;
  /** See `RuleView.isProbeOverdue`. */
  isOverdue?: true;
  failure?: { probe: number; isTimeout: boolean; isGatewayError?: true };
}

interface JudgedProbe {
  probe: Probe;
  state: ProbeState;
  isOnTrial: boolean;
}

/** A rule or server is healthy if all its probes are, and failing if one is. Null while that depends on a probe that has no result yet. */
export function jointVerdict(probes: readonly JudgedProbe[]): JointVerdict | null {
  const failing = probes.filter(({ state }) => state.health === "failing");
  const unknown = probes.filter(({ state }) => state.health === "unknown");
  if (failing.length === 0 && unknown.some(({ state }) => state.unasked === null)) return null;
  const health = failing.length > 0 ? "failing" : unknown.length > 0 ? "unknown" : "healthy";
  const joined = (some: readonly JudgedProbe[], part: "text" | "unasked"): string | null =>
    some.flatMap((each) => named(each, part, probes)).join("; ") || null;
  const deciding = probes.filter(({ state }) => state.health === health);
  const [first] = failing;
  return {
    ...(first && {
      failure: {
        probe: probes.indexOf(first),
        isTimeout: first.state.isTimeout === true,
        ...(first.state.isGatewayError && { isGatewayError: true }),
      },
    }),
    ...(health === "healthy" && probes.some(({ state }) => state.isOverdue) && { isOverdue: true }),
    health,
    text: joined(deciding, "text"),
    unasked: joined(probes, "unasked"),
    isOnTrial: deciding.every(({ isOnTrial }) => isOnTrial),
  };
}

/** Keeps the results of eight probes within the length of a report's sentence. */
const namedTextMax = 400;

/** One of several probes is named, and numbered if another has the same name. */
function named(own: JudgedProbe, part: "text" | "unasked", all: readonly JudgedProbe[]): string[] {
  const text = own.state[part];
  if (text === null) return [];
  const name = checkName(own.probe.check);
  if (all.length === 1) return [text];
  const isAmbiguous = all.some((other) => other !== own && checkName(other.probe.check) === name);
  const number = isAmbiguous ? ` (probe ${all.indexOf(own) + 1})` : "";
  // The result of such a probe begins with its name.
  const isNamed = part === "text" && ["unit", "process", "mount"].includes(own.probe.check.kind);
  return [(isNamed ? text : `${name}${number}: ${text}`).slice(0, namedTextMax)];
}
