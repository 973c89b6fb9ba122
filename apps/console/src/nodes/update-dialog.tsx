/** Updates agents to the controller's version and shows progress. */

import { Button } from "@bulkhead/ui/button.tsx";
import { CopyBlock } from "@bulkhead/ui/copy.tsx";
import { Dialog } from "@bulkhead/ui/dialog.tsx";
import { Notice } from "@bulkhead/ui/notice.tsx";
import { useMutation, useQuery } from "@tanstack/react-query";
import { ErrorNotice } from "../api/error-notice.tsx";
import { useTRPC } from "../api/trpc.ts";
import { JobProgress } from "../jobs/job-progress.tsx";
import { useNewestJob, useRefreshJobs } from "../jobs/use-job.ts";
import type { FleetNode } from "../states/other-states.ts";
import { AgentState } from "./agent-state.tsx";

export interface UpdateDialogProps {
  open: boolean;
  nodes: readonly FleetNode[];
  onClose: () => void;
}

export function UpdateDialog({ open, nodes, onClose }: UpdateDialogProps) {
  return (
    <Dialog
      open={open}
      onClose={onClose}
      title="Update agents"
      lead="Agents are updated to this controller's version. One node goes first, then each cluster or pair updates one node at a time. If an agent is unhealthy afterward, it rolls back automatically and the update stops."
      width="lg"
    >
      {open ? <UpdateBody nodes={nodes} onClose={onClose} /> : null}
    </Dialog>
  );
}

function UpdateBody({ nodes, onClose }: Omit<UpdateDialogProps, "open">) {
  const trpc = useTRPC();
  const update = useMutation(trpc.nodes.update.mutationOptions({ onSettled: useRefreshJobs() }));
  const job = useNewestJob({ kind: "agent-update" });
  const inJob = new Set(job?.state === "running" ? job.steps.map(({ name }) => name) : []);
  const behind = nodes.filter(({ agent }) => agent);
  const ready = behind.filter(({ agent }) => agent?.state === "outdated" || agent?.state === "failed");
  return (
    <div className="grid gap-4">
      {job?.state === "running" ? <JobProgress job={job} /> : null}
      {job?.state !== "running" && job?.message && ready.length > 0 ? (
        <Notice role="warn">{job.message}</Notice>
      ) : null}
      {behind.length === 0 ? <p>All agents are up to date.</p> : null}
      <ul aria-label="Agents to update" className="grid gap-2">
        {behind.map(({ name, agent }) =>
          agent && !inJob.has(name) ? (
            <li key={name} className="flex flex-wrap gap-x-3 gap-y-0.5">
              <span className="w-40 truncate font-medium" title={name}>
                {name}
              </span>
              <span className="w-36">
                <AgentState agent={agent} />
              </span>
              <span className="min-w-0 flex-1 basis-52 text-muted">{agent.text}</span>
            </li>
          ) : null,
        )}
      </ul>
      {behind.some(({ agent }) => agent?.state === "manual") ? <ManualUpdate /> : null}
      <ErrorNotice error={update.error} />
      <div className="flex justify-end gap-2">
        <Button onClick={onClose}>Close</Button>
        {ready.length > 0 ? (
          <Button
            variant="primary"
            disabled={update.isPending}
            onClick={() => update.mutate({ names: ready.map(({ name }) => name) })}
          >
            Update {ready.length === 1 ? ready[0]?.name : `${ready.length} agents`}
          </Button>
        ) : null}
      </div>
    </div>
  );
}

/** Shows the install command for manual updates. Rerunning it on an enrolled node needs no token. */
function ManualUpdate() {
  const command = useQuery(useTRPC().nodes.installCommand.queryOptions());
  return command.data ? (
    <div className="grid gap-1.5">
      <p>If a node cannot update itself, run this command on it as root. No token is needed.</p>
      <CopyBlock label="Install command" text={command.data} />
    </div>
  ) : null;
}
