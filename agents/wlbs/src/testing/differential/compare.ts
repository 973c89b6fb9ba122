/** Takes keepalived and Bulkhead through a step together, and lists the differences that the step does not declare. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Side } from "./side.ts";
import { machineNames, type Step } from "./types.ts";

export interface Sides {
  keepalived: Side;
  bulkhead: Side;
}

/** Long enough to show that nothing happens: a check fails twice, and a backup then waits for three advertisements. */
const stepMinS = 7;
/** Longer than a hook's delay. */
const quietMinS = 3.5;
const stepMaxS = 35;
/** keepalived takes up to 4 s for an election, and the two sides' checks are up to a period apart. */
const marginS = { sooner: 6, later: 4 };
const shareMargin = 15;

/** keepalived passes through BACKUP on its way to MASTER. Bulkhead does not, which the import says for every such script. */
function hooksOf({ hooks }: Side, isKeepalived = false): string {
  return machineNames
    .flatMap((name) => {
      const all = hooks[name] ?? [];
      const master = isKeepalived ? all.findLastIndex((hook) => /master$/i.test(hook)) : -1;
      // Sorted, because keepalived starts the scripts of one change at the same time.
      const kept = all.filter((hook, at) => at > master || !/backup$/i.test(hook)).sort();
      return kept.length === 0 ? [] : `${name}: ${kept.join(", ")}`;
    })
    .join("; ");
}

const mismatch = (what: string, actual: unknown, expected: unknown): string[] =>
  actual === expected ? [] : [`${what}: "${String(actual)}" instead of "${String(expected)}"`];

function compareOutcome({ keepalived, bulkhead }: Sides, [, serves, difference]: Step): string[] {
  return [
    ...mismatch("serving under keepalived", keepalived.serves, serves),
    ...mismatch("serving", bulkhead.serves, difference?.serves ?? keepalived.serves),
    ...mismatch("hooks", hooksOf(bulkhead), difference?.hooks ?? hooksOf(keepalived, true)),
  ];
}

function compareTime({ keepalived, bulkhead }: Sides, [, , difference]: Step): string[] {
  const lagS = bulkhead.afterS - keepalived.afterS;
  const when = lagS > marginS.later ? "later" : -lagS > marginS.sooner ? "sooner" : "alike";
  return mismatch("timing", when, difference?.when ?? "alike");
}

async function compareSpread({ keepalived, bulkhead }: Sides): Promise<string[]> {
  const [theirs, ours] = await Promise.all([keepalived.spread(), bulkhead.spread()]);
  const isAlike = ours.shares.every((share, at) => Math.abs(share - (theirs.shares[at] ?? 0)) <= shareMargin);
  return [
    ...(isAlike ? [] : mismatch("shares", ours.shares, theirs.shares)),
    ...mismatch("clients stay on their host", ours.isSticky, theirs.isSticky),
  ];
}

/** @param isTimed whether to compare durations, which needs a machine that is not overloaded */
export async function runStep(sides: Sides, step: Step, isTimed: boolean): Promise<string[]> {
  const { keepalived, bulkhead } = sides;
  const both = [keepalived, bulkhead];
  const [events, serves, difference] = step;
  const wereAlike = keepalived.serves === bulkhead.serves && keepalived.serves !== "none";
  const isSettled = () =>
    both.every(({ elapsedS, quietS }) => elapsedS > stepMinS && quietS > quietMinS) &&
    compareOutcome(sides, step).length === 0;
  const isOver = () => isSettled() || both.every(({ elapsedS }) => elapsedS > stepMaxS);
  await Promise.all(
    both.map(async (side) => {
      await side.begin([events].flat());
      while (!isOver()) await Promise.all([side.observe(), sleep(500)]);
    }),
  );
  const found = compareOutcome(sides, step);
  if (found.length > 0 || difference?.serves !== undefined) return found;
  const strays = [...bulkhead.repliers].filter((name) => name !== "none" && !keepalived.repliers.has(name));
  return [
    ...(wereAlike ? mismatch("served for a moment", strays.join(), "") : []),
    ...(isTimed ? compareTime(sides, step) : []),
    ...(serves.includes("+") ? await compareSpread(sides) : []),
  ];
}

export const summaryOf = (side: Side): string =>
  `${side.serves} after ${side.afterS.toFixed(1)} s [${hooksOf(side)}]`;
