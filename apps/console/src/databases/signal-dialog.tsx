/** Confirms that a session's query is canceled, or that the session is terminated. */
import { escapeControls, serviceId, shellWord } from "@bulkhead/core/fleet";
import type { DatabaseSession, SessionSignal } from "@bulkhead/core/mscs";
import { sessionStateText, signalEffects } from "@bulkhead/core/mscs/database-text";
import { Dialog } from "@bulkhead/ui/dialog.tsx";
import { useMutation, useQueryClient } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { ActionForm } from "../actions/action-form.tsx";
import { disruptive } from "../actions/effect.ts";
import { useTRPC, useTRPCClient } from "../api/trpc.ts";
import type { DatabaseFormProps } from "./job-form.tsx";

export interface ChosenSignal extends Pick<SessionSignal, "signal"> {
  session: DatabaseSession;
}

const words = {
  cancel: { title: "Cancel the query of", button: "Cancel query", waiting: "Canceling" },
  terminate: { title: "Terminate", button: "Terminate session", waiting: "Terminating" },
};

export function SignalDialog({
  signal,
  session,
  target,
  onClose,
}: ChosenSignal & DatabaseFormProps): ReactNode {
  const { pid, connectedAt, queryAt, user, database, query } = session;
  const { databases } = useTRPCClient();
  const [trpc, cache] = [useTRPC(), useQueryClient()];
  const request = { ...target, pid, connectedAt };
  const send = useMutation({
    mutationFn: () =>
      signal === "cancel"
        ? databases.cancel.mutate({ ...request, queryAt })
        : databases.terminate.mutate(request),
    onSuccess: onClose,
    onSettled: () => void cache.invalidateQueries(trpc.databases.activity.queryFilter(target)),
  });
  const { title, button, waiting } = words[signal];
  return (
    <Dialog
      open
      onClose={onClose}
      title={`${title} process ${pid}`}
      lead={`${user ?? "Autovacuum"} in ${database ?? "no database"}, ${sessionStateText(session)}`}
      width="lg"
    >
      <ActionForm
        lines={[disruptive(signalEffects[signal])]}
        shell={`bulkhead database ${shellWord(signal)} ${shellWord(serviceId(target.cluster, target.group))} ${shellWord(pid)}`}
        button={button}
        closeButton="Close"
        waiting={waiting}
        command={send}
        onSend={() => send.mutate()}
        onClose={onClose}
      >
        {query ? (
          <pre className="rounded-md bg-sunken p-3 font-mono text-dense whitespace-pre-wrap wrap-anywhere">
            {escapeControls(query, "\n\r\t")}
          </pre>
        ) : null}
      </ActionForm>
    </Dialog>
  );
}
