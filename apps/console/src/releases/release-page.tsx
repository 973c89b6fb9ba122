/** The page of a release: its versions, and each step with the script's output. */
import { patchRunCondition } from "@bulkhead/api/conditions";
import { zonedTime } from "@bulkhead/core/patching/request";
import { Page, SummaryList } from "@bulkhead/ui/page.tsx";
import { State } from "@bulkhead/ui/state.tsx";
import { useNow } from "@bulkhead/ui/time-ago.tsx";
import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { ErrorNotice } from "../api/error-notice.tsx";
import { useTRPC } from "../api/trpc.ts";
import { useHasPermission } from "../auth/role.ts";
import { JobProgress } from "../jobs/job-progress.tsx";
import { OutputFrame, StepOutput } from "../jobs/step-output.tsx";
import type { Job } from "../jobs/use-job.ts";
import { wlbsViewPath } from "../paths.ts";
import { TextLink } from "../text-link.tsx";

export function ReleasePage({ job, error }: { job: Job; error: unknown }): ReactNode {
  const { id, subject, release, startedAt, finishedAt } = job;
  const mayRead = useHasPermission("release");
  const facts = [
    { term: "Cluster", value: <TextLink href={wlbsViewPath(subject, "hosts")}>{subject}</TextLink> },
    { term: "Previous version", value: !release?.isCatchUp && (release?.previous ?? release?.from) },
    { term: "Started", value: zonedTime(startedAt) },
    { term: "Ended", value: finishedAt !== null && zonedTime(finishedAt) },
    { term: "Started by", value: job.by },
  ];
  const details = (step: Job["steps"][number]): ReactNode =>
    mayRead && step.startedAt !== null && step.state !== "skipped" ? (
      <StepOutput step={step}>
        <ScriptOutput key={step.finishedAt} id={id} step={step} />
      </StepOutput>
    ) : null;
  return (
    <Page
      title={<span className="wrap-anywhere">{job.title}</span>}
      breadcrumb={<TextLink href="/changes">Changes</TextLink>}
      state={<State {...patchRunCondition(job, useNow())} />}
    >
      <ErrorNotice error={error} />
      <SummaryList items={facts.filter(({ value }) => value)} />
      <JobProgress job={job} details={details} />
    </Page>
  );
}

function ScriptOutput({ id, step }: { id: string; step: Job["steps"][number] }): ReactNode {
  const { data, error } = useQuery(
    useTRPC().releases.output.queryOptions(
      { id },
      { refetchInterval: step.finishedAt === null && 2_000, refetchOnMount: "always" },
    ),
  );
  const output = data && (data.find((one) => one.step === step.name)?.output ?? "");
  return <OutputFrame label={`Script output of ${step.name}`} output={output} error={error} />;
}
