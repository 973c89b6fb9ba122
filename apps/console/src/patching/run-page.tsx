/** A job's page. A patch run or maintenance also has each machine's output, and the controls. */
import { patchRunCondition } from "@bulkhead/api/conditions";
import { zonedTime } from "@bulkhead/core/patching/request";
import { LoadingSkeleton, Page, SummaryList } from "@bulkhead/ui/page.tsx";
import { State } from "@bulkhead/ui/state.tsx";
import { useNow } from "@bulkhead/ui/time-ago.tsx";
import { useMutation, useQuery } from "@tanstack/react-query";
import { ActionButton } from "../actions/action-button.tsx";
import { ErrorNotice } from "../api/error-notice.tsx";
import { useTRPC } from "../api/trpc.ts";
import { useHasPermission } from "../auth/role.ts";
import { DrillPage } from "../drills/drill-page.tsx";
import { controlLabels, controlOf, outsideRole } from "../jobs/job-controls.ts";
import { JobProgress } from "../jobs/job-progress.tsx";
import { OutputFrame, StepOutput } from "../jobs/step-output.tsx";
import { type Job, useJobQuery, useRefreshJobs } from "../jobs/use-job.ts";
import { ReleasePage } from "../releases/release-page.tsx";
import { TextLink } from "../text-link.tsx";

const breadcrumb = <TextLink href="/changes">Changes</TextLink>;

export function RunPage({ id }: { id: string }) {
  const { data: job, error } = useJobQuery(id);
  const now = useNow();
  const verb = job && controlOf(job);
  const control = useMutation(
    useTRPC().patch[verb ?? "pause"].mutationOptions({ onSettled: useRefreshJobs() }),
  );
  if (!job)
    return (
      <Page title="Job" breadcrumb={breadcrumb}>
        {error ? <ErrorNotice error={error} /> : <LoadingSkeleton />}
      </Page>
    );
  if (job.kind === "drill") return <DrillPage id={id} />;
  if (job.kind === "release") return <ReleasePage job={job} error={error} />;
  const { patch } = job;
  const hasOutput = job.kind === "restart" || patch?.update === "packages" || patch?.update === "script";
  return (
    <Page
      title={<span className="wrap-anywhere">{job.title}</span>}
      breadcrumb={breadcrumb}
      state={<State {...patchRunCondition(job, now)} />}
      lead={patch?.work}
      actions={
        verb ? (
          <ActionButton
            needs="operate"
            variant={verb === "pause" ? undefined : "primary"}
            disabled={control.isPending}
            blockedBy={outsideRole(job)}
            onClick={() => control.mutate({ id })}
          >
            {controlLabels[verb]}
          </ActionButton>
        ) : null
      }
    >
      <ErrorNotice error={control.error ?? error} />
      {patch ? (
        <SummaryList
          items={[
            { term: "Start", value: zonedTime(patch.startAt) },
            job.finishedAt === null
              ? { term: "End time", value: zonedTime(patch.endAt) }
              : { term: "Ended", value: zonedTime(job.finishedAt) },
            { term: "Started by", value: job.by },
            ...(patch.reason === null ? [] : [{ term: "Reason", value: patch.reason }]),
          ]}
        />
      ) : null}
      <JobProgress
        job={job}
        details={(step) => (hasOutput && step.startedAt !== null ? <Output id={id} step={step} /> : null)}
      />
    </Page>
  );
}

function Output({ id, step }: { id: string; step: Job["steps"][number] }) {
  if (!useHasPermission("operate")) return null;
  return (
    <StepOutput step={step}>
      {/* The key loads the output once more when the step ends. */}
      <OutputText key={step.finishedAt} id={id} node={step.name} isLive={step.finishedAt === null} />
    </StepOutput>
  );
}

function OutputText({ id, node, isLive }: { id: string; node: string; isLive: boolean }) {
  const { data, error } = useQuery(
    useTRPC().patch.output.queryOptions(
      { id, node },
      { refetchInterval: isLive && 2_000, refetchOnMount: "always" },
    ),
  );
  return <OutputFrame label={`Update output of ${node}`} output={data?.output} error={error} />;
}
