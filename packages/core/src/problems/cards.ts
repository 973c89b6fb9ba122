/** The problems that get a card: errors and warnings, worst first, and then the notes that a button can resolve. */
import { type Problem, worstFirst } from "./problem.ts";
import { byRootCause, type ProblemTree } from "./root-causes.ts";

function isUndoable({ repair, isPlanned }: Problem): boolean {
  return !isPlanned && repair !== undefined && repair.actions.some(({ kind }) => kind !== "show");
}

/** A pair that waits for an admin comes first, and then the services that are down. */
function urgency({ code, isPlanned }: Problem): number {
  if (code === "fence-failed" || code === "no-quorum") return 2;
  return Number(!isPlanned && ["service-down", "group-failed", "group-halted"].includes(code));
}

export function rootCauses(problems: readonly Problem[]): ProblemTree[] {
  const notes = problems.filter((problem) => problem.severity === "note" && isUndoable(problem));
  const shown = worstFirst([
    ...problems.filter(({ severity }) => severity !== "note"),
    // A service's button covers all of its hosts, so it comes before theirs.
    ...notes.filter(({ subject }) => subject?.kind !== "node"),
    ...notes.filter(({ subject }) => subject?.kind === "node"),
  ]).toSorted((a, b) => urgency(b) - urgency(a));
  return byRootCause(shown);
}
