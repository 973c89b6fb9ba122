/** A cluster's Hosts tab: the host table and the traffic chart. */
import { machineState } from "@bulkhead/api/conditions";
import { getOwn } from "@bulkhead/core/fleet";
import { Section } from "@bulkhead/ui/page.tsx";
import { Plus } from "lucide-react";
import { ActionLink } from "../../actions/action-link.tsx";
import { useLive } from "../../live/live-provider.tsx";
import { wlbsFormPath } from "../../paths.ts";
import { hasOneDistribution } from "../cluster-model.ts";
import type { ViewProps } from "../view-props.ts";
import { ConditionList } from "./condition-list.tsx";
import { HostsTable } from "./hosts-table.tsx";
import { TrafficPlot } from "./traffic-plot.tsx";

export function HostsView({ cluster, now, onAction, onQuery }: ViewProps) {
  const live = useLive();
  const note = hasOneDistribution(cluster) ? null : "Shares are averaged over the load-balanced rules.";
  const { snapshot: fleet } = live;
  const conditions = cluster.hosts.flatMap(({ node }) =>
    fleet ? { node, condition: machineState(fleet, node) } : [],
  );
  return (
    <>
      <Section
        title="Hosts"
        note={note}
        actions={
          <div className="flex flex-wrap items-center gap-x-5 gap-y-1.5">
            <ConditionList hosts={conditions} label="State summary" className="flex flex-wrap gap-x-5" />
            <ActionLink needs="deploy" href={wlbsFormPath(cluster.name, "host")} size="sm">
              <Plus aria-hidden /> Add host
            </ActionLink>
          </div>
        }
      >
        <HostsTable cluster={cluster} now={now} onAction={onAction} onQuery={onQuery} />
      </Section>
      <Section title="Traffic per host" note="Accepted packets (5 s average) since you opened this page.">
        <TrafficPlot cluster={cluster} samples={getOwn(live.traffic, cluster.name) ?? []} />
      </Section>
    </>
  );
}
