/** The form of the fix that enables a worker on one host, or on all. */
import { type ClusterFixAction, describeAction } from "@bulkhead/core/problems";
import { Notice } from "@bulkhead/ui/notice.tsx";
import { useMutation } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { ActionFooter } from "../../actions/action-footer.tsx";
import { ActionForm } from "../../actions/action-form.tsx";
import { harmless } from "../../actions/effect.ts";
import { useTRPC } from "../../api/trpc.ts";

interface Props {
  action: ClusterFixAction & { kind: "rule" };
  onClose: () => void;
}

export function EnableWorker({ action, onClose }: Props): ReactNode {
  const { cluster, host, verb, target, rule } = action;
  const enable = useMutation(useTRPC().wlbs.command.mutationOptions());
  if (enable.data)
    return (
      <div className="grid gap-2">
        {enable.data.map(({ node, code, message }) => (
          <Notice
            key={node}
            role={code === "ok" || code === "already" ? "ok" : "bad"}
            title={`${node}: ${message}`}
            live
          />
        ))}
        <ActionFooter about={rule} onClose={onClose} />
      </div>
    );
  return (
    <ActionForm
      lines={[
        harmless(
          `${host ?? "Each host"} can run ${rule} again, even if it has lost contact with the other hosts.`,
        ),
      ]}
      shell={describeAction(action).command}
      button="Enable"
      waiting="Sending"
      command={enable}
      onSend={() => enable.mutate({ cluster, host, verb, target })}
      onClose={onClose}
    />
  );
}
