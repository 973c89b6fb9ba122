/** The dialog in which an admin accepts a risk, with a reason. */

import type { Risk } from "@bulkhead/core/doctor/risk";
import { shellWord } from "@bulkhead/core/fleet";
import { Dialog } from "@bulkhead/ui/dialog.tsx";
import { TextField } from "@bulkhead/ui/field.tsx";
import { useMutation, useQueryClient } from "@tanstack/react-query";
import { useState } from "react";
import { ActionForm } from "../actions/action-form.tsx";
import { useTRPC } from "../api/trpc.ts";

/** A null `risk` closes the dialog. */
export function AcceptDialog({ risk, onClose }: { risk: Risk | null; onClose: () => void }) {
  return (
    <Dialog open={risk !== null} onClose={onClose} title="Accept risk" lead={risk?.message}>
      {risk && <AcceptForm id={risk.id} onClose={onClose} />}
    </Dialog>
  );
}

function AcceptForm({ id, onClose }: { id: string; onClose: () => void }) {
  const trpc = useTRPC();
  const queries = useQueryClient();
  const [reason, setReason] = useState("");
  const accept = useMutation(
    trpc.doctor.accept.mutationOptions({
      onSuccess: () => queries.invalidateQueries(trpc.doctor.pathFilter()).then(onClose),
    }),
  );
  return (
    <ActionForm
      lines={[{ text: "The risk stays listed, but no longer affects the verdict.", isDisruptive: false }]}
      shell={`bulkhead doctor --accept ${shellWord(id)} --reason ${shellWord(reason)}`}
      button="Accept risk"
      waiting="Accepting…"
      command={accept}
      onSend={() => accept.mutate({ id, reason })}
      onClose={onClose}
    >
      <TextField
        label="Reason"
        help="Shown to other users, and recorded in the audit log with your name."
        value={reason}
        onChange={(event) => setReason(event.target.value)}
        required
        maxLength={500}
        autoComplete="off"
      />
    </ActionForm>
  );
}
