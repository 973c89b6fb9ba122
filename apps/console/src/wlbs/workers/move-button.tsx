/** The button that moves a worker, with its dialog. */
import { shellLine } from "@bulkhead/core/fleet";
import { refuseWorkerMove, type Service } from "@bulkhead/core/services";
import { Dialog } from "@bulkhead/ui/dialog.tsx";
import { Notice } from "@bulkhead/ui/notice.tsx";
import { useMutation } from "@tanstack/react-query";
import { type ReactNode, useState } from "react";
import { ActionButton } from "../../actions/action-button.tsx";
import { ActionFooter } from "../../actions/action-footer.tsx";
import { ActionForm } from "../../actions/action-form.tsx";
import { disruptive, harmless } from "../../actions/effect.ts";
import { useTRPC } from "../../api/trpc.ts";
import { useFleet } from "../../live/live-provider.tsx";

interface Props {
  service: Service;
  /** Null for the next host by priority. */
  to: string | null;
}

export function MoveWorkerButton({ service, to }: Props): ReactNode {
  const [isOpen, setOpen] = useState(false);
  const cluster = useFleet()?.wlbs.find(({ name }) => name === service.cluster);
  const worker = cluster?.workers?.find(({ name }) => name === service.name);
  if (!worker) return null;
  const refusal = refuseWorkerMove(service, worker, to);
  const isThere = service.nodes.some(({ node, share }) => node === to && share > 0);
  const close = (): void => setOpen(false);
  return (
    <>
      {isThere ? null : (
        <ActionButton
          needs="operate"
          size={to === null ? undefined : "sm"}
          blockedBy={refusal && `${refusal.message}. ${refusal.reason}`}
          onClick={() => setOpen(true)}
        >
          {to === null ? "Move" : "Move here"}
        </ActionButton>
      )}
      {isOpen ? (
        <Dialog open onClose={close} title={`Move ${service.id}${to === null ? "" : ` to ${to}`}`} width="lg">
          <MoveForm service={service} to={to} onClose={close} />
        </Dialog>
      ) : null}
    </>
  );
}

function MoveForm({ service, to, onClose }: Props & { onClose: () => void }): ReactNode {
  const { id, cluster, name: worker } = service;
  const move = useMutation(useTRPC().wlbs.moveWorker.mutationOptions());
  if (move.data) {
    const { code, message } = move.data;
    return (
      <div className="grid gap-2">
        <Notice
          role={code === "ok" || code === "already" || code === "draining" ? "ok" : "bad"}
          title={message}
          live
        />
        <ActionFooter about={id} onClose={onClose} />
      </div>
    );
  }
  return (
    <ActionForm
      lines={[
        disruptive("The worker finishes its work and stops on its host. Its unit's own time limits apply."),
        harmless(`Then it starts on ${to ?? "the next host by priority"}.`),
      ]}
      shell={`bulkhead ${shellLine(["move", id, ...(to === null ? [] : ["--to", to])])}`}
      button="Move"
      waiting="Moving"
      command={move}
      onSend={() => move.mutate({ cluster, worker, to })}
      onClose={onClose}
    />
  );
}
