/** The forms that start a database's copy, and that bring data from it into production. */
import { serviceId, shellWord } from "@bulkhead/core/fleet";
import { copyHours, recoveredName } from "@bulkhead/core/mscs/database-text";
import { ChoiceField, TextField } from "@bulkhead/ui/field.tsx";
import { useMutation } from "@tanstack/react-query";
import { type ReactNode, useState } from "react";
import { ActionForm } from "../actions/action-form.tsx";
import { harmless } from "../actions/effect.ts";
import { useTRPC } from "../api/trpc.ts";
import { useRefreshJobs } from "../jobs/use-job.ts";
import { type DatabaseFormProps, StartedJob } from "./job-form.tsx";
import { localAndUtc, pointArgument, RestorePointFields, useRestorePoint } from "./restore-point.tsx";

const lifetimes = [
  [1, "1 hour"],
  [copyHours.usual, "1 day"],
  [7 * 24, "7 days"],
  [copyHours.max, "14 days"],
] as const;

export function CopyForm(props: DatabaseFormProps): ReactNode {
  const { target, onClose } = props;
  const id = serviceId(target.cluster, target.group);
  const point = useRestorePoint();
  const [hours, setHours] = useState<number>(copyHours.usual);
  const start = useMutation(useTRPC().databases.copy.mutationOptions({ onSettled: useRefreshJobs() }));
  if (start.data) return <StartedJob id={start.data.id} {...props} />;
  const { at, blockedBy } = point;
  const time = at === null || blockedBy ? "" : ` as it was at ${localAndUtc(at)}`;
  return (
    <ActionForm
      lines={[
        harmless(
          `The backup machine starts a copy of ${id}${time}. It cannot change the database or its backups.`,
        ),
      ]}
      shell={`bulkhead database copy ${shellWord(id)} --to ${shellWord(blockedBy ? "TIME" : pointArgument(at))} --hours ${shellWord(`${hours}`)}`}
      button="Start the copy"
      waiting="Starting"
      command={start}
      onSend={() => start.mutate({ ...target, at, hours })}
      onClose={onClose}
    >
      <RestorePointFields label="Copy as of" target={target} point={point} />
      <ChoiceField
        label="Remove it after"
        value={hours}
        onChange={(event) => setHours(Number(event.target.value))}
      >
        {lifetimes.map(([value, label]) => (
          <option key={value} value={value}>
            {label}
          </option>
        ))}
      </ChoiceField>
    </ActionForm>
  );
}

const nameField = { mono: true, autoComplete: "off", spellCheck: false } as const;

export function RecoverForm(props: DatabaseFormProps): ReactNode {
  const { target, onClose } = props;
  const [typed, setTyped] = useState({ database: "", table: "", as: "" });
  const start = useMutation(useTRPC().databases.recover.mutationOptions({ onSettled: useRefreshJobs() }));
  if (start.data) return <StartedJob id={start.data.id} {...props} />;
  const [database, table] = [typed.database.trim(), typed.table.trim() || null];
  const proposed = recoveredName(database || "DATABASE", table);
  const as = typed.as.trim() || proposed;
  const words = [serviceId(target.cluster, target.group), database || "DATABASE", ...(table ? [table] : [])];
  const field = (name: keyof typeof typed): Pick<Parameters<typeof TextField>[0], "value" | "onChange"> => ({
    ...nameField,
    value: typed[name],
    onChange: (event) => setTyped({ ...typed, [name]: event.target.value }),
  });
  return (
    <ActionForm
      lines={[harmless("The data arrives under a new name, while the database runs. Nothing is replaced.")]}
      shell={`bulkhead database recover ${words.map(shellWord).join(" ")} --as ${shellWord(as)}`}
      button="Recover"
      waiting="Starting"
      command={start}
      onSend={() => start.mutate({ ...target, database, table, as })}
      onClose={onClose}
    >
      <TextField label="Database" required {...field("database")} />
      <TextField
        label="Table"
        help="Such as orders or sales.orders. Leave it empty for the whole database."
        {...field("table")}
      />
      <TextField label="Name in production" help="It must be free." placeholder={proposed} {...field("as")} />
    </ActionForm>
  );
}
