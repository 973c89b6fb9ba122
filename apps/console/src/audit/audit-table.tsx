/** Lists audit records as sentences, newest first. Each row expands to show its raw fields and hashes. */

import { differences } from "@bulkhead/core/audit";
import { instant } from "@bulkhead/core/format";
import { eventText } from "@bulkhead/core/incidents";
import { cn } from "@bulkhead/ui/cn.ts";
import { State } from "@bulkhead/ui/state.tsx";
import { ChevronRight } from "lucide-react";
import { Fragment, useState } from "react";
import type { Outputs } from "../api/trpc.ts";
import { NodeLink } from "../node-link.tsx";
import { auditCondition } from "../states/other-states.ts";

type AuditRecord = Outputs["audit"]["list"][number];

/** Formats a time in the browser's time zone: 2026-12-22 02:13:05. */
const timeText = (at: number) => new Date(at).toLocaleString("sv-SE");

const headers = ["", "Time", "Event", "Outcome"];

export function AuditTable({ records }: { records: readonly AuditRecord[] }) {
  const [open, setOpen] = useState<number | null>(null);
  return (
    <div className="relative overflow-x-auto rounded-md border bg-surface">
      <table aria-label="Audit records" className="w-full border-collapse text-dense max-md:block">
        <thead className="max-md:hidden">
          <tr>
            {headers.map((header) => (
              <th
                key={header}
                scope="col"
                className="px-3 py-2 text-left font-medium whitespace-nowrap text-muted"
              >
                {header || <span className="sr-only">Expand</span>}
              </th>
            ))}
          </tr>
        </thead>
        <tbody className="max-md:block">
          {records.map((record) => (
            <Fragment key={record.seq}>
              <RecordRow
                record={record}
                open={open === record.seq}
                onToggle={() => setOpen(open === record.seq ? null : record.seq)}
              />
              {open === record.seq ? <RecordDetail record={record} /> : null}
            </Fragment>
          ))}
        </tbody>
      </table>
    </div>
  );
}

function RecordRow({ record, open, onToggle }: { record: AuditRecord; open: boolean; onToggle: () => void }) {
  const condition = auditCondition(record);
  return (
    // On a phone, the sentence gets a line of its own, above the time and the outcome.
    <tr className="grid-cols-[auto_minmax(0,1fr)_auto] border-t hover:bg-sunken/60 max-md:grid max-md:py-2 max-md:first:border-t-0">
      <td className="w-8 pl-2 max-md:row-span-2">
        <button
          type="button"
          aria-expanded={open}
          aria-label={`Details of record ${record.seq}`}
          onClick={onToggle}
          className="grid size-6 place-items-center rounded-sm text-muted hover:text-text"
        >
          <ChevronRight aria-hidden className={cn("size-4 transition-transform", open && "rotate-90")} />
        </button>
      </td>
      <td className="px-3 max-md:pl-1 md:py-2">
        <time
          dateTime={new Date(record.at).toISOString()}
          title={instant(record.at)}
          className="text-muted sm:whitespace-nowrap"
        >
          {timeText(record.at)}
        </time>
      </td>
      <td className="w-full px-3 wrap-anywhere max-md:col-span-2 max-md:col-start-2 max-md:row-start-1 max-md:pl-1 md:min-w-48 md:py-2">
        {eventText(record)}
      </td>
      <td className="px-3 md:py-2">
        <State role={condition.role} word={condition.word} />
      </td>
    </tr>
  );
}

function RecordDetail({ record }: { record: AuditRecord }) {
  const changes = differences(record.detail);
  return (
    <tr className="bg-sunken max-md:block">
      <td className="max-md:hidden" />
      <td colSpan={3} className="px-3 py-3 max-md:block">
        {changes.length > 0 ? (
          <ul aria-label="Changes" className="mb-2 grid gap-0.5 text-dense">
            {changes.map((line) => (
              <li key={line}>{line}</li>
            ))}
          </ul>
        ) : null}
        <pre className="overflow-x-auto font-mono text-[12.5px] leading-5 whitespace-pre-wrap wrap-anywhere">
          {JSON.stringify(record, null, 2)}
        </pre>
        {["node", "wlbs-host"].includes(record.object.kind) ? <NodeLink name={record.object.name} /> : null}
      </td>
    </tr>
  );
}
