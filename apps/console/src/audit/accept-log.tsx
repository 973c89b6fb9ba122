/** Lets an admin accept an audit log that failed its integrity check, with a reason. */

import { Dialog } from "@bulkhead/ui/dialog.tsx";
import { TextField } from "@bulkhead/ui/field.tsx";
import { useMutation } from "@tanstack/react-query";
import { type FormEvent, useState } from "react";
import { ActionButton } from "../actions/action-button.tsx";
import { FormFooter } from "../actions/form-footer.tsx";
import { useTRPC } from "../api/trpc.ts";

export default function AcceptLog({ onDone }: { onDone: () => void }) {
  const trpc = useTRPC();
  const [isOpen, setOpen] = useState(false);
  const [reason, setReason] = useState("");
  const accept = useMutation(trpc.audit.accept.mutationOptions({ onSuccess: onDone }));
  const submit = (event: FormEvent) => {
    event.preventDefault();
    accept.mutate({ reason });
  };
  return (
    <>
      <ActionButton needs="sendLog" size="sm" onClick={() => setOpen(true)}>
        Accept log
      </ActionButton>
      <Dialog
        open={isOpen}
        onClose={() => setOpen(false)}
        title="Accept the log as it is"
        lead="This closes the incident and resumes checkpoint signing. The fault, your name and your reason remain in the log."
      >
        <form onSubmit={submit} className="grid gap-4">
          <TextField
            label="Reason"
            value={reason}
            onChange={(event) => setReason(event.target.value)}
            required
            maxLength={500}
          />
          <FormFooter command={accept} label="Accept" variant="danger" onClose={() => setOpen(false)} />
        </form>
      </Dialog>
    </>
  );
}
