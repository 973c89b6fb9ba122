/** Times that move on with every report say no more than "just now". They are told as 0, and are the time of the picture again on the page. */
import type { FleetSnapshot } from "../snapshot.ts";

/** Nodes of a pair report every second; their views may take a little longer. */
const presentMs = 2_000;

export function withoutPresent(fleet: FleetSnapshot): FleetSnapshot {
  const told = (time: number | null) => (time !== null && fleet.at - time <= presentMs ? 0 : time);
  return {
    ...fleet,
    nodes: fleet.nodes.map((node) => (node.online ? { ...node, lastSeenAt: 0 } : node)),
    wlbs: fleet.wlbs.map((cluster) => ({
      ...cluster,
      hosts: cluster.hosts.map((host) => (host.isFresh ? { ...host, statusAt: 0 } : host)),
    })),
    mscs: pairsWith(fleet.mscs, told),
  };
}

export function withPresent(fleet: FleetSnapshot): FleetSnapshot {
  const { at } = fleet;
  const read = (time: number | null) => (time === 0 ? at : time);
  return {
    ...fleet,
    nodes: fleet.nodes.map((node) => (node.lastSeenAt === 0 ? { ...node, lastSeenAt: at } : node)),
    wlbs: fleet.wlbs.map((cluster) => ({
      ...cluster,
      hosts: cluster.hosts.map((host) => (host.statusAt === 0 ? { ...host, statusAt: at } : host)),
    })),
    mscs: pairsWith(fleet.mscs, read),
  };
}

function pairsWith(
  pairs: FleetSnapshot["mscs"],
  map: (time: number | null) => number | null,
): FleetSnapshot["mscs"] {
  return pairs.map((pair) => ({
    ...pair,
    viewAt: map(pair.viewAt),
    nodes: pair.nodes.map((node) =>
      node.statusAt === undefined ? node : { ...node, statusAt: map(node.statusAt) },
    ),
  }));
}
