/** Removes a host from its cluster and from the rules that name it, and offers to drain it first. */
import type { WlbsCluster, WlbsHost } from "@bulkhead/api/conditions";
import { rulesNamingHost, rulesWithoutWeight, withoutHost } from "@bulkhead/core/draft/cluster-edits";
import { mapAt, setAt } from "@bulkhead/core/draft/plain-data";
import { formatList, isSameName } from "@bulkhead/core/fleet";
import { plural } from "@bulkhead/core/format";
import { Notice } from "@bulkhead/ui/notice.tsx";
import { useState } from "react";
import { useForm } from "react-hook-form";
import { ActionButton } from "../../actions/action-button.tsx";
import { FormSection } from "../../forms/fields.tsx";
import { FormLayout } from "../../forms/form-layout.tsx";
import { useOpenedDraft } from "../../forms/form-page.tsx";
import { useFleet } from "../../live/live-provider.tsx";
import { useLiveMetrics } from "../../live/use-live-metrics.ts";
import type { Action } from "../actions/action.ts";
import { ActionDialog } from "../actions/action-dialog.tsx";
import { drainProgress } from "../actions/drain-progress.ts";
import { blockedBy, hostAction } from "../actions/host-actions.ts";

export function RemoveHostForm({ cluster, name }: { cluster: string; name: string }) {
  const { file } = useOpenedDraft();
  const form = useForm();
  const [action, setAction] = useState<Action | null>(null);
  const live = useFleet()?.wlbs.find((each) => each.name === cluster);
  const host = live?.hosts.find(({ node }) => isSameName(node, name));
  const written = mapAt(file, "wlbs", cluster);
  const after = withoutHost(written, name);
  const rules = formatList(rulesNamingHost(written, name));
  const unserved = rulesWithoutWeight(after);
  const refusal =
    Object.keys(mapAt(after, "hosts")).length === 0
      ? `${name} is the only host. Add another host first, or remove cluster ${cluster}.`
      : unserved.length > 0
        ? `Only ${name} has a weight above 0 in ${formatList(unserved)}. Change the weights first.`
        : null;
  const toEdit = () => {
    const summary = `Remove host ${name} from ${cluster}${rules && `, and from its port rules: ${rules}`}`;
    return { summary, file: setAt(file, ["wlbs", cluster], after) };
  };
  return (
    <>
      <FormLayout
        title={`Remove host ${name}`}
        lead={`The other hosts of ${cluster} take over its clients. The machine stays enrolled.`}
        tier="wlbs"
        cluster={cluster}
        form={form}
        toEdit={toEdit}
        blockedBy={refusal}
      >
        {refusal ? <Notice role="bad" title={refusal} /> : null}
        {live && host && !refusal ? <DrainOffer cluster={live} host={host} onAction={setAction} /> : null}
        <FormSection title="Port rules">
          <p>
            {rules
              ? `Its weight or priority is also removed from ${rules}.`
              : "No port rule names this host."}
          </p>
        </FormSection>
      </FormLayout>
      {/* Outside the form, which would otherwise receive the dialog's submit event. */}
      {live ? <ActionDialog action={action} cluster={live} onClose={() => setAction(null)} /> : null}
    </>
  );
}

interface DrainOfferProps {
  cluster: WlbsCluster;
  host: WlbsHost;
  onAction: (action: Action) => void;
}

function DrainOffer({ cluster, host, onAction }: DrainOfferProps) {
  useLiveMetrics(cluster.name);
  const { node, online, status } = host;
  const [progress] = drainProgress(cluster, [node]);
  if (!online || !status || !progress)
    return (
      <Notice role="unknown" title={`${node} is not reporting, so it cannot be drained from here`}>
        If it is still running, it keeps its current policy until it connects again.
      </Notice>
    );
  if (progress.isDone)
    return (
      <Notice role="ok" title={`${node} is stopped, so removing it closes no connections`} live>
        If you decide to keep it, start it again on the cluster's page.
      </Notice>
    );
  if (status.state === "draining")
    return (
      <Notice role="active" title={`${node} is draining`}>
        <p>{progress.text}</p>
        <p>Apply the draft when the drain has finished.</p>
      </Notice>
    );
  return (
    <Notice
      role="warn"
      title={`${node} is serving clients, with ${plural(status.openConnections, "open connection")}`}
      action={
        <ActionButton
          needs="operate"
          size="sm"
          blockedBy={blockedBy("drainstop", host)}
          onClick={() => onAction(hostAction("drainstop", cluster, host))}
        >
          Drain {node} first
        </ActionButton>
      }
    >
      Applying the removal closes its connections. A drain starts now, and lets them finish.
    </Notice>
  );
}
