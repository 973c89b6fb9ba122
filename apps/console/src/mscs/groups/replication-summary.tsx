/** A replicated database at a glance. Renders nothing for a group without one. */

import type { MscsCluster } from "@bulkhead/api/conditions";
import { SummaryList } from "@bulkhead/ui/page.tsx";
import { ConditionView } from "../../states/condition-view.tsx";
import { replicationsOf } from "./replication-model.ts";

interface ReplicationSummaryProps {
  cluster: MscsCluster;
  group: string;
  className?: string;
}

export function ReplicationSummary({ cluster, group, className }: ReplicationSummaryProps) {
  const all = replicationsOf(cluster, group);
  return all.map(({ resource, primary, replica, lag, takeover }) => (
    <section key={resource} aria-label={`Replication of ${resource}`} className={className}>
      <SummaryList
        items={[
          ...(all.length > 1 ? [{ term: "Database", value: resource }] : []),
          { term: "Primary", value: primary },
          { term: "Replica", value: replica },
          { term: "Lag", value: lag },
          { term: "Takeover", value: <ConditionView condition={takeover} /> },
        ]}
      />
    </section>
  ));
}
