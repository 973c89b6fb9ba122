/** The Readiness page: whether the fleet would survive a failure, and what to fix first. */

import { type ReadinessReport, riskCountsText, verdictLabels } from "@bulkhead/core/doctor/risk";
import { SelectField } from "@bulkhead/ui/field.tsx";
import { Notice } from "@bulkhead/ui/notice.tsx";
import { LoadingSkeleton, Page } from "@bulkhead/ui/page.tsx";
import { type StateRole } from "@bulkhead/ui/state.tsx";
import { TimeAgo } from "@bulkhead/ui/time-ago.tsx";
import { useMutation, useQuery, useQueryClient } from "@tanstack/react-query";
import { ActionButton } from "../actions/action-button.tsx";
import { ActionLink } from "../actions/action-link.tsx";
import { ErrorNotice } from "../api/error-notice.tsx";
import { useTRPC } from "../api/trpc.ts";
import { DrillButton } from "../drills/drill-button.tsx";
import { useFleet } from "../live/live-provider.tsx";
import { replaceUrl, useSearchParams } from "../navigation.ts";
import { readinessPath, whatIfPath } from "../paths.ts";
import { RiskSections } from "./risk-sections.tsx";

const verdictRoles: Record<ReadinessReport["verdict"], StateRole> = {
  ready: "ok",
  incomplete: "unknown",
  "not-ready": "bad",
};

export function ReadinessPage() {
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
      actions={
        <>
          <ScopeField name={name} />
          <ActionButton needs="operate" disabled={check.isPending} onClick={() => check.mutate()}>
            {check.isPending ? "Checking…" : "Check again"}
          </ActionButton>
          <ActionLink needs="see" href={whatIfPath(name === null ? null : { cluster: name })}>
            What-if
          </ActionLink>
          <DrillButton />
        </>
      }
    >
      <ErrorNotice error={check.error ?? error} />
      {report ? (
        <Notice role={verdictRoles[report.verdict]} title={verdictLabels[report.verdict]}>
          Checked <TimeAgo at={report.checkedAt} />: {riskCountsText(report.risks)}.
        </Notice>
      ) : (
        !error && <p className="text-muted">Inspecting the machines. This changes nothing on them.</p>
      )}
      {report ? <RiskSections report={report} /> : !error && <LoadingSkeleton />}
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
