/** The steps of a switch between keepalived and a cluster, its confirmation, and its result. */

import type { SwitchTarget } from "@bulkhead/core/wlbs";
import { Button } from "@bulkhead/ui/button.tsx";
import { Dialog } from "@bulkhead/ui/dialog.tsx";
import { Notice } from "@bulkhead/ui/notice.tsx";
import { useMutation, useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { ActionForm } from "../../actions/action-form.tsx";
import { disruptive, harmless } from "../../actions/effect.ts";
import { ErrorNotice } from "../../api/error-notice.tsx";
import { useTRPC } from "../../api/trpc.ts";
import { Advice } from "../../how-to-fix.tsx";
import { switchLine } from "../../states/cli.ts";

interface Props {
  cluster: string;
  to: SwitchTarget;
  onClose: () => void;
}

export function SwitchDialog(props: Props) {
  const { cluster, to, onClose } = props;
  const title =
    to === "cluster" ? `Switch from keepalived to ${cluster}` : `Switch ${cluster} back to keepalived`;
  return (
    <Dialog open onClose={onClose} title={title}>
      <SwitchForm {...props} />
    </Dialog>
  );
}

function SwitchForm({ cluster, to, onClose }: Props) {
  const trpc = useTRPC();
  const run = useMutation(trpc.clusters.switch.mutationOptions());
  // During the switch, a new plan would only report that the machines are busy.
  const plan = useQuery(
    trpc.clusters.planSwitch.queryOptions({ cluster, to }, { gcTime: 0, enabled: run.isIdle }),
  );
  if (run.data)
    return (
      <Closable onClose={onClose}>
        <Notice live role={run.data.state === "switched" ? "ok" : "bad"} title={run.data.message}>
          {run.data.warnings.map((warning) => (
            <Advice key={warning} of={warning} />
          ))}
        </Notice>
      </Closable>
    );
  if (plan.isPending)
    return (
      <p role="status" className="text-muted">
        Asking the machines…
      </p>
    );
  if (!plan.data || plan.data.refusals.length > 0)
    return (
      <Closable onClose={onClose}>
        <ErrorNotice error={plan.error} />
        {plan.data?.refusals.map(({ message, reason, cure, repair }) => (
          <Notice key={message} role="warn" title={`${message}.`}>
            <p>{reason}</p>
            <Advice of={{ fix: cure, repair }} />
          </Notice>
        ))}
      </Closable>
    );
  const { steps, warnings, nodes } = plan.data;
  return (
    <ActionForm
      lines={[
        ...steps.map(harmless),
        harmless("If a step fails, the switch is undone."),
        ...warnings.map(disruptive),
      ]}
      shell={switchLine(cluster, { to, force: false })}
      button={to === "cluster" ? "Switch" : "Switch back"}
      closeButton={run.isPending ? "Close" : "Cancel"}
      waiting="Switching, up to a minute"
      command={run}
      onSend={() => run.mutate({ cluster, to, nodes, confirm: true })}
      onClose={onClose}
    />
  );
}

function Closable({ children, onClose }: { children: ReactNode; onClose: () => void }) {
  return (
    <div className="grid gap-4">
      {children}
      <div className="flex justify-end">
        <Button onClick={onClose}>Close</Button>
      </div>
    </div>
  );
}
