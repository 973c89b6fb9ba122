/** The list of patch runs and maintenance, or the page of one of them. */
import { patchRunCondition } from "@bulkhead/api/conditions";
import { zonedTime } from "@bulkhead/core/patching/request";
import { EmptyState, LoadingSkeleton, Page } from "@bulkhead/ui/page.tsx";
import { State } from "@bulkhead/ui/state.tsx";
import { useNow } from "@bulkhead/ui/time-ago.tsx";
import { useQueries } from "@tanstack/react-query";
import { useState } from "react";
import { ActionButton } from "../actions/action-button.tsx";
import { ErrorNotice } from "../api/error-notice.tsx";
import { useTRPC } from "../api/trpc.ts";
import type { Job } from "../jobs/use-job.ts";
import { useFleet } from "../live/live-provider.tsx";
import { useSearchParams } from "../navigation.ts";
import { patchPath } from "../paths.ts";
import { TextLink } from "../text-link.tsx";
import { PatchDialog } from "./patch-dialog.tsx";
import { RunPage } from "./run-page.tsx";

const kinds = ["patch-run", "maintenance"] as const;

export function PatchPage() {
  const id = useSearchParams().get("job");
  return id ? <RunPage key={id} id={id} /> : <RunList />;
}

function RunList() {
  const trpc = useTRPC();
  const fleet = useFleet();
  const [isOpen, setOpen] = useState(false);
  const lists = useQueries({
    queries: kinds.map((kind) =>
      trpc.jobs.list.queryOptions({ kind, limit: 50 }, { refetchInterval: 5_000 }),
    ),
  });
  const isRunning = ({ state }: Job): number => Number(state === "running");
  const jobs = lists
    .flatMap(({ data = [] }) => data)
    .toSorted((a, b) => isRunning(b) - isRunning(a) || b.startedAt - a.startedAt);
  const isEmpty = lists.every(({ data }) => data?.length === 0);
  const button = (
    <ActionButton
      needs="operate"
      variant="primary"
      disabled={!fleet}
      blockedBy={
        fleet?.wlbs.length === 0 && fleet.mscs.length === 0 ? "Deploy a cluster or pair first." : null
      }
      onClick={() => setOpen(true)}
    >
      New patch run
    </ActionButton>
  );
  return (
    <Page
      title="Patch runs"
      breadcrumb={<TextLink href="/nodes">Nodes</TextLink>}
      actions={isEmpty ? null : button}
    >
      <ErrorNotice error={lists.find(({ error }) => error)?.error} />
      {lists.some(({ isPending }) => isPending) ? <LoadingSkeleton /> : null}
      {isEmpty ? (
        <EmptyState title="No patch runs yet" action={button}>
          <p>A patch run updates and reboots machines one at a time, while their services keep running.</p>
          <p>To work on one machine yourself, choose Take out of service on its page.</p>
        </EmptyState>
      ) : null}
      {jobs.length > 0 ? <Runs jobs={jobs} /> : null}
      <PatchDialog
        subject={isOpen ? { node: null, isMaintenance: false } : null}
        onClose={() => setOpen(false)}
      />
    </Page>
  );
}

function Runs({ jobs }: { jobs: readonly Job[] }) {
  const now = useNow();
  return (
    <ul aria-label="Patch runs and maintenance" className="divide-y rounded-md border bg-surface">
      {jobs.map((job) => (
        <li key={job.id} className="flex flex-wrap items-baseline gap-x-4 gap-y-0.5 px-4 py-2.5">
          <span className="w-48 font-medium wrap-anywhere">
            <TextLink href={patchPath(job.id)}>{job.title}</TextLink>
          </span>
          <State {...patchRunCondition(job, now)} className="w-44" />
          <span className="min-w-0 flex-1 basis-52 text-muted wrap-anywhere">
            {zonedTime(job.patch?.startAt ?? job.startedAt)}, by {job.by}.{" "}
            {job.steps.length > 1
              ? `${job.steps.filter(({ state }) => state === "done").length} of ${job.steps.length} done. `
              : null}
            {job.patch?.reason}
          </span>
        </li>
      ))}
    </ul>
  );
}
