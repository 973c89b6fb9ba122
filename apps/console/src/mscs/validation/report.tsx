/** Shows a validation report, grouped by category. */

import type { ValidationReport, ValidationTest } from "@bulkhead/core/mscs";
import { cn } from "@bulkhead/ui/cn.ts";
import { Disclosure } from "@bulkhead/ui/disclosure.tsx";
import { Notice } from "@bulkhead/ui/notice.tsx";
import { State } from "@bulkhead/ui/state.tsx";
import { TimeAgo } from "@bulkhead/ui/time-ago.tsx";
import { ReportDownloads } from "../../actions/report-downloads.tsx";
import { HowToFix } from "../../how-to-fix.tsx";
import {
  byCategory,
  type CategoryTests,
  categoryTitles,
  countText,
  reportUrl,
  resultLabels,
  verdictText,
} from "./validation-model.ts";

export function Report({ report }: { report: ValidationReport }) {
  return (
    <article
      aria-label={`Validation report of ${report.pair}`}
      className="grid grid-cols-[minmax(0,1fr)] gap-4"
    >
      <Notice
        role={resultLabels[report.result].role}
        title={verdictText(report)}
        action={<ReportDownloads urlOf={(kind) => reportUrl(report.id, kind)} />}
      >
        {report.nodes.join(", ")}, by {report.by}, <TimeAgo at={report.at} />
      </Notice>
      {byCategory(report.tests).map((part) => (
        <Category key={part.category} part={part} />
      ))}
    </article>
  );
}

/** Passed tests are collapsed, because readers are looking for the ones that did not pass. */
function Category({ part }: { part: CategoryTests }) {
  const flagged = part.tests.filter(needsAttention);
  const others = part.tests.filter((test) => !needsAttention(test));
  return (
    <section aria-label={categoryTitles[part.category]}>
      <h3 className="mb-1 flex flex-wrap items-baseline gap-x-4 font-semibold">
        {categoryTitles[part.category]}
        <span className="flex flex-wrap gap-x-3 text-dense font-normal">
          {part.counts.map((each) => (
            <State key={each.result} role={resultLabels[each.result].role} word={countText(each)} />
          ))}
        </span>
      </h3>
      {flagged.length > 0 ? <Tests tests={flagged} /> : null}
      {others.length > 0 ? (
        <Disclosure summary={flagged.length > 0 ? "Other tests" : "Tests"} className="mt-2">
          <Tests tests={others} />
        </Disclosure>
      ) : null}
    </section>
  );
}

const needsAttention = ({ result }: ValidationTest) => result === "fail" || result === "warning";

function Tests({ tests }: { tests: readonly ValidationTest[] }) {
  return (
    <ul className="divide-y rounded-md border bg-surface">
      {tests.map((test) => (
        <Test key={`${test.id} ${test.node ?? ""}`} test={test} />
      ))}
    </ul>
  );
}

/** A test's title states the expectation, so failures and warnings lead with the actual result instead. */
function Test({ test }: { test: ValidationTest }) {
  const { role, word } = resultLabels[test.result];
  const [first, second] = needsAttention(test)
    ? [test.found, `Tested: ${test.title}`]
    : [test.title, test.found];
  return (
    <li
      className={cn(
        "grid items-start gap-x-4 gap-y-1 px-4 py-2 sm:grid-cols-[92px_minmax(0,1fr)]",
        test.result === "fail" && "bg-bad-soft",
      )}
    >
      <State role={role} word={word} className="text-dense" />
      <div className="min-w-0">
        <p className="flex flex-wrap justify-between gap-x-4">
          <span
            className={cn("min-w-0 break-words whitespace-pre-line", needsAttention(test) && "font-medium")}
          >
            {first}
          </span>
          <span className="text-[12px] text-muted">
            {test.node ?? "pair"} <span className="font-mono">{test.id}</span>
          </span>
        </p>
        {test.cure ? (
          <div className="text-dense">
            <HowToFix of={test.cure} />
          </div>
        ) : null}
        <p className="text-dense break-words whitespace-pre-line text-muted">{second}</p>
      </div>
    </li>
  );
}
