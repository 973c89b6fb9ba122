/** The report of an import: what became of each line. */
import { escapeControls } from "@bulkhead/core/fleet";
import { type ReportItem, type Verdict, verdictTitles } from "@bulkhead/core/keepalived";
import { Button } from "@bulkhead/ui/button.tsx";
import { Disclosure } from "@bulkhead/ui/disclosure.tsx";
import { Section } from "@bulkhead/ui/page.tsx";
import { useState } from "react";

const pageSize = 300;

export function ImportReport({ items }: { items: readonly ReportItem[] }) {
  const withVerdict = (verdict: Verdict) => items.filter((item) => item.verdict === verdict);
  const titleOf = (verdict: Verdict) => `${verdictTitles[verdict]} (${withVerdict(verdict).length})`;
  const listOf = (verdict: Verdict) => <Lines label={verdictTitles[verdict]} items={withVerdict(verdict)} />;
  return (
    <>
      {(["no-equivalent", "behaves-differently"] as const).map((verdict) =>
        withVerdict(verdict).length > 0 ? (
          <Section key={verdict} title={titleOf(verdict)}>
            {listOf(verdict)}
          </Section>
        ) : null,
      )}
      <Disclosure summary={titleOf("taken-over")}>{listOf("taken-over")}</Disclosure>
    </>
  );
}

function Lines({ label, items }: { label: string; items: readonly ReportItem[] }) {
  const [count, setCount] = useState(pageSize);
  return (
    <>
      <ul aria-label={label} className="divide-y rounded-md border bg-surface text-dense empty:hidden">
        {items.slice(0, count).map((item) => (
          <li
            key={JSON.stringify(item)}
            className="grid gap-x-4 px-3 py-1.5 wrap-anywhere lg:grid-cols-[minmax(0,3fr)_minmax(0,4fr)_minmax(0,7fr)]"
          >
            <span className="text-muted">{escapeControls(`${item.file}:${item.line}`)}</span>
            <code className="font-mono">{escapeControls(item.statement)}</code>
            <span>{escapeControls(item.note)}</span>
          </li>
        ))}
      </ul>
      {items.length > count ? (
        <Button size="sm" className="mt-2" onClick={() => setCount(count + pageSize)}>
          Show more
        </Button>
      ) : null}
    </>
  );
}
