/** Restores a database to a point in time, after showing what will be lost. */

import type { RestorePlan } from "@bulkhead/api";
import { serviceId, shellWord } from "@bulkhead/core/fleet";
import { bytes, utcSecond } from "@bulkhead/core/format";
import { zonedTime } from "@bulkhead/core/patching/request";
import { Disclosure } from "@bulkhead/ui/disclosure.tsx";
import { ChoiceField, TextField } from "@bulkhead/ui/field.tsx";
import { SummaryList } from "@bulkhead/ui/page.tsx";
import { useMutation, useQuery } from "@tanstack/react-query";
import { type FormEvent, type ReactNode, useState } from "react";
import { ActionForm } from "../actions/action-form.tsx";
import { disruptive } from "../actions/effect.ts";
import { FormFooter } from "../actions/form-footer.tsx";
import { useTRPC } from "../api/trpc.ts";
import { useRefreshJobs } from "../jobs/use-job.ts";
import { type DatabaseFormProps, StartedJob } from "./job-form.tsx";
import { RestorableTimes } from "./restorable-times.tsx";

export function RestoreForm(props: DatabaseFormProps): ReactNode {
  const { target, onClose } = props;
  const [isLatest, setLatest] = useState(false);
  const [time, setTime] = useState("");
  const [label, setLabel] = useState("");
  const database = useQuery(useTRPC().databases.get.queryOptions(target));
  const plan = useMutation(useTRPC().databases.planRestore.mutationOptions());
  // The time that was planned, because the field can change while the plan loads.
  if (plan.data) {
    const { at = null, backup = null } = plan.variables;
    return <Confirmation {...props} plan={plan.data} at={at} backup={backup} onBack={plan.reset} />;
  }
  const at = isLatest ? null : new Date(time).getTime();
  const blockedBy = at === null || at >= 0 ? null : "Enter the date and time.";
  const submit = (event: FormEvent): void => {
    event.preventDefault();
    if (blockedBy === null && !plan.isPending) plan.mutate({ ...target, at, backup: label.trim() || null });
  };
  const zone = Intl.DateTimeFormat().resolvedOptions().timeZone;
  return (
    <form className="grid gap-4" onSubmit={submit}>
      <SummaryList
        items={[
          {
            term: "Restorable",
            value: <RestorableTimes ranges={database.data?.backup?.restorable ?? null} />,
          },
        ]}
      />
      <ChoiceField
        label="Restore to"
        value={isLatest ? "latest" : "time"}
        onChange={(event) => setLatest(event.target.value === "latest")}
      >
        <option value="time">a point in time</option>
        <option value="latest">the end of the archive</option>
      </ChoiceField>
      {isLatest ? null : (
        <TextField
          label="Date and time"
          help={`In your time zone, ${zone}. Choose a moment just before the mistake.`}
          type="datetime-local"
          step={1}
          value={time}
          onChange={(event) => setTime(event.target.value)}
        />
      )}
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

/** The job and the plan's consequences are in UTC, and the user has typed a local time. */
function localAndUtc(at: number): string {
  const [local, utc] = [zonedTime(at, undefined, "medium"), utcSecond(at)];
  return new Date(at).getTimezoneOffset() === 0 ? utc : `${local} (${utc})`;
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
  const time = at === null ? null : new Date(at).toISOString().replace(".000", "");
  return (
    <ActionForm
      lines={[
        disruptive(`${id} is restored to ${at === null ? "the end of its archive" : localAndUtc(at)}.`),
      ]}
      typed={id}
      shell={`bulkhead database restore ${shellWord(id)} --to ${shellWord(time ?? "latest")}${backup ? ` --backup ${shellWord(backup)}` : ""}`}
      button="Restore"
      closeButton="Back"
      waiting="Starting"
      command={start}
      onSend={() => start.mutate({ ...target, at, backup, confirm: id })}
      onClose={onBack}
    >
      <ul aria-label="Consequences" className="grid list-disc gap-1 pl-6.5 wrap-anywhere">
        {plan.consequences.map((text) => (
          <li key={text}>{text}</li>
        ))}
      </ul>
      <SummaryList
        items={[
          { term: "Starts from the backup of", value: localAndUtc(plan.backupAt) },
          { term: "Size", value: bytes(plan.bytes) },
        ]}
      />
    </ActionForm>
  );
}
