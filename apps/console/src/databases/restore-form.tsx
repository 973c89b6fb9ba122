/** Restores a database to a point in time, after showing what will be lost. */

import type { RestorePlan } from "@bulkhead/api";
import { serviceId, shellWord } from "@bulkhead/core/fleet";
import { bytes } from "@bulkhead/core/format";
import { Disclosure } from "@bulkhead/ui/disclosure.tsx";
import { TextField } from "@bulkhead/ui/field.tsx";
import { SummaryList } from "@bulkhead/ui/page.tsx";
import { useMutation } from "@tanstack/react-query";
import { type FormEvent, type ReactNode, useState } from "react";
import { ActionForm } from "../actions/action-form.tsx";
import { disruptive } from "../actions/effect.ts";
import { FormFooter } from "../actions/form-footer.tsx";
import { useTRPC } from "../api/trpc.ts";
import { useRefreshJobs } from "../jobs/use-job.ts";
import { Consequences, type DatabaseFormProps, StartedJob } from "./job-form.tsx";
import { localAndUtc, pointArgument, RestorePointFields, useRestorePoint } from "./restore-point.tsx";

export function RestoreForm(props: DatabaseFormProps): ReactNode {
  const { target, onClose } = props;
  const point = useRestorePoint();
  const [label, setLabel] = useState("");
  const plan = useMutation(useTRPC().databases.planRestore.mutationOptions());
  // The time that was planned, because the field can change while the plan loads.
  if (plan.data) {
    const { at = null, backup = null } = plan.variables;
    return <Confirmation {...props} plan={plan.data} at={at} backup={backup} onBack={plan.reset} />;
  }
  const { at, blockedBy } = point;
  const submit = (event: FormEvent): void => {
    event.preventDefault();
    if (blockedBy === null && !plan.isPending) plan.mutate({ ...target, at, backup: label.trim() || null });
  };
  return (
    <form className="grid gap-4" onSubmit={submit}>
      <RestorePointFields label="Restore to" target={target} point={point} />
      <Disclosure summary="Start from a specific backup">
        <TextField
          label="Label"
          help="Such as 20270105-023000F. By default, Bulkhead chooses the backup."
          mono
          value={label}
          onChange={(event) => setLabel(event.target.value)}
        />
      </Disclosure>
      <FormFooter
        command={plan}
        needs="deploy"
        label="Show what will be lost"
        blockedBy={blockedBy}
        onClose={onClose}
      />
    </form>
  );
}

interface ConfirmationProps extends DatabaseFormProps {
  plan: RestorePlan;
  /** Null for the end of the archive. */
  at: number | null;
  /** The label of the backup, if the user has chosen one. */
  backup: string | null;
  onBack: () => void;
}

function Confirmation({ plan, at, backup, onBack, ...props }: ConfirmationProps): ReactNode {
  const { target } = props;
  const id = serviceId(target.cluster, target.group);
  const start = useMutation(useTRPC().databases.restore.mutationOptions({ onSettled: useRefreshJobs() }));
  if (start.data) return <StartedJob id={start.data.id} {...props} />;
  return (
    <ActionForm
      lines={[
        disruptive(`${id} is restored to ${at === null ? "the end of its archive" : localAndUtc(at)}.`),
      ]}
      typed={id}
      shell={`bulkhead database restore ${shellWord(id)} --to ${shellWord(pointArgument(at))}${backup ? ` --backup ${shellWord(backup)}` : ""}`}
      button="Restore"
      closeButton="Back"
      waiting="Starting"
      command={start}
      onSend={() => start.mutate({ ...target, at, backup, confirm: id })}
      onClose={onBack}
    >
      <Consequences texts={plan.consequences} />
      <SummaryList
        items={[
          { term: "Starts from the backup of", value: localAndUtc(plan.backupAt) },
          { term: "Size", value: bytes(plan.bytes) },
        ]}
      />
    </ActionForm>
  );
}
