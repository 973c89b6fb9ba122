/** Draws the admin action and the faults of a run, their timing, and the order in which the machines return. */
import type { Random } from "@bulkhead/testkit/random";
import type { AdminAction } from "./admin-actions.ts";
import type { Fault, Role } from "./faults.ts";
import type { Moment } from "./moments.ts";

export interface Choices {
  faults: readonly Fault[];
  actions: readonly AdminAction[];
  moments: readonly Moment[];
}

export interface Scenario {
  /** Rows are committed before the faults, but not during them or during the admin action. */
  isIdle: boolean;
  admin: { action: AdminAction; target: Role; pauseMs: number } | null;
  /** The step at which the first fault strikes. */
  moment: Moment | null;
  /** A target is a node's role just before the first fault, or before the work that it strikes. */
  steps: { fault: Fault; target: Role; pauseMs: number }[];
  returnsFirst: Role;
  /** The time until the other machines return. */
  returnGapMs: number;
}

type Step = Scenario["steps"][number];

const drawRole = (random: Random): Role => random.pick(["primary", "replica"]);

/** The pauses span a failover, so a second fault can hit any of its steps. */
function drawStep(random: Random, faults: readonly Fault[]): Step[] {
  if (faults.length === 0) return [];
  const fault = random.pick(faults.flatMap((one) => Array.from({ length: one.weight }, () => one)));
  return [{ fault, target: fault.target ?? drawRole(random), pauseMs: random.between(200, 7000) }];
}

/** Every third run strikes at a moment. They take turns, so that 60 runs hit both nodes at each. */
export function drawScenario(random: Random, { faults, actions, moments }: Choices, run: number): Scenario {
  const base = {
    isIdle: false,
    admin: null,
    moment: null,
    returnsFirst: drawRole(random),
    returnGapMs: random.between(0, 8000),
  };
  const combinable = faults.filter(({ isAlone }) => !isAlone);
  const losses = faults.filter(({ needsTakeover }) => needsTakeover);
  const moment = run % 3 === 0 ? moments[(run / 3) % moments.length] : undefined;
  if (moment) {
    const target = Math.floor(run / 3 / moments.length) % 2 === 0 ? "primary" : "replica";
    const steps = drawStep(random, losses.length > 0 && random.chance(0.5) ? losses : combinable);
    return { ...base, moment, steps: steps.map((step) => ({ ...step, target })) };
  }
  const steps = drawStep(random, faults);
  if (steps[0]?.fault.isAlone) return { ...base, steps };
  const admins = actions.flatMap((action) => action.targets.map((target) => ({ action, target })));
  const hasAdmin = admins.length > 0 && (faults.length === 0 || random.chance(0.65));
  // Only a single fault proves a takeover, which matters most after an admin action.
  if (!steps[0]?.fault.isLast && random.chance(hasAdmin ? 0.25 : 0.65))
    steps.push(...drawStep(random, combinable));
  const [loss] = hasAdmin && random.chance(0.35) ? drawStep(random, losses) : [];
  if (loss) steps[0] = { ...loss, target: "primary" };
  // The pause gives Bulkhead time to report the action's effect.
  const admin = hasAdmin ? { ...random.pick(admins), pauseMs: random.between(3000, 6000) } : null;
  return { ...base, isIdle: random.chance(0.35), admin, steps };
}
