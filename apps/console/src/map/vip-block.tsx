/** Draws a virtual IP as a bar of colored shares, each flowing down to its host. */
import type { WlbsCluster } from "@bulkhead/api/conditions";
import { plural, rate } from "@bulkhead/core/format";
import { clsx } from "clsx";
import { hostColor } from "../charts/host-color.ts";
import { Link } from "../link.tsx";
import { wlbsPath } from "../paths.ts";
import { PlaceState } from "../states/place-state.tsx";
import { bucketCount, type Share } from "../wlbs/buckets/bucket-model.ts";
import { hostShares } from "../wlbs/cluster-model.ts";
import { packetsPerS } from "../wlbs/hosts/totals.ts";
import { flowPath } from "./flow.ts";
import { HostCell, HostTile } from "./host-tile.tsx";

/** Up to this many hosts are shown side by side. Larger clusters wrap as compact cells. */
const maxSideBySide = 4;

export function VipBlock({ cluster }: { cluster: WlbsCluster }) {
  const shares = hostShares(cluster);
  const few = cluster.hosts.length <= maxSideBySide;
  const addresses = cluster.vips.map(({ address }) => address);
  return (
    <article aria-label={`WLBS cluster ${cluster.name}`}>
      <div className="rounded-md border border-front-line bg-surface">
        <div
          className="flex flex-wrap items-center gap-x-4 gap-y-1 px-3 py-2"
          data-map-object={`${addresses.map((address) => `address:${address}`).join(" ")} wlbs-cluster:${cluster.name}`}
        >
          <Link href={wlbsPath(cluster.name)} className="font-semibold hover:underline">
            {cluster.name}
          </Link>
          <span className="font-mono text-dense">{addresses[0]}</span>
          {addresses.length > 1 ? (
            <span title={addresses.join("\n")} className="text-dense text-muted">
              and {plural(addresses.length - 1, "more address", "more addresses")}
            </span>
          ) : null}
          <span className="flex-1" />
          <span className="text-dense text-muted">{rate(packetsPerS(cluster))} packets/s</span>
          <span className="text-dense">
            <PlaceState place={cluster} />
          </span>
        </div>
        <ShareStrip shares={shares} hasTable={cluster.tablesKey !== null} />
      </div>
      {few ? <Flow shares={shares} /> : null}
      <ul
        className={clsx(
          "mt-2 grid gap-1.5",
          few
            ? "sm:mt-0 sm:auto-cols-fr sm:grid-flow-col sm:gap-0"
            : "grid-cols-[repeat(auto-fill,minmax(88px,1fr))]",
        )}
      >
        {shares.map((share, i) =>
          few ? (
            <HostTile key={share.node} host={cluster.hosts[i]} share={share} />
          ) : (
            <HostCell key={share.node} share={share} />
          ),
        )}
      </ul>
    </article>
  );
}

function ShareStrip({ shares, hasTable }: { shares: readonly Share[]; hasTable: boolean }) {
  return (
    <div aria-hidden className={clsx("flex h-2.5 overflow-hidden rounded-b-[5px]", !hasTable && "hatched")}>
      {shares.map((share) => (
        <span
          key={share.hostId}
          className="h-full transition-[flex-grow] duration-200"
          style={{ flexGrow: share.owned, flexBasis: 0, background: hostColor(share.hostId) }}
        />
      ))}
    </div>
  );
}

/** Draws the bands from the bar to the tiles. Hosts without buckets get none. */
function Flow({ shares }: { shares: readonly Share[] }) {
  return (
    <svg
      aria-hidden="true"
      viewBox="0 0 1000 100"
      preserveAspectRatio="none"
      className="hidden h-9 w-full sm:block"
    >
      {shares.map((share, i) => {
        const before = shares.slice(0, i).reduce((sum, each) => sum + each.owned, 0);
        const path = flowPath({
          from: before / bucketCount,
          to: (before + share.owned) / bucketCount,
          cell: i,
          cells: shares.length,
        });
        return share.owned > 0 ? (
          <path key={share.hostId} d={path} style={{ fill: hostColor(share.hostId), opacity: 0.22 }} />
        ) : null;
      })}
    </svg>
  );
}
