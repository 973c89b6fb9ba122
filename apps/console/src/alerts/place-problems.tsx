/** The errors and warnings of one cluster, pair or node, worst first, and then the notes that a button can resolve. */
import { plural } from "@bulkhead/core/format";
import { byRootCause, type Problem, worstFirst } from "@bulkhead/core/problems";
import { Disclosure } from "@bulkhead/ui/disclosure.tsx";
import { ProblemNotice } from "./problem-notice.tsx";

/** More notices than this would push the rest of the page off the screen. */
const maxVisible = 3;

function isUndoable({ repair, isPlanned }: Problem): boolean {
  return !isPlanned && repair !== undefined && repair.actions.some(({ kind }) => kind !== "show");
}

/** A pair waits for an admin, so this comes before the outages that it causes. */
function isBlocking({ code }: Problem): number {
  return Number(code === "fence-failed" || code === "no-quorum");
}

export function PlaceProblems({ problems }: { problems: readonly Problem[] }) {
  const notes = problems.filter((problem) => problem.severity === "note" && isUndoable(problem));
  const shown = worstFirst([
    ...problems.filter(({ severity }) => severity !== "note"),
    // A service's button covers all of its hosts, so it comes before theirs.
    ...notes.filter(({ subject }) => subject?.kind !== "node"),
    ...notes.filter(({ subject }) => subject?.kind === "node"),
  ]).toSorted((a, b) => isBlocking(b) - isBlocking(a));
  if (shown.length === 0) return null;
  const notices = byRootCause(shown).map(({ root, effects }) => (
    <ProblemNotice key={root.key} problem={root} effects={effects} />
  ));
  const rest = notices.slice(maxVisible);
  return (
    <section aria-label="Problems" className="grid gap-2">
      {notices.slice(0, maxVisible)}
      {rest.length > 0 ? (
        <Disclosure summary={plural(rest.length, "more problem")}>
          <div className="grid gap-2">{rest}</div>
        </Disclosure>
      ) : null}
    </section>
  );
}
