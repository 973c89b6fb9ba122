/** The page of one WLBS cluster: its problems, followed by the selected view. */
import { servicesIn, type WlbsCluster } from "@bulkhead/api/conditions";
import { type Problem, problemsOf } from "@bulkhead/core/problems";
import { Page } from "@bulkhead/ui/page.tsx";
import { useState } from "react";
import { PlaceProblems } from "../alerts/place-problems.tsx";
import { Link } from "../link.tsx";
import { useLiveMetrics } from "../live/use-live-metrics.ts";
import { useSearchParams } from "../navigation.ts";
import type { WlbsView } from "../paths.ts";
import { PlaceState, ServiceStates } from "../states/place-state.tsx";
import { useServices } from "../states/service-states.ts";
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
import { ViewNav } from "./view-nav.tsx";
import type { ViewProps } from "./view-props.ts";
import { parseView } from "./views.ts";

const pages: Record<WlbsView, (props: ViewProps) => React.ReactNode> = {
  hosts: HostsView,
  rules: RulesView,
  heartbeats: HeartbeatsView,
  history: HistoryView,
  ask: LookupView,
  counters: CountersView,
  setup: SetupView,
};

interface Props {
  cluster: WlbsCluster;
  /** The problems of the whole fleet. */
  problems: readonly Problem[];
  /** The current time on the controller. */
  now: number;
}

export function ClusterPage({ cluster, problems, now }: Props) {
  const view = parseView(useSearchParams().get("view"));
  const [action, setAction] = useState<Action | null>(null);
  const [query, setQuery] = useState<Query | null>(null);
  useLiveMetrics(cluster.name);
  const services = servicesIn(useServices(), cluster.name);
  const View = pages[view];
  return (
    <Page
      title={cluster.name}
      breadcrumb={<Link href="/load-balancing">Load balancing</Link>}
      state={<PlaceState place={cluster} />}
      lead={<ServiceStates services={services} />}
      actions={<ClusterMenu cluster={cluster} onAction={setAction} onQuery={setQuery} />}
    >
      <PlaceProblems problems={problemsOf(problems, "wlbs", cluster.name)} />
      <KeepalivedNotice cluster={cluster} />
      <ClusterSummary cluster={cluster} />
      <ViewNav cluster={cluster} view={view} />
      <View key={cluster.name} cluster={cluster} now={now} onAction={setAction} onQuery={setQuery} />
      <ActionDialog action={action} cluster={cluster} onClose={() => setAction(null)} />
      <QueryDialog query={query} onClose={() => setQuery(null)} />
    </Page>
  );
}
