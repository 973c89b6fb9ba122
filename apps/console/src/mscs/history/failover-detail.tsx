/** Shows the steps of one failover, with a slider to replay them. */

import type { FailoverView } from "@bulkhead/api";
import type { MscsCluster } from "@bulkhead/api/conditions";
import { serviceId } from "@bulkhead/core/fleet";
import { failoverClause } from "@bulkhead/core/incidents";
import { Button } from "@bulkhead/ui/button.tsx";
import { State } from "@bulkhead/ui/state.tsx";
import { X } from "lucide-react";
import { StepReplay } from "../../timeline/step-replay.tsx";
import { causeLabels, outageText, outcomeLabels } from "./history-model.ts";

/** The lane for steps that don't belong to one node. */
const pairLane = "pair";

interface FailoverDetailProps {
  cluster: MscsCluster;
  record: FailoverView;
  onClose: () => void;
}

export function FailoverDetail({ cluster, record, onClose }: FailoverDetailProps) {
  const outage = outageText(record);
  const steps = record.steps.map(({ at, node, text }) => ({ at, lane: node ?? pairLane, text }));
  const lanes = [
    ...cluster.nodes.map(({ name }) => name),
    ...(steps.some(({ lane }) => lane === pairLane) ? [pairLane] : []),
  ];
  return (
    <article
      aria-label={`Failover of ${serviceId(cluster.name, record.group)}`}
      className="grid gap-3 rounded-md border bg-surface px-4 py-3"
    >
      <header className="flex flex-wrap items-start gap-x-4 gap-y-1">
        <div className="min-w-0 flex-1">
          <h3 className="flex flex-wrap items-baseline gap-x-3 font-semibold">
            {failoverClause(serviceId(cluster.name, record.group), record)}
            <State {...outcomeLabels[record.outcome]} className="font-normal" />
          </h3>
          <p>{record.detail}</p>
          <p className="text-dense text-muted">
            {causeLabels[record.cause]}
            {outage === null ? "" : `, down for ${outage}`}
            {record.by ? `, requested by ${record.by}` : ""}
          </p>
        </div>
        <Button variant="quiet" size="icon" aria-label="Close details" onClick={onClose}>
          <X aria-hidden />
        </Button>
      </header>
      {steps.length === 0 ? (
        <p className="text-muted">No steps were recorded. The agents observed only the start and the end.</p>
      ) : (
        <StepReplay
          key={record.id}
          label="Pacemaker's steps"
          lanes={lanes}
          startedAt={record.startedAt}
          endedAt={record.endedAt}
          steps={steps}
        />
      )}
    </article>
  );
}
