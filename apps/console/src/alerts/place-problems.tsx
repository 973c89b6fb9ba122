/** One card per root cause. */

import { plural } from "@bulkhead/core/format";
import { type Problem, problemId, rootCauses } from "@bulkhead/core/problems";
import { Disclosure } from "@bulkhead/ui/disclosure.tsx";
import { ProblemNotice } from "./problem-notice.tsx";

/** More notices than this would push the rest of the page off the screen. */
const maxVisible = 3;

export function PlaceProblems({ problems, showPlace = false }: { problems: Problem[]; showPlace?: boolean }) {
  const notices = rootCauses(problems).map(({ root, effects }) => (
    <ProblemNotice key={problemId(root)} problem={root} effects={effects} showPlace={showPlace} />
  ));
  if (notices.length === 0) return null;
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
