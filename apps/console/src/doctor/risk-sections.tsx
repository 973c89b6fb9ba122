/** The risks of a readiness report, with one section per severity and one row per check. */

import {
  type ReadinessReport,
  type Risk,
  type RiskSeverity,
  riskSeverities,
} from "@bulkhead/core/doctor/risk";
import { Section } from "@bulkhead/ui/page.tsx";
import type { StateRole } from "@bulkhead/ui/state.tsx";
import { type ReactElement, useState } from "react";
import { AcceptDialog } from "./accept-dialog.tsx";
import { AcceptedRow, CheckRow, Row } from "./risk-rows.tsx";

const sections: Record<RiskSeverity, { title: string; note: string; role: StateRole }> = {
  serious: { title: "Serious", note: "Fix or accept these before production.", role: "bad" },
  unchecked: { title: "Not checked", note: "These may hide a serious risk.", role: "unknown" },
  warning: { title: "Warnings", note: "These don't affect the verdict.", role: "warn" },
  note: { title: "Notes", note: "", role: "off" },
};

export function RiskSections({ report }: { report: ReadinessReport }) {
  const { risks, unusedAcceptances, covers, passed = [] } = report;
  const [accepting, setAccepting] = useState<Risk | null>(null);
  const open = risks.filter(({ acceptance }) => acceptance === null);
  return (
    <>
      {riskSeverities.map((severity) => {
        const { role, ...heading } = sections[severity];
        const checks = Map.groupBy(
          open.filter((risk) => risk.severity === severity),
          // One unreachable machine skips dozens of checks.
          ({ code }) => (severity === "unchecked" ? "not-checked" : code),
        );
        const rows = [...checks].map(([code, found]) => (
          <CheckRow key={code} code={code} risks={found} role={role} onAccept={setAccepting} />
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
      <RowSection
        title="Passed"
        note={`Checked: ${covers.join(", ")}`}
        rows={passed.map((text) => <Row key={text} role="ok" title={text} />)}
      />
      <AcceptDialog risk={accepting} onClose={() => setAccepting(null)} />
    </>
  );
}

function RowSection({ title, note, rows }: { title: string; note: string; rows: ReactElement[] }) {
  if (rows.length === 0) return null;
  return (
    <Section title={title} note={note}>
      <ul aria-label={title} className="divide-y divide-line rounded-md border border-line bg-surface">
        {rows}
      </ul>
    </Section>
  );
}
