/** The fleet map. From top to bottom: clients, front tier, the wall and back tier. */
import type { FleetSnapshot } from "@bulkhead/api";
import { placeCondition } from "@bulkhead/api/conditions";
import { count, plural, rate } from "@bulkhead/core/format";
import { Tooltip } from "@bulkhead/ui/tooltip.tsx";
import { clsx } from "clsx";
import { type ReactNode, useRef } from "react";
import { useHasPermission, useMe } from "../auth/role.ts";
import { Link } from "../link.tsx";
import { clusterFormPath, nodePath, pairFormPath } from "../paths.ts";
import { toBreaches } from "../states/breaches.ts";
import { placeRisk } from "../states/service-states.ts";
import { TextLink } from "../text-link.tsx";
import { openConnections, packetsPerS, sumKnown } from "../wlbs/hosts/totals.ts";
import { BreachLines } from "./breach-lines.tsx";
import { FoldedClusters, type MapCluster } from "./folded-clusters.tsx";
import { PairCapsule } from "./pair-capsule.tsx";
import { useFirstVisit } from "./use-first-visit.ts";
import { VipBlock } from "./vip-block.tsx";
import { Wall } from "./wall.tsx";

export function FleetMap({ fleet }: { fleet: FleetSnapshot }) {
  const frame = useRef<HTMLDivElement>(null);
  const isFirstVisit = useFirstVisit();
  const breaches = toBreaches(fleet.violations);
  const unused = fleet.nodes.filter((node) => node.role === null);
  // Only one picture per tier fits on the first screen.
  const draw = (clusters: MapCluster[]) =>
    clusters.length > 1 ? <FoldedClusters clusters={clusters} /> : clusters.map(({ picture }) => picture);
  return (
    <section aria-label="Fleet map" className="grid min-w-0 grid-cols-1 gap-4">
      <div ref={frame} className="relative">
        <Clients fleet={fleet} />
        <Tier
          tier="front"
          title="Front tier"
          note="WLBS: the hosts of a cluster share its virtual IPs and divide the clients."
          isFirstVisit={isFirstVisit}
        >
          {fleet.wlbs.length === 0 ? <EmptyTier of="WLBS cluster" form={clusterFormPath(null)} /> : null}
          {draw(frontClusters(fleet))}
        </Tier>
        <Wall breaches={breaches} isFirstVisit={isFirstVisit} />
        <Tier
          tier="back"
          title="Back tier"
          note="MSCS: each group runs on one node of a pair and fails over to the other."
          isFirstVisit={isFirstVisit}
        >
          {fleet.mscs.length === 0 ? <EmptyTier of="MSCS pair" form={pairFormPath(null)} /> : null}
          {draw(backClusters(fleet))}
        </Tier>
        <BreachLines frame={frame} breaches={breaches} />
      </div>
      {unused.length > 0 ? (
        <p className="flex flex-wrap items-baseline gap-x-3 gap-y-1 text-dense text-muted">
          Unused:
          {unused.map((node) => (
            <Link
              key={node.name}
              href={nodePath(node.name)}
              data-map-object={`node:${node.name}`}
              className="font-medium text-text hover:underline"
            >
              {node.name}
            </Link>
          ))}
        </p>
      ) : null}
    </section>
  );
}

function frontClusters({ wlbs, services, problems }: FleetSnapshot): MapCluster[] {
  return wlbs.map((cluster) => ({
    name: cluster.name,
    condition: placeCondition(services, cluster.name),
    risk: placeRisk(cluster, problems),
    objects: [
      `wlbs-cluster:${cluster.name}`,
      ...cluster.vips.map(({ address }) => `address:${address}`),
      ...cluster.hosts.map(({ node }) => `node:${node}`),
    ],
    picture: <VipBlock key={cluster.name} cluster={cluster} />,
  }));
}

function backClusters({ mscs, services, problems }: FleetSnapshot): MapCluster[] {
  return mscs.map((pair) => ({
    name: pair.name,
    condition: placeCondition(services, pair.name),
    risk: placeRisk(pair, problems),
    objects: [`mscs-cluster:${pair.name}`, ...pair.nodes.map(({ name }) => `node:${name}`)],
    picture: <PairCapsule key={pair.name} cluster={pair} />,
  }));
}

function Tier({
  tier,
  title,
  note,
  isFirstVisit,
  children,
}: {
  tier: "front" | "back";
  title: string;
  note: string;
  isFirstVisit: boolean;
  children: ReactNode;
}) {
  return (
    <section
      aria-label={title}
      className={clsx(
        "border px-4 pt-3 pb-4",
        tier === "front"
          ? "rounded-t-xl border-b-0 border-front-line bg-front-soft"
          : "rounded-b-xl border-t-0 border-back-line bg-back-soft",
      )}
    >
      <header className="relative mb-3 flex flex-wrap items-baseline gap-x-2">
        <h2 className={clsx("font-semibold", tier === "front" ? "text-front" : "text-back")}>{title}</h2>
        {isFirstVisit ? (
          <p className="text-[12px] text-muted">{note}</p>
        ) : (
          <Tooltip label={`About the ${title.toLowerCase()}`}>{note}</Tooltip>
        )}
      </header>
      <div className="grid grid-cols-1 gap-4">{children}</div>
    </section>
  );
}

function EmptyTier({ of, form }: { of: string; form: string }) {
  const isLimited = Boolean(useMe()?.clusters);
  const canAdd = useHasPermission("deploy") && !isLimited;
  return (
    <p className="rounded-md border border-dashed border-line-strong px-4 py-6 text-center text-muted">
      {isLimited ? `Your role does not include any ${of}.` : `No ${of} is deployed.`}{" "}
      {canAdd ? <TextLink href={form}>Add one</TextLink> : null}
    </p>
  );
}

/** Shows the client traffic that is currently reaching the fleet. */
function Clients({ fleet }: { fleet: FleetSnapshot }) {
  if (fleet.wlbs.length === 0) return null;
  const packets = sumKnown(fleet.wlbs.map(packetsPerS));
  const open = sumKnown(fleet.wlbs.map(openConnections));
  const vips = fleet.wlbs.reduce((total, cluster) => total + cluster.vips.length, 0);
  return (
    <div className="flex flex-col items-center">
      <p className="rounded-full border bg-surface px-4 py-1 text-dense">
        <span className="font-medium">Clients</span>
        <span className="text-muted">
          {" "}
          {packets === null ? "no traffic data" : `${rate(packets)} packets/s`}
          {open === null ? "" : `, ${open === 1 ? "1 open connection" : `${count(open)} open connections`}`}{" "}
          to {plural(vips, "virtual IP")}
        </span>
      </p>
      <span aria-hidden className="h-4 w-px bg-line-strong" />
    </div>
  );
}
