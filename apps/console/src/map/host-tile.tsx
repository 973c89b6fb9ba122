/** A front-tier host, shown as a tile or, in large clusters, a compact cell. Unhealthy hosts stay wide. */

import { type WlbsHost } from "@bulkhead/api/conditions";
import { count, percent, rate } from "@bulkhead/core/format";
import { StateIcon } from "@bulkhead/ui/state.tsx";
import { clsx } from "clsx";
import { hostColor } from "../charts/host-color.ts";
import { Link } from "../link.tsx";
import { nodePath } from "../paths.ts";
import { MachineState, useMachineState } from "../states/machine-state.tsx";
import { bucketCount, type Share } from "../wlbs/buckets/bucket-model.ts";
import { ShareBar } from "../wlbs/buckets/share-bar.tsx";

export function HostTile({ host, share }: { host: WlbsHost | undefined; share: Share }) {
  const condition = useMachineState(share.node);
  const silent = condition.role === "unknown" || condition.role === "bad";
  return (
    <li className="min-w-0 sm:px-[5px]">
      <Link
        href={nodePath(share.node)}
        data-map-object={`node:${share.node}`}
        className={clsx(
          "block h-full rounded-md border bg-surface px-3 py-2.5 transition-colors hover:border-line-strong",
          condition.role === "bad" && "border-bad-line",
          condition.role === "unknown" && "hatched",
        )}
        style={{ borderTop: `3px solid ${silent ? "var(--color-line-strong)" : hostColor(share.hostId)}` }}
      >
        <span className="flex flex-wrap items-baseline justify-between gap-x-3">
          <span className="font-medium">{share.node}</span>
          <MachineState name={share.node} />
        </span>
        <span className="mt-1.5 flex items-baseline justify-between gap-2">
          <span className="text-[17px] leading-6 font-medium tracking-[-0.01em]">
            {percent(share.owned, bucketCount)}
          </span>
          <span className="text-[12px] text-muted">target {percent(share.target, bucketCount)}</span>
        </span>
        <ShareBar share={share} className="mt-1 block" />
        <span className="mt-2 block text-[12px] text-muted">
          {host?.online
            ? `${rate(host.rates?.acceptedPacketsPerS)} packets/s, ${count(host.status?.openConnections)} open`
            : "no traffic data"}
        </span>
      </Link>
    </li>
  );
}

export function HostCell({ share }: { share: Share }) {
  const condition = useMachineState(share.node);
  const large = condition.role !== "ok" && condition.role !== "off";
  return (
    <li className={clsx("min-w-0", large && "col-span-2")}>
      <Link
        href={nodePath(share.node)}
        data-map-object={`node:${share.node}`}
        title={condition.why ?? `${share.node}: ${condition.word}, ${percent(share.owned, bucketCount)}`}
        className={clsx(
          "block h-full rounded-[5px] border bg-surface px-2 py-1 hover:border-line-strong",
          condition.role === "bad" && "border-bad-line",
          condition.role === "unknown" && "hatched",
        )}
        style={{ borderLeft: `3px solid ${hostColor(share.hostId)}` }}
      >
        <span className="flex items-center justify-between gap-1">
          <span className="truncate text-[12px] font-medium">{share.node}</span>
          {large ? <MachineState name={share.node} /> : <StateIcon role={condition.role} />}
        </span>
        {large ? null : <span className="sr-only">{condition.word}</span>}
      </Link>
    </li>
  );
}
