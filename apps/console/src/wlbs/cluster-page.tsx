/** The diagnostics of one WLBS cluster: its problems, followed by the selected view. */

import { type FleetSnapshot } from "@bulkhead/api";
import { servicesIn, type WlbsCluster } from "@bulkhead/api/conditions";
import { problemsOf } from "@bulkhead/core/problems";
import { Page } from "@bulkhead/ui/page.tsx";
import { useState } from "react";
import { PlaceProblems } from "../alerts/place-problems.tsx";
import { useFleet } from "../live/live-provider.tsx";
import { useLiveMetrics } from "../live/use-live-metrics.ts";
import { MissingPage, servicesLink } from "../missing-page.tsx";
import { useSearchParams } from "../navigation.ts";
import { type WlbsView, wlbsViewPath } from "../paths.ts";
import { ReleaseButton } from "../releases/release-button.tsx";
import { ViewTabs } from "../shell/view-tabs.tsx";
import { PlaceState, ServiceStates } from "../states/place-state.tsx";
import type { Action } from "./actions/action.ts";
import { ActionDialog } from "./actions/action-dialog.tsx";
import { ClusterMenu } from "./actions/host-menu.tsx";
import { ClusterSummary } from "./cluster-summary.tsx";
import { CountersView } from "./counters/counters-view.tsx";
import { HeartbeatsView } from "./heartbeats/heartbeats-view.tsx";
import { HistoryView } from "./history/history-view.tsx";
import { HostsView } from "./hosts/hosts-view.tsx";
import { KeepalivedNotice } from "./keepalived/keepalived-notice.tsx";
import { LookupView } from "./queries/lookup-view.tsx";
import type { Query } from "./queries/queries.ts";
import { QueryDialog } from "./queries/query-dialog.tsx";
import { RulesView } from "./rules/rules-view.tsx";
import { SetupView } from "./setup-view.tsx";
import type { ViewProps } from "./view-props.ts";
import { parseView, viewRoles, views } from "./views.ts";
import { WorkersView } from "./workers/workers-view.tsx";

const pages: Record<WlbsView, (props: ViewProps) => React.ReactNode> = {
  hosts: HostsView,
  rules: RulesView,
  workers: WorkersView,
  heartbeats: HeartbeatsView,
  history: HistoryView,
  ask: LookupView,
  counters: CountersView,
  setup: SetupView,
};

export function ClusterPage() {
  const [fleet, name] = [useFleet(), useSearchParams().get("cluster")];
  const cluster = fleet?.wlbs.find((each) => each.name === name);
  if (!fleet || !cluster) return <MissingPage kind="WLBS cluster" name={name} />;
  return <Diagnostics cluster={cluster} fleet={fleet} />;
}

function Diagnostics({ cluster, fleet }: { cluster: WlbsCluster; fleet: FleetSnapshot }) {
  const view = parseView(useSearchParams().get("view"));
  const [action, setAction] = useState<Action | null>(null);
  const [query, setQuery] = useState<Query | null>(null);
  useLiveMetrics(cluster.name);
  const services = servicesIn(fleet.services, cluster.name);
  const roles = viewRoles(cluster);
  const tabs = views.map((tab) => ({
    ...tab,
    href: wlbsViewPath(cluster.name, tab.id),
    role: roles[tab.id],
  }));
  const View = pages[view];
  return (
    <Page
      title={cluster.name}
      breadcrumb={<>{servicesLink} / WLBS diagnostics</>}
      state={<PlaceState place={cluster} />}
      lead={<ServiceStates services={services} />}
      actions={
        <>
          <ReleaseButton cluster={cluster} />
          <ClusterMenu cluster={cluster} onAction={setAction} onQuery={setQuery} />
        </>
      }
    >
      <PlaceProblems problems={problemsOf(fleet.problems, "wlbs", cluster.name)} />
      <KeepalivedNotice cluster={cluster} />
      <ClusterSummary cluster={cluster} />
      <ViewTabs label={`Views of ${cluster.name}`} here={view} tabs={tabs} />
      <View key={cluster.name} cluster={cluster} now={fleet.at} onAction={setAction} onQuery={setQuery} />
      <ActionDialog action={action} cluster={cluster} onClose={() => setAction(null)} />
      <QueryDialog query={query} onClose={() => setQuery(null)} />
    </Page>
  );
}
