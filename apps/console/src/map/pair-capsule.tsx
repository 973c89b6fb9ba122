/** Draws a pair as two node cells with their groups, the links between them and the witness. */

import { type GroupView, type MscsCluster, unknownLocation, votes } from "@bulkhead/api/conditions";
import { hasReplicaOn, servingNodes } from "@bulkhead/core/mscs";
import { State } from "@bulkhead/ui/state.tsx";
import { clsx } from "clsx";
import { useRef } from "react";
import { Link } from "../link.tsx";
import { runningOperations } from "../mscs/actions/operations.ts";
import { LastReport } from "../mscs/last-report.tsx";
import { votesShort, votesText } from "../mscs/quorum/quorum-model.ts";
import { NodeLink } from "../node-link.tsx";
import { mscsPath } from "../paths.ts";
import { MachineState, useMachineState } from "../states/machine-state.tsx";
import { PlaceState } from "../states/place-state.tsx";
import { GroupChip, ReplicaChip } from "./group-chip.tsx";
import { PairLinks } from "./pair-links.tsx";
import { useMoveAnimation } from "./use-move-animation.ts";

export function PairCapsule({ cluster }: { cluster: MscsCluster }) {
  const frame = useRef<HTMLElement>(null);
  const groups = cluster.view?.groups ?? [];
  useMoveAnimation(frame, new Map(groups.map((group) => [group.name, group.owner])));
  const [first, second] = cluster.nodes;
  const unowned = groups.filter(
    (group) => !cluster.nodes.some(({ name }) => servingNodes(group).includes(name)),
  );
  return (
    <article ref={frame} aria-label={`MSCS pair ${cluster.name}`}>
      <PairHeader cluster={cluster} />
      <div className="grid grid-cols-1">
        <div
          data-map-object={`mscs-cluster:${cluster.name}`}
          className="grid overflow-hidden rounded-[20px] border border-back-line bg-surface sm:grid-cols-[minmax(0,1fr)_auto_minmax(0,1fr)]"
        >
          {first ? <PairCell cluster={cluster} node={first.name} /> : null}
          <PairLinks cluster={cluster} />
          {second ? <PairCell cluster={cluster} node={second.name} /> : null}
        </div>
        <Witness cluster={cluster} />
      </div>
      <UnownedGroups
        cluster={cluster}
        groups={unowned.filter((group) => unknownLocation(cluster, group))}
        label="Location unknown:"
      />
      <UnownedGroups
        cluster={cluster}
        groups={unowned.filter((group) => !unknownLocation(cluster, group))}
        label="Not running:"
      />
    </article>
  );
}

interface UnownedGroupsProps {
  cluster: MscsCluster;
  groups: readonly GroupView[];
  label: string;
}

function UnownedGroups({ cluster, groups, label }: UnownedGroupsProps) {
  if (groups.length === 0) return null;
  return (
    <div className="mt-2 flex flex-wrap items-center gap-2 text-dense text-muted">
      {label}{" "}
      {groups.map((group) => (
        <GroupChip key={group.name} cluster={cluster} group={group} />
      ))}
    </div>
  );
}

function PairHeader({ cluster }: { cluster: MscsCluster }) {
  const operations = runningOperations(cluster);
  return (
    <p className="mb-2 flex flex-wrap items-center gap-x-4 gap-y-1">
      <Link href={mscsPath(cluster.name)} className="font-semibold hover:underline">
        {cluster.name}
      </Link>
      <span className="text-dense text-muted" title={votesText(cluster)}>
        {votesShort(cluster)}
      </span>
      <LastReport cluster={cluster} onlyOld />
      <span className="flex-1" />
      {operations[0] ? (
        <State
          role="active"
          word={operations[0].message || "Operation in progress"}
          className="text-dense whitespace-normal!"
        />
      ) : null}
      <span className="text-dense">
        <PlaceState place={cluster} />
      </span>
    </p>
  );
}

function PairCell({ cluster, node }: { cluster: MscsCluster; node: string }) {
  const condition = useMachineState(node);
  const all = cluster.view?.groups ?? [];
  const groups = all.filter((group) => servingNodes(group).includes(node));
  const replicas = all.filter((group) => !groups.includes(group) && hasReplicaOn(group, node));
  const address = cluster.nodes.find((each) => each.name === node)?.address;
  return (
    <div
      data-map-object={`node:${node}`}
      className={clsx(
        "min-h-28 px-4 py-3 transition-colors duration-200",
        condition.role === "bad" && "bg-bad-soft",
        condition.role === "unknown" && "hatched",
      )}
    >
      <p className="flex flex-wrap items-baseline justify-between gap-x-3">
        <span>
          <NodeLink name={node} className="font-medium" />
          <span className="ml-2 font-mono text-[12px] text-muted">{address}</span>
        </span>
        <MachineState name={node} />
      </p>
      <div className="mt-2.5 flex flex-wrap gap-2">
        {groups.map((group) => (
          <GroupChip key={group.name} cluster={cluster} group={group} />
        ))}
        {replicas.map((group) => (
          <ReplicaChip key={group.name} cluster={cluster} group={group} node={node} />
        ))}
      </div>
    </div>
  );
}

function Witness({ cluster }: { cluster: MscsCluster }) {
  const { role } = useMachineState(cluster.witness?.node ?? "");
  const vote = votes(cluster).find((each) => each.kind === "witness");
  if (!vote) return <p className="mt-2 text-center text-dense text-bad">No witness</p>;
  const line = vote.cast
    ? "border-back-line"
    : vote.cast === null
      ? "border-dotted border-off"
      : "border-dashed border-bad";
  return (
    <div className="grid justify-items-center">
      <span aria-hidden className={clsx("h-4 border-l", line)} />
      <p
        data-map-object={`node:${vote.name}`}
        className="flex flex-wrap items-baseline gap-x-3 rounded-[20px] border border-back-line bg-surface px-4 py-1.5"
      >
        <NodeLink name={vote.name} className="font-medium" />
        {/* The state of a healthy witness already names its role. */}
        {role === "ok" && vote.cast !== false ? null : (
          <span className="text-dense text-muted">witness{vote.cast === false && ", no vote"}</span>
        )}
        <MachineState name={vote.name} />
      </p>
    </div>
  );
}
