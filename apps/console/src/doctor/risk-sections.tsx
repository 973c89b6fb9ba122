/** The risks of a readiness report, in one section per severity. */
import {
  type ReadinessReport,
  type Risk,
  type RiskSeverity,
  riskSeverities,
} from "@bulkhead/core/doctor/risk";
import { Button } from "@bulkhead/ui/button.tsx";
import { EmptyState, Section } from "@bulkhead/ui/page.tsx";
import type { StateRole } from "@bulkhead/ui/state.tsx";
import { type ReactElement, useState } from "react";
import { AcceptDialog } from "./accept-dialog.tsx";
import { AcceptedRow, RiskRow } from "./risk-rows.tsx";

const sections: Record<RiskSeverity, { title: string; note: string; role: StateRole }> = {
  serious: { title: "Serious", note: "Fix or accept these before production.", role: "bad" },
  unchecked: { title: "Not checked", note: "These may hide a serious risk.", role: "unknown" },
  warning: { title: "Warnings", note: "These don't affect the verdict.", role: "warn" },
  note: { title: "Notes", note: "", role: "off" },
};

/** In a large fleet, one missing setting is a risk on every node. */
const rowsShown = 20;

export function RiskSections({ report: { risks, unusedAcceptances, covers } }: { report: ReadinessReport }) {
  const [accepting, setAccepting] = useState<Risk | null>(null);
  const open = risks.filter(({ acceptance }) => acceptance === null);
  return (
    <>
      {open.length === 0 && (
        <EmptyState title="No open risks">Checked: {covers.join(", ") || "nothing"}.</EmptyState>
      )}
      {riskSeverities.map((severity) => {
        const { role, ...heading } = sections[severity];
        const rows = open
          .filter((risk) => risk.severity === severity)
          .map((risk) => (
            <RiskRow key={risk.id} risk={risk} role={role} onAccept={() => setAccepting(risk)} />
          ));
        return <RowSection key={severity} {...heading} rows={rows} />;
      })}
      <RowSection
        title="Accepted"
        note="A risk counts again if it becomes more severe."
        rows={risks.flatMap(({ id, message, acceptance }) =>
          acceptance ? [<AcceptedRow key={id} acceptance={{ ...acceptance, message }} />] : [],
        )}
      />
      <RowSection
        title="No longer found"
        note="These are still accepted if they return."
        rows={unusedAcceptances.map((one) => <AcceptedRow key={one.id} acceptance={one} />)}
      />
      <AcceptDialog risk={accepting} onClose={() => setAccepting(null)} />
    </>
  );
}

function RowSection({ title, note, rows }: { title: string; note: string; rows: ReactElement[] }) {
  const [showsAll, setShowsAll] = useState(false);
  if (rows.length === 0) return null;
  return (
    <Section title={title} note={note}>
      <ul aria-label={title} className="divide-y divide-line rounded-md border border-line bg-surface">
        {showsAll ? rows : rows.slice(0, rowsShown)}
      </ul>
      {!showsAll && rows.length > rowsShown && (
        <Button size="sm" className="mt-2" onClick={() => setShowsAll(true)}>
          Show all {rows.length}
        </Button>
      )}
    </Section>
  );
}
