/** The summary at the top of a cluster's page: addresses, delivery mode, heartbeat and default host. */

import { hostFault, type WlbsCluster } from "@bulkhead/api/conditions";
import { plural } from "@bulkhead/core/format";
import { CopyValue } from "@bulkhead/ui/copy.tsx";
import { Disclosure } from "@bulkhead/ui/disclosure.tsx";
import { DefinitionList, SummaryList } from "@bulkhead/ui/page.tsx";
import { heartbeatText } from "./cluster-model.ts";

/** Virtual IPs beyond this count are collapsed. */
const maxVisibleVips = 4;

export function ClusterSummary({ cluster }: { cluster: WlbsCluster }) {
  return (
    <div className="grid gap-3">
      <SummaryList
        items={[
          { term: plural(cluster.vips.length, "virtual IP"), value: <Vips cluster={cluster} /> },
          { term: "Delivery mode", value: cluster.mode },
          {
            term: "Cluster MAC",
            value: cluster.clusterMac ? <CopyValue value={cluster.clusterMac} /> : "none",
          },
          { term: "Heartbeat", value: heartbeatText(cluster.heartbeat) },
          { term: "Default host", value: defaultHost(cluster) },
          { term: "Hosts started", value: startedText(cluster) },
          { term: "Epoch", value: <span className="font-mono text-[0.93em]">{cluster.epoch ?? "–"}</span> },
        ]}
      />
      <NetworkRequirements cluster={cluster} />
    </div>
  );
}

function Vips({ cluster }: { cluster: WlbsCluster }) {
  const items = cluster.vips.map(({ address, prefixLength }) => (
    <li key={address}>
      <CopyValue value={address} shown={`${address}/${prefixLength}`} />
    </li>
  ));
  const rest = items.slice(maxVisibleVips);
  return (
    <div>
      <ul className="flex flex-wrap gap-x-3">{items.slice(0, maxVisibleVips)}</ul>
      {rest.length > 0 ? (
        <Disclosure summary={`${rest.length} more`}>
          <ul className="flex max-w-[60ch] flex-wrap gap-x-3">{rest}</ul>
        </Disclosure>
      ) : null}
    </div>
  );
}

function startedText({ hosts }: WlbsCluster): string {
  const isStarted = (state: string | undefined) => state === "converged" || state === "converging";
  const started = hosts.filter(({ online, status }) => online && isStarted(status?.state));
  const failed = started.filter(({ status }) => status && hostFault(status)).length;
  return `${started.length} of ${hosts.length}${failed > 0 ? `, ${failed} failed` : ""}`;
}

/** A split cluster can have two default hosts, so list them all. */
function defaultHost({ hosts }: WlbsCluster): string {
  const names = hosts.filter(({ online, status }) => online && status?.isDefaultHost).map(({ node }) => node);
  return names.join(" and ") || "none";
}

function NetworkRequirements({ cluster }: { cluster: WlbsCluster }) {
  const { mode, needs } = cluster;
  if (needs.length === 0)
    return <p className="text-dense text-muted">Delivery mode {mode} has no special network requirements.</p>;
  const devices = [...new Set(needs.map(({ device }) => device))].join(", ");
  return (
    <Disclosure summary={`Network requirements for delivery mode ${mode}: ${devices}`}>
      <DefinitionList
        items={needs.map(({ device, text }) => ({ term: device, value: text }))}
        className="max-w-[110ch] border-l-2 border-line-strong pl-3 text-dense sm:grid-cols-[110px_minmax(0,1fr)]"
      />
    </Disclosure>
  );
}
