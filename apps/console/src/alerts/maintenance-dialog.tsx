/** The dialog that starts a maintenance window for a node, cluster or pair. */

import type { FleetSnapshot } from "@bulkhead/api";
import { Dialog } from "@bulkhead/ui/dialog.tsx";
import { SelectField, TextField } from "@bulkhead/ui/field.tsx";
import { useMutation } from "@tanstack/react-query";
import { type FormEvent, useState } from "react";
import { FormFooter } from "../actions/form-footer.tsx";
import { useTRPC } from "../api/trpc.ts";

interface MaintenanceDialogProps {
  fleet: FleetSnapshot;
  /** The preselected name, or an empty string for none. Null closes the dialog. */
  on: string | null;
  onClose: () => void;
}

export function MaintenanceDialog({ fleet, on, onClose }: MaintenanceDialogProps) {
  return (
    <Dialog
      open={on !== null}
      onClose={onClose}
      title="Silence alerts"
      lead="Starts a maintenance window, in which problems don't open incidents or send notifications. The machines stay in service."
    >
      {on === null ? null : <MaintenanceForm fleet={fleet} on={on} onClose={onClose} />}
    </Dialog>
  );
}

const hourMs = 3_600_000;
const durations = [
  { ms: hourMs / 2, label: "30 minutes" },
  { ms: hourMs, label: "1 hour" },
  { ms: 4 * hourMs, label: "4 hours" },
  { ms: 12 * hourMs, label: "12 hours" },
  { ms: 24 * hourMs, label: "1 day" },
  { ms: 7 * 24 * hourMs, label: "7 days" },
];

function MaintenanceForm({ fleet, on, onClose }: MaintenanceDialogProps & { on: string }) {
  const trpc = useTRPC();
  const groups = [
    { label: "WLBS clusters", names: fleet.wlbs.map(({ name }) => name) },
    { label: "Pairs", names: fleet.mscs.map(({ name }) => name) },
    { label: "Nodes", names: fleet.nodes.map(({ name }) => name) },
  ].filter(({ names }) => names.length > 0);
  const [name, setName] = useState(on === "" ? (groups[0]?.names[0] ?? "") : on);
  const [forMs, setForMs] = useState(hourMs);
  const [reason, setReason] = useState("");
  const begin = useMutation(trpc.work.begin.mutationOptions({ onSuccess: onClose }));
  const submit = (event: FormEvent) => {
    event.preventDefault();
    begin.mutate({ name, reason, forMs });
  };
  return (
    <form onSubmit={submit} className="grid gap-4">
      <div className="flex flex-wrap gap-x-6 gap-y-2">
        <SelectField label="Applies to" value={name} onChange={(event) => setName(event.target.value)}>
          {groups.map(({ label, names }) => (
            <optgroup key={label} label={label}>
              {names.map((each) => (
                <option key={each}>{each}</option>
              ))}
            </optgroup>
          ))}
        </SelectField>
        <SelectField
          label="Duration"
          value={forMs}
          onChange={(event) => setForMs(Number(event.target.value))}
        >
          {durations.map(({ ms, label }) => (
            <option key={ms} value={ms}>
              {label}
            </option>
          ))}
        </SelectField>
      </div>
      <TextField
        label="Reason"
        help="Shown to other users. For example: new disk."
        value={reason}
        onChange={(event) => setReason(event.target.value)}
        required
        maxLength={100}
        autoComplete="off"
      />
      <FormFooter command={begin} label="Silence alerts" needs="operate" onClose={onClose} />
    </form>
  );
}
