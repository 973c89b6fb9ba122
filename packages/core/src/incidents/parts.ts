/** Divides an incident's timeline into one part per fault, because an incident stays open for faults that follow each other closely. */
import { mainProblem } from "./headline.ts";
import type { TimelineStep } from "./timeline.ts";
import type { IncidentProblem } from "./types.ts";
import { withoutNumbers } from "./wordings.ts";

export interface TimelinePart<Step> {
  /** Null if the incident has only one part. */
  title: string | null;
  steps: Step[];
}

/** What happened this shortly before a fault belongs to it. */
const leadMs = 5_000;

const isOutage = ({ service }: IncidentProblem): boolean => service !== undefined;

/** `seen` are the problems of the current fault, and `open` those that have not ended. */
function isNewFault(
  next: IncidentProblem,
  seen: readonly IncidentProblem[],
  open: readonly IncidentProblem[],
): boolean {
  if (open.length === 0) return seen.length > 0;
  if (!seen.some(isOutage) || open.some(isOutage)) return false;
  const isOtherNode = next.node !== undefined && !open.some(({ node }) => node === next.node);
  return isOutage(next) || (next.severity === "error" && isOtherNode);
}

/** Removes and returns the actions just before `at`. */
function takeLead<Step extends TimelineStep<unknown, unknown>>(part: Step[], at: number): Step[] {
  return part.splice(part.findLastIndex((step) => step.what !== "done" || at - step.at > leadMs) + 1);
}

function split<Step extends TimelineStep<unknown, unknown>>(steps: readonly Step[]): Step[][] {
  const parts: Step[][] = [[]];
  const open = new Map<string, IncidentProblem>();
  let seen: IncidentProblem[] = [];
  for (const step of steps) {
    if (step.what === "ended") open.delete(step.trouble.key);
    if (step.what === "began") {
      // A problem can hand over to its successor in one moment.
      const isSuccessor = seen.some(({ endedAt }) => endedAt === step.at);
      if (!isSuccessor && isNewFault(step.trouble, seen, [...open.values()])) {
        parts.push(takeLead(parts.at(-1) ?? [], step.at));
        seen = [];
      }
      open.set(step.trouble.key, step.trouble);
      seen.push(step.trouble);
    }
    parts.at(-1)?.push(step);
  }
  return parts;
}

/** Each problem in its first words. */
function problemsIn(steps: readonly TimelineStep<unknown, unknown>[]): IncidentProblem[] {
  return steps
    .flatMap((step) => (step.what === "began" ? step.trouble : []))
    .filter(({ key }, index, all) => all.findIndex((other) => other.key === key) === index);
}

export function partsOf<Step extends TimelineStep<unknown, unknown>>(
  steps: readonly Step[],
): TimelinePart<Step>[] {
  const faults: { troubles: IncidentProblem[]; steps: Step[] }[] = [];
  for (const part of split(steps)) {
    const [troubles, last] = [problemsIn(part), faults.at(-1)];
    const isKnown = ({ text }: IncidentProblem) =>
      last?.troubles.some((old) => withoutNumbers(old.text) === withoutNumbers(text));
    // A problem that comes and goes is one fault.
    if (last && troubles.every(isKnown)) last.steps.push(...part);
    else faults.push({ troubles, steps: part });
  }
  return faults.map((fault, index) => ({
    title: faults.length === 1 ? null : `Fault ${index + 1} of ${faults.length}: ${mainProblem(fault)?.text}`,
    steps: fault.steps,
  }));
}
