/** Starts a patch run or maintenance in two steps: the options, and then the plan. */

import { plural } from "@bulkhead/core/format";
import {
  nodeTarget,
  type PatchRequest,
  patchCommand,
  scheduleText,
  zonedTime,
} from "@bulkhead/core/patching/request";
import { Dialog } from "@bulkhead/ui/dialog.tsx";
import { useMutation } from "@tanstack/react-query";
import { useState } from "react";
import { EquivalentCommand } from "../actions/equivalent-command.tsx";
import { FormFooter } from "../actions/form-footer.tsx";
import { type Outputs, useTRPC } from "../api/trpc.ts";
import { focusOnce } from "../jobs/focus-once.ts";
import { controlLabels } from "../jobs/job-controls.ts";
import { PlannedMachines } from "../jobs/planned-machines.tsx";
import { useRefreshJobs } from "../jobs/use-job.ts";
import { useFleet } from "../live/live-provider.tsx";
import { goTo } from "../navigation.ts";
import { patchPath } from "../paths.ts";
import { newForm, PatchFields, requestOf, scriptError } from "./patch-form.tsx";

export interface PatchSubject {
  /** Null lets the user choose clusters and pairs. */
  node: string | null;
  isMaintenance: boolean;
}

/** Closed while `subject` is null. */
export function PatchDialog({ subject, onClose }: { subject: PatchSubject | null; onClose: () => void }) {
  const { node = null, isMaintenance = false } = subject ?? {};
  return (
    <Dialog
      open={subject !== null}
      onClose={onClose}
      title={isMaintenance ? `Take ${node} out of service` : `Patch ${node ?? "machines"}`}
      lead={
        isMaintenance
          ? "Bulkhead moves its clients to other machines and silences its alerts. When you are done, choose Return to service."
          : "One machine at a time is drained, updated, rebooted and returned. The run halts if anything gets worse."
      }
      width="lg"
    >
      {subject ? <Steps {...subject} onClose={onClose} /> : null}
    </Dialog>
  );
}

function Steps({ node, isMaintenance, onClose }: PatchSubject & { onClose: () => void }) {
  const fleet = useFleet();
  const clusters = [...(fleet?.wlbs ?? []), ...(fleet?.mscs ?? [])].map(({ name }) => name);
  const [form, setForm] = useState(() =>
    newForm(node === null ? clusters : [nodeTarget(node, clusters)], isMaintenance ? "manual" : "packages"),
  );
  const plan = useMutation(useTRPC().patch.plan.mutationOptions());
  const request = requestOf(form);
  if (plan.data) return <Plan plan={plan.data} asked={request} onBack={plan.reset} />;
  const obstacle = form.targets.length === 0 ? "Choose a cluster or pair." : scriptError(form);
  return (
    <form
      className="grid gap-4"
      onSubmit={(event) => {
        event.preventDefault();
        if (obstacle === null && !plan.isPending) plan.mutate(request);
      }}
    >
      <PatchFields
        form={form}
        choices={node === null ? clusters : null}
        onChange={(change) => setForm({ ...form, ...change })}
      />
      <FormFooter
        command={plan}
        label={plan.isPending ? "Checking the machines" : "Show plan"}
        needs="operate"
        blockedBy={obstacle}
        onClose={onClose}
      />
    </form>
  );
}

interface PlanProps {
  plan: Outputs["patch"]["plan"];
  asked: PatchRequest;
  onBack: () => void;
}

function Plan({ plan: { request, work, machines, refusals }, asked, onBack }: PlanProps) {
  const refreshJobs = useRefreshJobs();
  const start = useMutation(
    useTRPC().patch.start.mutationOptions({
      onSuccess({ id }) {
        refreshJobs();
        goTo(patchPath(id));
      },
    }),
  );
  const { update, startAt, endAt } = request;
  const verb = startAt === null ? "Patch" : "Schedule";
  const label = update === "manual" ? controlLabels.takeOut : `${verb} ${plural(machines.length, "machine")}`;
  const isRefused = refusals.some(({ severity }) => severity === "error");
  return (
    <div className="grid grid-cols-[minmax(0,1fr)] gap-4">
      <p ref={focusOnce} tabIndex={-1} className="outline-none">
        {work} {update === "manual" ? `Alerts resume at ${zonedTime(endAt)}.` : scheduleText(request)}
      </p>
      <PlannedMachines machines={machines} refusals={refusals} />
      <EquivalentCommand line={patchCommand(asked)} />
      <FormFooter
        command={start}
        label={start.isPending ? "Starting" : label}
        blockedBy={isRefused ? "Fix what the plan refuses first." : null}
        onClick={() => start.mutate(request)}
        close="Back"
        onClose={onBack}
      />
    </div>
  );
}
