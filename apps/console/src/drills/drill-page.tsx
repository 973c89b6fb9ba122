/** One drill: its steps, each service's interruption, and the report for download. */

import type { DrilledService, ReportedStep } from "@bulkhead/core/drills";
import { actionLabels, interruptionText, provenText } from "@bulkhead/core/drills/text";
import { zonedTime } from "@bulkhead/core/patching/request";
import { type Column, DataTable } from "@bulkhead/ui/data-table.tsx";
import { LoadingSkeleton, Page, Section } from "@bulkhead/ui/page.tsx";
import { State } from "@bulkhead/ui/state.tsx";
import { useQuery } from "@tanstack/react-query";
import { ReportDownloads } from "../actions/report-downloads.tsx";
import { ErrorNotice } from "../api/error-notice.tsx";
import { useTRPC } from "../api/trpc.ts";
import { JobProgress } from "../jobs/job-progress.tsx";
import { useJobQuery } from "../jobs/use-job.ts";
import { servicePath } from "../paths.ts";
import { TextLink } from "../text-link.tsx";
import { drillCondition } from "./drill-state.ts";

const breadcrumb = <TextLink href="/changes">Changes</TextLink>;

const columns: Column<DrilledService>[] = [
  {
    header: "Service",
    value: ({ service }) => service,
    cell: ({ service }) => <TextLink href={servicePath(service)}>{service}</TextLink>,
  },
  { header: "Failover", value: provenText },
  { header: "Interruption", value: ({ longestMs }) => longestMs, cell: interruptionText },
  { header: "Connections tried", align: "right", value: ({ connections }) => connections },
];

export function DrillPage({ id }: { id: string }) {
  const { data: job } = useJobQuery(id);
  const { data: report, error } = useQuery({
    ...useTRPC().drills.report.queryOptions({ id }),
    refetchInterval: ({ state }) => state.data?.verdict === "running" && 1_000,
  });
  if (!job || !report)
    return (
      <Page title="Drill" breadcrumb={breadcrumb}>
        {error ? <ErrorNotice error={error} /> : <LoadingSkeleton />}
      </Page>
    );
  const isRunning = report.verdict === "running";
  return (
    <Page
      title={<span className="wrap-anywhere">{job.title}</span>}
      breadcrumb={breadcrumb}
      state={<State {...drillCondition(job)} />}
      lead={`${zonedTime(report.startedAt)}, by ${report.by}. ${report.reason ?? ""}`}
      actions={isRunning ? null : <ReportDownloads urlOf={(kind) => `/api/drills/${job.id}.${kind}`} />}
    >
      <ErrorNotice error={error} />
      <JobProgress
        job={job}
        details={(step) => <StepResult step={report.steps[job.steps.indexOf(step)]} />}
      />
      {isRunning ? null : (
        <Section title="Services" note="As measured by other machines of the fleet">
          <DataTable
            label="Services"
            columns={columns}
            rows={report.services}
            rowKey={({ service }) => service}
            empty="No service was tested."
          />
        </Section>
      )}
    </Page>
  );
}

function StepResult({ step }: { step: ReportedStep | undefined }) {
  if (!step) return null;
  return (
    <span className="w-64 wrap-anywhere">
      {actionLabels[step.action]}
      {step.services
        .filter(({ totalMs }) => totalMs > 0)
        .map((one) => (
          <span key={one.service} className="block text-dense text-muted">
            {one.service}: {interruptionText(one)}
          </span>
        ))}
    </span>
  );
}
