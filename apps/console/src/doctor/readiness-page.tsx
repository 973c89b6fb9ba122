/** The Readiness page: whether the fleet would survive a failure, and what to fix first. */
import { type ReadinessReport, riskCountsText, verdictLabels } from "@bulkhead/core/doctor/risk";
import { SelectField } from "@bulkhead/ui/field.tsx";
import { LoadingSkeleton, Page } from "@bulkhead/ui/page.tsx";
import { State, type StateRole } from "@bulkhead/ui/state.tsx";
import { TimeAgo } from "@bulkhead/ui/time-ago.tsx";
import { useMutation, useQuery, useQueryClient } from "@tanstack/react-query";
import { ActionButton } from "../actions/action-button.tsx";
import { ErrorNotice } from "../api/error-notice.tsx";
import { useTRPC } from "../api/trpc.ts";
import { DrillPage } from "../drills/drill-page.tsx";
import { DrillButton, DrillsSection } from "../drills/drills-section.tsx";
import { useFleet } from "../live/live-provider.tsx";
import { replaceUrl, useSearchParams } from "../navigation.ts";
import { readinessPath } from "../paths.ts";
import { RiskSections } from "./risk-sections.tsx";

const verdictRoles: Record<ReadinessReport["verdict"], StateRole> = {
  ready: "ok",
  incomplete: "unknown",
  "not-ready": "bad",
};

export function ReadinessPage() {
  const drill = useSearchParams().get("drill");
  return drill ? <DrillPage key={drill} id={drill} /> : <RiskPage />;
}

function RiskPage() {
  const trpc = useTRPC();
  const queries = useQueryClient();
  const name = useSearchParams().get("name") || null;
  const { data: report, error } = useQuery(trpc.doctor.report.queryOptions({ name }, { staleTime: 0 }));
  const check = useMutation({
    mutationFn: async () => {
      const fresh = await queries.fetchQuery(
        trpc.doctor.report.queryOptions({ name, fresh: true }, { staleTime: 0 }),
      );
      queries.setQueryData(trpc.doctor.report.queryKey({ name }), fresh);
    },
  });
  return (
    <Page
      title="Readiness"
      state={report && <State role={verdictRoles[report.verdict]} word={verdictLabels[report.verdict]} />}
      lead={
        report ? (
          <>
            Checked <TimeAgo at={report.checkedAt} />: {riskCountsText(report.risks)}.
          </>
        ) : (
          !error && "Inspecting the machines. This changes nothing on them."
        )
      }
      actions={
        <>
          <ScopeField name={name} />
          <ActionButton needs="operate" disabled={check.isPending} onClick={() => check.mutate()}>
            {check.isPending ? "Checking…" : "Check again"}
          </ActionButton>
          <DrillButton />
        </>
      }
    >
      <ErrorNotice error={check.error ?? error} />
      {report ? <RiskSections report={report} /> : !error && <LoadingSkeleton />}
      <DrillsSection />
    </Page>
  );
}

function ScopeField({ name }: { name: string | null }) {
  const fleet = useFleet();
  const places = [...(fleet?.wlbs ?? []), ...(fleet?.mscs ?? [])].map((place) => place.name);
  return (
    <SelectField
      label="Show"
      value={name ?? ""}
      onChange={({ target }) => replaceUrl(readinessPath(target.value || null))}
    >
      <option value="">Everything</option>
      {[...new Set(name === null ? places : [...places, name])].map((each) => (
        <option key={each}>{each}</option>
      ))}
    </SelectField>
  );
}
