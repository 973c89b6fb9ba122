/** A host claims a worker in its heartbeats from before it starts the unit until it has confirmed that the unit is stopped. */
import type { WlbsState } from "../state/state.ts";
import type { WlbsPolicy, WorkerPolicy } from "../types.ts";

/** The workers that this host manages. A member follows its epoch, so that a worker keeps running during a rollout. */
export function workersInEffect({ standing, policies }: WlbsState): readonly WorkerPolicy[] {
  return (standing.stage === "member" ? policies.active : policies.newest)?.policy.workers ?? [];
}

/** Bit n is worker n of `workersInEffect`. */
export function ownClaims(s: WlbsState): number {
  const { idle, granted } = s.workers;
  return workersInEffect(s).reduce(
    (mask, { unit }, index) =>
      granted.includes(unit) || !idle.includes(unit) ? (mask | (1 << index)) >>> 0 : mask,
    0,
  );
}

/** The names of the policy's workers that this host cannot run now. */
export function unavailableWorkers(s: WlbsState, policy: WlbsPolicy | undefined): string[] {
  return (policy?.workers ?? []).flatMap(({ name, unit }) =>
    s.workers.unavailable.includes(unit) ? [name] : [],
  );
}
