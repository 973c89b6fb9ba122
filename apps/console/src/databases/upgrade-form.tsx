/** Upgrades a database to a new major version, after showing what its clients will notice. */
import { serviceId, shellWord } from "@bulkhead/core/fleet";
import { TextField } from "@bulkhead/ui/field.tsx";
import { useMutation } from "@tanstack/react-query";
import { type FormEvent, type ReactNode, useState } from "react";
import { ActionForm } from "../actions/action-form.tsx";
import { disruptive } from "../actions/effect.ts";
import { FormFooter } from "../actions/form-footer.tsx";
import { useTRPC } from "../api/trpc.ts";
import { useRefreshJobs } from "../jobs/use-job.ts";
import { Consequences, type DatabaseFormProps, StartedJob } from "./job-form.tsx";

export function UpgradeForm(props: DatabaseFormProps): ReactNode {
  const { target, onClose } = props;
  const { databases } = useTRPC();
  const id = serviceId(target.cluster, target.group);
  const [typed, setTyped] = useState("");
  const plan = useMutation(databases.planUpgrade.mutationOptions());
  const start = useMutation(databases.upgrade.mutationOptions({ onSettled: useRefreshJobs() }));
  if (start.data) return <StartedJob id={start.data.id} {...props} />;
  if (plan.data) {
    const { version } = plan.variables;
    return (
      <ActionForm
        lines={[disruptive(`${id} is upgraded from PostgreSQL ${plan.data.from} to ${version}.`)]}
        typed={id}
        shell={`bulkhead database upgrade ${shellWord(id)} --to ${shellWord(`${version}`)}`}
        button="Upgrade"
        closeButton="Back"
        waiting="Starting"
        command={start}
        onSend={() => start.mutate({ ...target, version })}
        onClose={plan.reset}
      >
        <Consequences texts={plan.data.consequences} />
      </ActionForm>
    );
  }
  const blockedBy = /^\d\d$/.test(typed.trim()) ? null : "Enter a major version, such as 17.";
  const submit = (event: FormEvent): void => {
    event.preventDefault();
    if (blockedBy === null && !plan.isPending) plan.mutate({ ...target, version: Number(typed) });
  };
  return (
    <form className="grid gap-4" onSubmit={submit}>
      <TextField
        label="Major version"
        help="Such as 17. The machines' package repositories must have it."
        inputMode="numeric"
        value={typed}
        onChange={(event) => setTyped(event.target.value)}
      />
      <FormFooter
        command={plan}
        needs="deploy"
        label="Show what will happen"
        blockedBy={blockedBy}
        onClose={onClose}
      />
    </form>
  );
}
