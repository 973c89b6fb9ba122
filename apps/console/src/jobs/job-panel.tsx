/** A job's title and progress, for a dialog. */
import type { ReactNode } from "react";
import { ErrorNotice } from "../api/error-notice.tsx";
import { JobProgress } from "./job-progress.tsx";
import { useJobQuery } from "./use-job.ts";

export function JobPanel({ id }: { id: string }): ReactNode {
  const { data: job, error } = useJobQuery(id);
  return job ? (
    <div className="grid gap-2">
      <p className="font-medium">{job.title}</p>
      <JobProgress job={job} />
    </div>
  ) : (
    <ErrorNotice error={error} />
  );
}
