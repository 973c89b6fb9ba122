"use client";
/** What is wrong with the audit log itself: it was changed, or it does not reach a target. */
import { Button, buttonLook } from "@bulkhead/ui/button.tsx";
import { Dialog } from "@bulkhead/ui/dialog.tsx";
import { TextField } from "@bulkhead/ui/field.tsx";
import { Notice } from "@bulkhead/ui/notice.tsx";
import { useMutation, useQuery } from "@tanstack/react-query";
import Link from "next/link";
import { type FormEvent, useState } from "react";
import { ActButton } from "../acts/act-button.tsx";
import { TroubleNotice } from "../api/trouble-notice.tsx";
import { useTRPC } from "../api/trpc.ts";
import { useMay } from "../auth/role.ts";
import { auditProofPath } from "../places.ts";

const refetchInterval = 5_000;

export function useIntegrity() {
  const trpc = useTRPC();
  const enabled = useMay("readLog");
  return useQuery(trpc.audit.integrity.queryOptions(undefined, { enabled, refetchInterval }));
}

export function LogFault() {
  const integrity = useIntegrity();
  const fault = integrity.data?.fault;
  if (!fault) return null;
  return (
    <Notice
      role="bad"
      title="The audit log is not intact"
      action={<Accept onDone={() => void integrity.refetch()} />}
      live
    >
      <p>{fault.why}</p>
      <p>{fault.cure}</p>
    </Notice>
  );
}

function Accept({ onDone }: { onDone: () => void }) {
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
      <ActButton needs="sendLog" size="sm" onClick={() => setOpen(true)}>
        Accept the log
      </ActButton>
      <Dialog
        open={isOpen}
        onOpenChange={setOpen}
        title="Accept the log as it is"
        lead="The incident ends and checkpoints are signed again. The fault, your name and your reason stay in the log."
      >
        <form onSubmit={submit} className="grid gap-4">
          <TextField
            label="Reason"
            value={reason}
            onChange={(event) => setReason(event.target.value)}
            required
            maxLength={500}
          />
          <TroubleNotice error={accept.error} />
          <div className="flex justify-end gap-2">
            <Button onClick={() => setOpen(false)}>Cancel</Button>
            <Button type="submit" look="danger" disabled={accept.isPending}>
              Accept
            </Button>
          </div>
        </form>
      </Dialog>
    </>
  );
}

export function UnreachedTargets() {
  const trpc = useTRPC();
  const enabled = useMay("readLog");
  const { data = [] } = useQuery(trpc.audit.targets.queryOptions(undefined, { enabled, refetchInterval }));
  return data.map(({ url, failing }) =>
    failing === null ? null : (
      <Notice
        key={url}
        role="warn"
        title={`The audit log does not reach ${url}`}
        action={
          <Link href={auditProofPath} className={buttonLook({ size: "sm" })}>
            Show targets
          </Link>
        }
      >
        <p className="break-words">{failing.why}</p>
      </Notice>
    ),
  );
}
