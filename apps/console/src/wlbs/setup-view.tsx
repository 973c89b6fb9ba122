/** A cluster's Configuration tab: cluster parameters, virtual IPs, host parameters and the heartbeat key. */
import type { WlbsCluster, WlbsHost } from "@bulkhead/api/conditions";
import { fieldText, policyFields, valueIn } from "@bulkhead/core/fleet";
import { clusterFields, hostFields } from "@bulkhead/core/wlbs";
import { CopyValue } from "@bulkhead/ui/copy.tsx";
import { type Column, DataTable } from "@bulkhead/ui/data-table.tsx";
import { DefinitionList, Section } from "@bulkhead/ui/page.tsx";
import { Pencil, Plus } from "lucide-react";
import { ActionLink } from "../actions/action-link.tsx";
import { clusterFormPath, wlbsFormPath } from "../paths.ts";
import { HostName } from "./buckets/share-bar.tsx";
import { heartbeatText } from "./cluster-model.ts";
import { HeartbeatKey } from "./heartbeats/heartbeat-key.tsx";
import type { ViewProps } from "./view-props.ts";

function parameters(cluster: WlbsCluster): { term: string; value: React.ReactNode }[] {
  const { group, port } = cluster.heartbeat;
  const plain = policyFields(clusterFields, "heartbeat").map((field) => ({
    term: field.title,
    value: (
      <>
        {fieldText(field, valueIn(field, cluster))}
        <span className="block text-[12px] leading-4 text-muted">{field.help.replaceAll("`", "")}</span>
      </>
    ),
  }));
  return [
    ...plain,
    { term: "Cluster MAC", value: cluster.clusterMac ? <CopyValue value={cluster.clusterMac} /> : "none" },
    { term: "Heartbeat", value: heartbeatText(cluster.heartbeat) },
    { term: "Heartbeat group", value: <CopyValue value={`${group}:${port}`} /> },
    { term: "Hash seed", value: <CopyValue value={String(cluster.hashSeed)} /> },
  ];
}

const columns: Column<WlbsHost>[] = [
  {
    header: "Host",
    value: ({ node }) => node,
    cell: HostName,
  },
  { header: "ID", value: ({ hostId }) => hostId, align: "right" },
  {
    header: "Dedicated IP",
    value: ({ dedicatedIp }) => dedicatedIp,
    cell: ({ dedicatedIp }) => <CopyValue value={dedicatedIp} />,
  },
  {
    header: "Interface",
    value: (host) => host.interface,
    cell: (host) => <span className="font-mono text-[0.93em]">{host.interface}</span>,
  },
  ...policyFields(hostFields).map(
    (field): Column<WlbsHost> => ({
      header: field.title,
      value: (host) => fieldText(field, host[field.name]),
    }),
  ),
  {
    header: "Convergences since start",
    value: ({ online, status }) => (online ? (status?.convergenceCount ?? null) : null),
    cell: ({ online, status }) => (online ? (status?.convergenceCount ?? "–") : "–"),
    align: "right",
  },
];

function VirtualIps({ cluster }: { cluster: WlbsCluster }) {
  return (
    <Section
      title="Virtual IPs"
      actions={
        <ActionLink needs="deploy" href={wlbsFormPath(cluster.name, "vip")} size="sm">
          <Plus aria-hidden /> Add virtual IP
        </ActionLink>
      }
    >
      <ul className="grid gap-1">
        {cluster.vips.map(({ address, prefixLength }) => (
          <li key={address} className="flex flex-wrap items-center gap-x-3">
            <CopyValue value={`${address}/${prefixLength}`} />
            <ActionLink
              needs="deploy"
              href={wlbsFormPath(cluster.name, "vip", address)}
              variant="quiet"
              size="sm"
            >
              <Pencil aria-hidden /> Edit <span className="sr-only">{address}</span>
            </ActionLink>
          </li>
        ))}
      </ul>
    </Section>
  );
}

export function SetupView({ cluster }: ViewProps) {
  return (
    <>
      <Section
        title="Cluster parameters"
        note="These apply to every host."
        actions={
          <ActionLink needs="deploy" href={clusterFormPath(cluster.name)} size="sm">
            <Pencil aria-hidden /> Edit cluster
          </ActionLink>
        }
      >
        <DefinitionList items={parameters(cluster)} className="sm:grid-cols-[170px_minmax(0,1fr)]" />
      </Section>
      <VirtualIps cluster={cluster} />
      <Section title="Host parameters">
        <DataTable
          label={`Host parameters of ${cluster.name}`}
          columns={columns}
          rows={cluster.hosts}
          rowKey={({ node }) => node}
          initialSort="ID"
        />
      </Section>
      <HeartbeatKey cluster={cluster} />
    </>
  );
}
