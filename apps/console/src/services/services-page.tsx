/** The Services page: all services and the clusters and pairs that run them, or the service named in the query string. */

import { type FleetSnapshot } from "@bulkhead/api";
import { type MscsCluster, placeCondition, serviceLabel, type WlbsCluster } from "@bulkhead/api/conditions";
import { plural } from "@bulkhead/core/format";
import { deployFleetWide } from "@bulkhead/core/problems";
import { type Service } from "@bulkhead/core/services";
import { type Column, DataTable } from "@bulkhead/ui/data-table.tsx";
import { LoadingSkeleton, Page, Section } from "@bulkhead/ui/page.tsx";
import { State } from "@bulkhead/ui/state.tsx";
import { ActionLink } from "../actions/action-link.tsx";
import { useFleet } from "../live/live-provider.tsx";
import { ForeignPairs } from "../mscs/adoption/foreign-pairs.tsx";
import { votesShort } from "../mscs/quorum/quorum-model.ts";
import { useSearchParams } from "../navigation.ts";
import {
  adoptPath,
  clusterFormPath,
  importKeepalivedPath,
  mscsPath,
  newServicePath,
  pairFormPath,
  servicePath,
  wlbsPath,
} from "../paths.ts";
import { PlaceState } from "../states/place-state.tsx";
import { reasonOf, survival } from "../states/service-states.ts";
import { TextLink } from "../text-link.tsx";
import { openConnections, packetsPerS } from "../wlbs/hosts/totals.ts";
import { AvailabilityCell } from "./availability.tsx";
import { ServicePage } from "./service-page.tsx";
import { useAvailability } from "./use-availability.ts";

const links = [
  ["New cluster", clusterFormPath(null), "deploy"],
  ["New pair", pairFormPath(null), "deploy"],
  ["Import from keepalived", importKeepalivedPath, "deploy"],
  ["Adopt a pair", adoptPath(), deployFleetWide],
] as const;

export function ServicesPage() {
  const [fleet, id] = [useFleet(), useSearchParams().get("id")];
  if (id !== null) return <ServicePage key={id} id={id} />;
  const add = (
    <ActionLink needs="deploy" href={newServicePath} variant="primary">
      New service
    </ActionLink>
  );
  return (
    <Page title="Services" actions={add}>
      {fleet ? <Services fleet={fleet} /> : <LoadingSkeleton />}
      <Section title="Diagnostics" note="Buckets, heartbeats, quorum and settings, by cluster and pair">
        <div className="mb-2 flex flex-wrap gap-2">
          {links.map(([label, href, needs]) => (
            <ActionLink key={label} needs={needs} href={href} size="sm">
              {label}
            </ActionLink>
          ))}
        </div>
        {fleet ? <Places fleet={fleet} /> : null}
      </Section>
      <ForeignPairs />
    </Page>
  );
}

function Services({ fleet }: { fleet: FleetSnapshot }) {
  const past = new Map(useAvailability(fleet.services).list.map((one) => [one.service, one]));
  const availability = (header: string, range: "day" | "month"): Column<Service> => ({
    header,
    className: "w-60",
    value: ({ id }) => past.get(id)?.[range].ratio ?? null,
    cell: ({ id }) => <AvailabilityCell past={past.get(id)} range={range} />,
  });
  const columns: Column<Service>[] = [
    {
      header: "Service",
      value: ({ id }) => id,
      cell: ({ id }) => <TextLink href={servicePath(id)}>{id}</TextLink>,
    },
    { header: "State", value: ({ state }) => state, cell: (service) => <State {...serviceLabel(service)} /> },
    { header: "Reason", className: "min-w-56", value: reasonOf },
    {
      header: "If a machine fails",
      value: (service) => survival(fleet, service).word,
      cell: (service) => <State {...survival(fleet, service)} />,
    },
    availability("Last 24 hours", "day"),
    availability("Last 30 days", "month"),
  ];
  return (
    <DataTable
      label="Services"
      columns={columns}
      rows={fleet.services}
      rowKey={({ id }) => id}
      empty="No services yet. Enroll some machines, and then choose New service."
      searchPlaceholder="Name or state"
      exportable
    />
  );
}

function Places({ fleet: { wlbs, mscs, services } }: { fleet: FleetSnapshot }) {
  const columns: Column<WlbsCluster | MscsCluster>[] = [
    {
      header: "Name",
      value: ({ name }) => name,
      cell: (one) => <TextLink href={("hosts" in one ? wlbsPath : mscsPath)(one.name)}>{one.name}</TextLink>,
    },
    { header: "Tier", value: (one) => ("hosts" in one ? "WLBS" : "MSCS") },
    {
      header: "State",
      value: ({ name }) => placeCondition(services, name).word,
      cell: (one) => <PlaceState place={one} />,
    },
    {
      header: "Members",
      value: (one) => ("hosts" in one ? plural(one.hosts.length, "host") : votesShort(one)),
    },
    {
      header: "Virtual IPs",
      value: (one) => ("hosts" in one ? one.vips.map((vip) => vip.address).join(", ") : null),
    },
    { header: "Packets/s", align: "right", value: (one) => ("hosts" in one ? packetsPerS(one) : null) },
    { header: "Connections", align: "right", value: (one) => ("hosts" in one ? openConnections(one) : null) },
  ];
  return (
    <DataTable
      label="Clusters and pairs"
      columns={columns}
      rows={[...wlbs, ...mscs]}
      rowKey={({ name }) => name}
      empty="No WLBS clusters or MSCS pairs yet."
      exportable
    />
  );
}
