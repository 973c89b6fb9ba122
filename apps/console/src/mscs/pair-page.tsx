/** The diagnostics of an MSCS pair: problems and running operations at the top, then the selected tab. */

import { type MscsCluster, servicesIn } from "@bulkhead/api/conditions";
import { needsFencing } from "@bulkhead/core/mscs";
import { problemsOf } from "@bulkhead/core/problems";
import { CopyBlock } from "@bulkhead/ui/copy.tsx";
import { Notice } from "@bulkhead/ui/notice.tsx";
import { Page, SummaryList } from "@bulkhead/ui/page.tsx";
import { State } from "@bulkhead/ui/state.tsx";
import { useState } from "react";
import { PlaceProblems } from "../alerts/place-problems.tsx";
import { useFleet } from "../live/live-provider.tsx";
import { MissingPage, servicesLink } from "../missing-page.tsx";
import { useSearchParams } from "../navigation.ts";
import { type MscsView, mscsViewPath } from "../paths.ts";
import { ViewTabs } from "../shell/view-tabs.tsx";
import { PlaceState, ServiceStates } from "../states/place-state.tsx";
import { CommandDialog } from "./actions/command-dialog.tsx";
import type { PairAction } from "./actions/pair-action.ts";
import { PairMenu } from "./actions/pair-menu.tsx";
import { RunningOperations } from "./actions/running-operations.tsx";
import { GroupsView } from "./groups/groups-view.tsx";
import { HistoryView } from "./history/history-view.tsx";
import { LastReport } from "./last-report.tsx";
import { NetworksView } from "./networks/networks-view.tsx";
import { NodesView } from "./nodes/nodes-view.tsx";
import type { PairViewProps } from "./pair-view-props.ts";
import { pairViewRoles, pairViews, parsePairView } from "./pair-views.ts";
import { votesShort } from "./quorum/quorum-model.ts";
import { QuorumView } from "./quorum/quorum-view.tsx";
import { SetupView } from "./setup/setup-view.tsx";
import { ValidationView } from "./validation/validation-view.tsx";

const pages: Record<MscsView, (props: PairViewProps) => React.ReactNode> = {
  groups: GroupsView,
  nodes: NodesView,
  networks: NetworksView,
  quorum: QuorumView,
  history: HistoryView,
  setup: SetupView,
  validation: ValidationView,
};

export function PairPage() {
  const [fleet, name] = [useFleet(), useSearchParams().get("cluster")];
  const view = parsePairView(useSearchParams().get("view"));
  const [action, setAction] = useState<PairAction | null>(null);
  const cluster = fleet?.mscs.find((each) => each.name === name);
  if (!fleet || !cluster) return <MissingPage kind="MSCS pair" name={name} />;
  const { services, problems, at: now } = fleet;
  const roles = pairViewRoles(cluster, services);
  const tabs = pairViews.map(({ id, label }) => ({
    id,
    label,
    href: mscsViewPath(cluster.name, id),
    role: roles[id],
  }));
  const View = pages[view];
  return (
    <Page
      title={cluster.name}
      breadcrumb={<>{servicesLink} / MSCS diagnostics</>}
      state={<PlaceState place={cluster} />}
      lead={<ServiceStates services={servicesIn(services, cluster.name)} />}
      actions={<PairMenu cluster={cluster} onAction={setAction} />}
    >
      <PlaceProblems problems={problemsOf(problems, "mscs", cluster.name)} />
      <StateUnknown cluster={cluster} />
      <RunningOperations cluster={cluster} />
      <PairSummary cluster={cluster} />
      <ViewTabs label={`Views of ${cluster.name}`} here={view} tabs={tabs} />
      <View key={cluster.name} cluster={cluster} now={now} onAction={setAction} />
      <CommandDialog cluster={cluster} action={action} onClose={() => setAction(null)} />
    </Page>
  );
}

/** Shown so that nobody assumes that the groups are stopped, and starts them again. */
function StateUnknown({ cluster: { view } }: { cluster: MscsCluster }) {
  if (view?.engineBlind === null) return null;
  return (
    <Notice role="unknown" title="The groups may still be running">
      <p>To see where they are running, run this as root on either node:</p>
      <CopyBlock label="Command" text="crm_mon --one-shot --inactive" className="mt-1.5 max-w-xl" />
    </Notice>
  );
}

function PairSummary({ cluster }: { cluster: MscsCluster }) {
  return (
    <SummaryList
      items={[
        { term: "Nodes", value: cluster.nodes.map(({ name }) => name).join(" and ") },
        { term: "Quorum", value: votesShort(cluster) },
        { term: "Fencing", value: <Fencing cluster={cluster} /> },
        { term: "Last report", value: <LastReport cluster={cluster} isTitled /> },
      ]}
    />
  );
}

function Fencing({ cluster: { view, groups } }: { cluster: MscsCluster }) {
  if (view === null || view.engineBlind !== null) return "unknown";
  if (!view.fencingEnabled) return needsFencing(groups) ? <State role="bad" word="Off" /> : "not needed";
  const broken = view.fencing.filter(({ working }) => working === false);
  if (view.fencing.length === 0) return <State role="bad" word="Not active" />;
  if (broken.length === 0) return "on";
  const word =
    broken.length === view.fencing.length
      ? "Not working"
      : `${broken.length} of ${view.fencing.length} devices not working`;
  return <State role="bad" word={word} />;
}
