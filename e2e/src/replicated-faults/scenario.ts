/** Draws the admin action and the faults of a run, their timing, and the order in which the machines return. */
import type { Random } from "@bulkhead/testkit/random";
import type { AdminAction } from "./admin-actions.ts";
import type { Fault, Role } from "./faults.ts";

export interface Choices {
  faults: readonly Fault[];
  actions: readonly AdminAction[];
}

export interface Scenario {
  /** Rows are committed before the faults, but not during them or during the admin action. */
  isIdle: boolean;
  admin: { action: AdminAction; target: Role; pauseMs: number } | null;
  /** A target is a node's role just before the first fault. */
  steps: { fault: Fault; target: Role; pauseMs: number }[];
  /** Writes must resume while the fault lasts. */
  mustServe: boolean;
  returnsFirst: Role;
  /** The time until the other machines return. */
  returnGapMs: number;
}

export function drawScenario(random: Random, { faults, actions }: Choices): Scenario {
  const weighted = faults.flatMap((fault) => Array.from({ length: fault.weight }, () => fault));
  const role = (): Role => random.pick(["primary", "replica"]);
  // The pauses span a failover, so a second fault can hit any of its steps or the rejoin.
  const step = () => ({ fault: random.pick(weighted), target: role(), pauseMs: random.between(200, 7000) });
  const admins = actions.flatMap((action) => action.targets.map((target) => ({ action, target })));
  const hasAdmin = admins.length > 0 && (faults.length === 0 || random.chance(0.65));
  // Only a single fault proves a takeover, which matters most after an admin action.
  const count = random.chance(hasAdmin ? 0.25 : 0.65) ? 2 : 1;
  const steps = faults.length === 0 ? [] : Array.from({ length: count }, step);
  const losses = weighted.filter(({ needsTakeover }) => needsTakeover);
  if (hasAdmin && losses.length > 0 && random.chance(0.35))
    steps[0] = { ...step(), fault: random.pick(losses), target: "primary" };
  return {
    isIdle: random.chance(0.35),
    // The pause gives Bulkhead time to report the action's effect.
    admin: hasAdmin ? { ...random.pick(admins), pauseMs: random.between(3000, 6000) } : null,
    steps,
    mustServe: steps.length === 1 && !steps.some(({ fault }) => fault.mayStopWrites),
    returnsFirst: role(),
    returnGapMs: random.between(0, 8000),
  };
}
