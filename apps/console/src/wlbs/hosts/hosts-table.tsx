/** The table of a cluster's hosts: state, share, traffic, heartbeat loss and actions. */

import { type WlbsCluster, type WlbsHost, wlbsHostCondition } from "@bulkhead/api/conditions";
import { serviceId } from "@bulkhead/core/fleet";
import { bytesPerSecond, duration, percent, rate } from "@bulkhead/core/format";
import { cn } from "@bulkhead/ui/cn.ts";
import { CopyValue } from "@bulkhead/ui/copy.tsx";
import { type Column, DataTable } from "@bulkhead/ui/data-table.tsx";
import { TwoLines } from "@bulkhead/ui/two-lines.tsx";
import { NodeLink } from "../../node-link.tsx";
import { versionColumn } from "../../releases/version-column.tsx";
import { MachineState } from "../../states/machine-state.tsx";
import { HostMenu } from "../actions/host-menu.tsx";
import { bucketCount, type Share } from "../buckets/bucket-model.ts";
import { HostSwatch, ShareBar } from "../buckets/share-bar.tsx";
import { hostShares, singleRulesOn } from "../cluster-model.ts";
import { lossText, lossyPercent, peerReception, timingText } from "../heartbeats/heartbeat-model.ts";
import type { ViewProps } from "../view-props.ts";

interface Row {
  cluster: WlbsCluster;
  host: WlbsHost;
  share: Share;
  now: number;
  heard: ReturnType<typeof peerReception>;
}

const columns: Column<Row>[] = [
  {
    header: "Host",
    value: (row) => row.host.node,
    cell: ({ cluster, host }) => (
      <span className="flex flex-wrap items-center gap-x-2 gap-y-0.5 font-medium whitespace-nowrap">
        <HostSwatch hostId={host.hostId} /> <NodeLink name={host.node} />
        {host.status?.isDefaultHost && host.online ? (
          <Tag text="default host" title="Handles traffic that no port rule covers" />
        ) : null}
        <SingleRules
          names={singleRulesOn(cluster, host.hostId).map((name) => serviceId(cluster.name, name))}
        />
      </span>
    ),
  },
  { header: "State", cell: ({ host }) => <MachineState name={host.node} /> },
  {
    header: "WLBS reports",
    value: (row) => wlbsHostCondition(row.cluster, row.host, row.now).word,
    cell: (row) => {
      const { word, why } = wlbsHostCondition(row.cluster, row.host, row.now);
      return <TwoLines first={word} second={why} />;
    },
  },
  { header: "ID", value: (row) => row.host.hostId, align: "right" },
  {
    header: "Dedicated IP",
    value: (row) => row.host.dedicatedIp,
    cell: (row) => <CopyValue value={row.host.dedicatedIp} />,
  },
  {
    header: "Share",
    value: (row) => row.share.owned / bucketCount,
    className: "min-w-44",
    cell: ({ share }) => (
      <span className="flex items-center gap-3">
        <ShareBar share={share} className="min-w-20 flex-1" />
        <span className="w-14 text-right">{percent(share.owned, bucketCount)}</span>
      </span>
    ),
  },
  { header: "Open connections", value: (row) => liveOpen(row.host), align: "right" },
  {
    header: "Traffic, 5 s average",
    value: (row) => liveRates(row.host)?.acceptedPacketsPerS ?? null,
    cell: (row) => <Traffic host={row.host} />,
    align: "right",
    className: "min-w-32",
  },
  {
    header: "Heartbeat loss",
    value: ({ heard }) => heard?.lostPercent ?? null,
    cell: ({ heard, cluster }) => <Loss heard={heard} periodMs={cluster.heartbeat.periodMs} />,
    align: "right",
    className: "min-w-28",
  },
];

function Tag({ text, title }: { text: string; title: string }) {
  return (
    <span title={title} className="rounded-sm border px-1 text-[11px] leading-4 font-normal text-muted">
      {text}
    </span>
  );
}

/** Names up to two rules, and shows a count beyond that. */
function SingleRules({ names }: { names: readonly string[] }) {
  if (names.length === 0) return null;
  const text = names.length > 2 ? `${names.length} single-host rules` : names.join(", ");
  return <Tag text={text} title={`Serves all clients of ${names.join(", ")}`} />;
}

const liveRates = (host: WlbsHost) => (host.online ? host.rates : null);
const liveOpen = (host: WlbsHost) => (host.online ? (host.status?.openConnections ?? null) : null);

function Traffic({ host }: { host: WlbsHost }) {
  const rates = liveRates(host);
  if (!rates) return "–";
  return (
    <TwoLines
      first={`${rate(rates.acceptedPacketsPerS)} packets/s`}
      second={bytesPerSecond(rates.acceptedBytesPerS)}
    />
  );
}

/** Shows the worst receiver, because one bad link is enough to lose a host. */
function Loss({ heard, periodMs }: { heard: Row["heard"]; periodMs: number }) {
  if (!heard) return "–";
  return (
    <TwoLines
      first={
        <span className={cn(heard.lostPercent >= lossyPercent && "font-medium text-warn")}>
          {lossText(heard)}
        </span>
      }
      second={timingText(heard.jitterMs, periodMs)}
      title={`last received ${duration(heard.lastHeardMsAgo)} ago, jitter ${heard.jitterMs.toFixed(1)} ms`}
    />
  );
}

export function HostsTable({ cluster, now, onAction, onQuery }: ViewProps) {
  const shares = hostShares(cluster);
  const rows = cluster.hosts.flatMap((host, i): Row[] => {
    const share = shares[i];
    return share ? [{ cluster, host, share, now, heard: peerReception(cluster, host.hostId) }] : [];
  });
  const actions: Column<Row> = {
    header: "",
    cell: (row) => <HostMenu cluster={cluster} host={row.host} onAction={onAction} onQuery={onQuery} />,
    align: "right",
    isMenu: true,
  };
  return (
    <DataTable
      label={`Hosts of ${cluster.name}`}
      columns={[...columns.toSpliced(2, 0, ...versionColumn<Row>(cluster, ({ host }) => host.node)), actions]}
      rows={rows}
      rowKey={(row) => row.host.node}
      initialSort="ID"
      empty="This cluster has no hosts in the fleet file."
      exportable
    />
  );
}
