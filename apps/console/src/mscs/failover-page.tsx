/** The Failover page: all MSCS pairs, or the one named in the query string. */

import {
  type MscsCluster,
  placeCondition,
  serviceCondition,
  unknownLocation,
} from "@bulkhead/api/conditions";
import { plural } from "@bulkhead/core/format";
import { placeOf } from "@bulkhead/core/mscs";
import { deployFleetWide } from "@bulkhead/core/problems";
import type { Service } from "@bulkhead/core/services";
import { buttonVariants } from "@bulkhead/ui/button-variants.ts";
import { type Column, DataTable } from "@bulkhead/ui/data-table.tsx";
import { EmptyState, LoadingSkeleton, Page } from "@bulkhead/ui/page.tsx";
import { StateIcon } from "@bulkhead/ui/state.tsx";
import { Plus } from "lucide-react";
import { ActionLink } from "../actions/action-link.tsx";
import { Link } from "../link.tsx";
import { useFleet } from "../live/live-provider.tsx";
import { useSearchParams } from "../navigation.ts";
import { adoptPath, mscsPath, pairFormPath } from "../paths.ts";
import { PlaceState } from "../states/place-state.tsx";
import { useServices } from "../states/service-states.ts";
import { TextLink } from "../text-link.tsx";
import { ForeignPairs } from "./adoption/foreign-pairs.tsx";
import { LastReport } from "./last-report.tsx";
import { PairPage } from "./pair-page.tsx";
import { votesShort } from "./quorum/quorum-model.ts";

const columnsFor = (services: readonly Service[]): Column<MscsCluster>[] => [
  {
    header: "Pair",
    value: (cluster) => cluster.name,
    cell: (cluster) => <TextLink href={mscsPath(cluster.name)}>{cluster.name}</TextLink>,
  },
  {
    header: "State",
    value: (cluster) => placeCondition(services, cluster.name).word,
    cell: (cluster) => <PlaceState place={cluster} wide />,
  },
  {
    header: "Nodes",
    value: (cluster) => cluster.nodes.map((node) => node.name).join(" "),
    cell: (cluster) => cluster.nodes.map((node) => node.name).join(", "),
  },
  {
    header: "Votes",
    value: votesShort,
    cell: (cluster) => <span className="whitespace-nowrap">{votesShort(cluster)}</span>,
  },
  {
    header: "Groups",
    value: (cluster) => (cluster.view?.groups ?? []).map(({ name }) => name).join(" "),
    cell: (cluster) => <Groups cluster={cluster} />,
  },
  {
    header: "Last report",
    value: (cluster) => cluster.viewAt,
    cell: (cluster) => <LastReport cluster={cluster} isTitled />,
  },
];

function Groups({ cluster }: { cluster: MscsCluster }) {
  const services = useServices();
  const groups = cluster.view?.groups ?? [];
  if (groups.length === 0) return <span className="text-muted">none</span>;
  return (
    <ul className="flex flex-wrap gap-x-4">
      {groups.map((group) => {
        const { role, word } = serviceCondition(services, cluster.name, group.name);
        const place = unknownLocation(cluster, group) ? null : placeOf(group);
        const where = `${word.toLowerCase()}${place ? ` on ${place}` : ""}`;
        return (
          <li key={group.name} className="inline-flex items-center gap-1.5">
            <StateIcon role={role} /> <span className="font-medium">{group.name}</span>{" "}
            <span className="text-muted">{where}</span>
          </li>
        );
      })}
    </ul>
  );
}

export function FailoverPage() {
  const name = useSearchParams().get("cluster");
  const fleet = useFleet();
  if (!fleet)
    return (
      <Page title="Failover">
        <LoadingSkeleton />
      </Page>
    );
  if (name === null) return <PairList pairs={fleet.mscs} />;
  const pair = fleet.mscs.find((each) => each.name === name);
  if (pair) return <PairPage cluster={pair} now={fleet.at} />;
  return (
    <Page title={name} breadcrumb={<Link href="/failover">Failover</Link>}>
      <EmptyState
        title={`No MSCS pair named ${name}`}
        action={
          <Link href="/failover" className={buttonVariants({})}>
            View all pairs
          </Link>
        }
      >
        A deployment may have renamed or removed it, or the link may be wrong.
      </EmptyState>
    </Page>
  );
}

function PairList({ pairs }: { pairs: readonly MscsCluster[] }) {
  const services = useServices();
  return (
    <Page
      title="Failover"
      state={
        pairs.length > 0 ? <span className="text-muted">{plural(pairs.length, "MSCS pair")}</span> : null
      }
      actions={
        pairs.length > 0 ? (
          <ActionLink needs="deploy" href={pairFormPath(null)} variant="primary">
            <Plus aria-hidden /> New pair
          </ActionLink>
        ) : null
      }
    >
      {pairs.length === 0 ? (
        <EmptyState
          title="No MSCS pairs yet"
          action={
            <div className="flex flex-wrap gap-2">
              <ActionLink needs="deploy" href={pairFormPath(null)} variant="primary">
                New pair
              </ActionLink>
              <ActionLink needs={deployFleetWide} href={adoptPath()}>
                Adopt an existing pair
              </ActionLink>
            </div>
          }
        >
          <p>
            A pair is two nodes and a witness. A group of resources, such as an address, a disk and a
            database, runs on one node and moves to the other if that node fails.
          </p>
          <p>Enroll two nodes and a witness first. A node in a pair cannot also be a WLBS host.</p>
        </EmptyState>
      ) : (
        <DataTable
          label="MSCS pairs"
          columns={columnsFor(services)}
          rows={pairs}
          rowKey={(pair) => pair.name}
          initialSort="Pair"
          exportable
        />
      )}
      <ForeignPairs />
    </Page>
  );
}
