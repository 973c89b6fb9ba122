/** The times that a database's backups can restore. */
import { rangesText } from "@bulkhead/core/format";
import type { TimeRange } from "@bulkhead/core/mscs";
import type { ReactNode } from "react";

const localTime = (at: number): string =>
  new Date(at).toLocaleString(undefined, { dateStyle: "medium", timeStyle: "medium" });

/** Null while they are unknown. */
export function RestorableTimes({ ranges }: { ranges: readonly TimeRange[] | null }): ReactNode {
  const lines = rangesText(ranges ?? [], localTime);
  if (lines.length === 0) return ranges === null ? "Unknown" : "No time";
  return (
    <ul aria-label="Restorable times">
      {lines.map((line) => (
        <li key={line}>{line}</li>
      ))}
    </ul>
  );
}
