/** The recent drills, and the button that starts one. */
import { zonedTime } from "@bulkhead/core/patching/request";
import { Section } from "@bulkhead/ui/page.tsx";
import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { ActionButton } from "../actions/action-button.tsx";
import { ErrorNotice } from "../api/error-notice.tsx";
import { useTRPC } from "../api/trpc.ts";
import { useFleet } from "../live/live-provider.tsx";
import { drillPath } from "../paths.ts";
import { TextLink } from "../text-link.tsx";
import { DrillDialog } from "./drill-dialog.tsx";
import { DrillState } from "./drill-state.tsx";

export function DrillButton() {
  const fleet = useFleet();
  const [isOpen, setOpen] = useState(false);
  const clusters = [...(fleet?.wlbs ?? []), ...(fleet?.mscs ?? [])].map(({ name }) => name);
  return (
    <>
      <ActionButton
        needs="operate"
        variant="primary"
        disabled={!fleet}
        blockedBy={fleet && clusters.length === 0 ? "Deploy a cluster or pair first." : null}
        onClick={() => setOpen(true)}
      >
        Run a drill
      </ActionButton>
      <DrillDialog isOpen={isOpen} clusters={clusters} onClose={() => setOpen(false)} />
    </>
  );
}

export function DrillsSection() {
  const { data: jobs = [], error } = useQuery(
    useTRPC().jobs.list.queryOptions({ kind: "drill", limit: 20 }, { refetchInterval: 5_000, staleTime: 0 }),
  );
  if (jobs.length === 0) return <ErrorNotice error={error} />;
  return (
    <Section title="Drills">
      <ul aria-label="Drills" className="divide-y rounded-md border bg-surface">
        {jobs.map((job) => (
          <li key={job.id} className="flex flex-wrap items-baseline gap-x-4 gap-y-0.5 px-4 py-2.5">
            <span className="w-56 font-medium wrap-anywhere">
              <TextLink href={drillPath(job.id)}>{job.title}</TextLink>
            </span>
            <span className="w-32">
              <DrillState job={job} />
            </span>
            <span className="text-muted wrap-anywhere">
              {zonedTime(job.steps[0]?.startedAt ?? job.startedAt)}, by {job.by}
            </span>
          </li>
        ))}
      </ul>
    </Section>
  );
}
