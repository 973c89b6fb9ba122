/** A node's page: its machine, problems and commands, with tabs for its history and logs. */

import type { FleetSnapshot } from "@bulkhead/api";
import { machineState } from "@bulkhead/api/conditions";
import { problemsOfNode } from "@bulkhead/core/problems";
import { Notice } from "@bulkhead/ui/notice.tsx";
import { LoadingSkeleton, Page } from "@bulkhead/ui/page.tsx";
import { State } from "@bulkhead/ui/state.tsx";
import { TimeAgo } from "@bulkhead/ui/time-ago.tsx";
import { useQuery } from "@tanstack/react-query";
import { PlaceProblems } from "../alerts/place-problems.tsx";
import { ErrorNotice } from "../api/error-notice.tsx";
import { useTRPC } from "../api/trpc.ts";
import { UsageCharts } from "../charts/host-charts.tsx";
import { RangeTabs } from "../charts/range-tabs.tsx";
import { useLive } from "../live/live-provider.tsx";
import { MissingPage } from "../missing-page.tsx";
import { useSearchParams } from "../navigation.ts";
import { nodePath } from "../paths.ts";
import { ViewTabs } from "../shell/view-tabs.tsx";
import { type FleetNode } from "../states/other-states.ts";
import { TextLink } from "../text-link.tsx";
import { NodeCommands } from "./node-commands.tsx";
import { NodeHistory } from "./node-history.tsx";
import { NodeLogs } from "./node-logs.tsx";
import { NodeOverview } from "./node-overview.tsx";
import { UsageSummary } from "./usage.tsx";

const views = [
  { id: "overview", label: "Overview" },
  { id: "history", label: "History" },
  { id: "logs", label: "Logs" },
] as const;

const refreshMs = 3_000;
const nodesLink = <TextLink href="/machines">Machines</TextLink>;

export function NodePage({ name }: { name: string }) {
  const { snapshot: fleet, link } = useLive();
  const params = useSearchParams();
  const node = fleet?.nodes.find((each) => each.name.toLowerCase() === name.toLowerCase());
  if (!fleet || !node) return <MissingPage kind="Machine" name={name} breadcrumb={nodesLink} />;
  const view = views.find(({ id }) => id === params.get("view"))?.id ?? "overview";
  const tabs = views.map((tab) => ({ ...tab, href: nodePath(node.name, tab.id) }));
  const { role, word, why } = machineState(fleet, node.name);
  const state =
    link === "broken" ? ({ role: "unknown", word: `Last known state: ${word}` } as const) : { role, word };
  return (
    <Page
      title={<span className="wrap-anywhere">{node.name}</span>}
      breadcrumb={nodesLink}
      state={
        <span data-machine={node.name}>
          <State {...state} />
        </span>
      }
      lead={why}
      actions={<NodeCommands fleet={fleet} node={node} />}
    >
      <PlaceProblems problems={problemsOfNode(fleet.problems, node.name)} />
      <ViewTabs label={`Views of ${node.name}`} tabs={tabs} here={view} />
      {view === "history" ? (
        <NodeHistory name={node.name} />
      ) : (
        <Details fleet={fleet} node={node} view={view} />
      )}
    </Page>
  );
}

function Details({
  fleet,
  node,
  view,
}: {
  fleet: FleetSnapshot;
  node: FleetNode;
  view: "overview" | "logs";
}) {
  const { data, error } = useQuery(
    useTRPC().nodes.get.queryOptions({ name: node.name }, { refetchInterval: refreshMs }),
  );
  if (!data) return error ? <ErrorNotice error={error} /> : <LoadingSkeleton />;
  if (view === "logs") return <NodeLogs node={data} />;
  return (
    <>
      <ErrorNotice error={error} />
      {node.online ? null : (
        <Notice role="unknown" title="These details may be out of date">
          {node.name} was last seen <TimeAgo at={node.lastSeenAt} />.
        </Notice>
      )}
      <UsageSummary node={node} />
      <RangeTabs path={nodePath(node.name)} />
      <UsageCharts name={node.name} metrics={["cpu", "memory", "disk"]} now={fleet.at} />
      <NodeOverview fleet={fleet} node={node} facts={data} />
    </>
  );
}
