/** The Load balancing page: all WLBS clusters, or the one named in the query string. */
import { placeCondition, type WlbsCluster } from "@bulkhead/api/conditions";
import { plural, rate } from "@bulkhead/core/format";
import type { Service } from "@bulkhead/core/services";
import { buttonVariants } from "@bulkhead/ui/button-variants.ts";
import { CopyValue } from "@bulkhead/ui/copy.tsx";
import { type Column, DataTable } from "@bulkhead/ui/data-table.tsx";
import { EmptyState, LoadingSkeleton, Page } from "@bulkhead/ui/page.tsx";
import { Plus } from "lucide-react";
import { useMemo } from "react";
import { ActionLink } from "../actions/action-link.tsx";
import { Link } from "../link.tsx";
import { useFleet } from "../live/live-provider.tsx";
import { useSearchParams } from "../navigation.ts";
import { clusterFormPath, importKeepalivedPath, wlbsPath } from "../paths.ts";
import { PlaceState } from "../states/place-state.tsx";
import { TextLink } from "../text-link.tsx";
import { ClusterPage } from "./cluster-page.tsx";
import { openConnections, packetsPerS } from "./hosts/totals.ts";
import { ruleText } from "./rules/rule-ports.ts";

const columnsFor = (services: readonly Service[]): Column<WlbsCluster>[] => [
  {
    header: "Cluster",
    value: (cluster) => cluster.name,
    cell: (cluster) => <TextLink href={wlbsPath(cluster.name)}>{cluster.name}</TextLink>,
  },
  {
    header: "State",
    value: (cluster) => placeCondition(services, cluster.name).word,
    cell: (cluster) => <PlaceState place={cluster} wide />,
  },
  {
    header: "Virtual IPs",
    value: (cluster) => cluster.vips.map(({ address }) => address).join(" "),
    cell: (cluster) => <Vips addresses={cluster.vips.map(({ address }) => address)} />,
  },
  {
    header: "Hosts converged",
    value: converged,
    cell: (cluster) => `${converged(cluster)} of ${cluster.hosts.length}`,
    align: "right",
  },
  { header: "Port rules", cell: (cluster) => rulesText(cluster.rules) },
  {
    header: "Packets/s, 5 s average",
    value: packetsPerS,
    cell: (cluster) => rate(packetsPerS(cluster)),
    align: "right",
  },
  { header: "Open connections", value: openConnections, align: "right" },
];

const maxVisibleRules = 4;

function rulesText(rules: WlbsCluster["rules"]): string {
  const rest = rules.length - maxVisibleRules;
  return `${rules.slice(0, maxVisibleRules).map(ruleText).join(", ")}${rest > 0 ? ` and ${rest} more` : ""}`;
}

function Vips({ addresses }: { addresses: readonly string[] }) {
  const rest = addresses.length - 1;
  return (
    <span title={addresses.join("\n")} className="whitespace-nowrap">
      <CopyValue value={addresses[0] ?? ""} />
      {rest > 0 ? <span className="text-muted"> and {rest} more</span> : null}
    </span>
  );
}

function converged(cluster: WlbsCluster): number {
  return cluster.hosts.filter((host) => host.online && host.status?.state === "converged").length;
}

export function LoadBalancingPage() {
  const name = useSearchParams().get("cluster");
  const fleet = useFleet();
  if (!fleet)
    return (
      <Page title="Load balancing">
        <LoadingSkeleton />
      </Page>
    );
  if (name === null) return <ClusterList clusters={fleet.wlbs} services={fleet.services} />;
  const cluster = fleet.wlbs.find((each) => each.name === name);
  if (cluster) return <ClusterPage cluster={cluster} problems={fleet.problems} now={fleet.at} />;
  return (
    <Page title={name} breadcrumb={<Link href="/load-balancing">Load balancing</Link>}>
      <EmptyState
        title={`No WLBS cluster named ${name}`}
        action={
          <Link href="/load-balancing" className={buttonVariants({})}>
            View all clusters
          </Link>
        }
      >
        A deployment may have renamed or removed it, or the link may be wrong.
      </EmptyState>
    </Page>
  );
}

function ClusterList({
  clusters,
  services,
}: {
  clusters: readonly WlbsCluster[];
  services: readonly Service[];
}) {
  const columns = useMemo(() => columnsFor(services), [services]);
  const add = (
    <div className="flex flex-wrap gap-2">
      <ActionLink needs="deploy" href={clusterFormPath(null)} variant="primary">
        <Plus aria-hidden /> New cluster
      </ActionLink>
      <ActionLink needs="deploy" href={importKeepalivedPath}>
        Import from keepalived
      </ActionLink>
    </div>
  );
  return (
    <Page
      title="Load balancing"
      state={
        clusters.length > 0 ? (
          <span className="text-muted">{plural(clusters.length, "WLBS cluster")}</span>
        ) : null
      }
      actions={clusters.length > 0 ? add : null}
    >
      {clusters.length === 0 ? (
        <EmptyState title="No WLBS clusters yet" action={add}>
          <p>
            A WLBS cluster has up to 32 hosts that share a virtual IP. There is no dispatcher: every host sees
            every packet and accepts only its own clients.
          </p>
          <p>Enroll the hosts first, then choose them for a new cluster.</p>
        </EmptyState>
      ) : (
        <DataTable
          label="WLBS clusters"
          columns={columns}
          rows={clusters}
          rowKey={(cluster) => cluster.name}
          initialSort="Cluster"
          exportable
        />
      )}
    </Page>
  );
}
