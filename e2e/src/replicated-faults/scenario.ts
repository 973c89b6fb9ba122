/** Draws the faults of a run, their timing, and the order in which the machines return. */
import type { Random } from "@bulkhead/testkit/random";
import type { Fault } from "./faults.ts";

/** A node's role when the run begins. */
export type Role = "primary" | "replica";

export interface Scenario {
  steps: { fault: Fault; target: Role; pauseMs: number }[];
  /** Writes must resume while the fault lasts. */
  mustServe: boolean;
  returnsFirst: Role;
  /** The time until the other machines return. */
  returnGapMs: number;
}

export function drawScenario(random: Random, faults: readonly Fault[]): Scenario {
  const weighted = faults.flatMap((fault) => Array.from({ length: fault.weight }, () => fault));
  const role = (): Role => random.pick(["primary", "replica"]);
  // The pauses span a failover, so a second fault can hit any of its steps or the rejoin.
  const step = () => ({ fault: random.pick(weighted), target: role(), pauseMs: random.between(200, 7000) });
  const steps = random.chance(0.5) ? [step(), step()] : [step()];
  return {
    steps,
    mustServe: steps.length === 1 && !steps.some(({ fault }) => fault.mayStopWrites),
    returnsFirst: role(),
    returnGapMs: random.between(0, 8000),
  };
}
