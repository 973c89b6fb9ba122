/** Joins a pair's configured networks with their observed state. */

import type { Condition, MscsCluster } from "@bulkhead/api/conditions";
import type { InterfaceState, NetworkRole, NetworkState } from "@bulkhead/core/mscs";
import { formatList } from "../../actions/effect.ts";

export interface NetworkRow {
  name: string;
  subnet: string | null;
  role: NetworkRole;
  /** The Corosync link number, or null if the network carries no heartbeats. */
  link: 0 | 1 | null;
  condition: Condition & { isOneEndOnly?: true };
  /** One endpoint per node, in the pair's node order. */
  ends: { node: string; address: string | null; state: InterfaceState }[];
}

export const roleLabels: Record<NetworkRole, string> = {
  internal: "internal: heartbeats only",
  client: "client: no heartbeats",
  both: "both: heartbeats and clients",
};

const networkConditions: Record<NetworkState, Condition> = {
  up: { role: "ok", word: "Up", why: null },
  partitioned: {
    role: "bad",
    word: "Partitioned",
    why: "The nodes cannot reach each other on this network.",
  },
  down: { role: "bad", word: "Down", why: "This network is not carrying heartbeats." },
  unavailable: { role: "warn", word: "Unavailable", why: "One node is not reporting this network." },
  unknown: { role: "unknown", word: "Unknown", why: null },
};

export const interfaceConditions: Record<InterfaceState, Condition> = {
  up: { role: "ok", word: "up", why: null },
  unreachable: {
    role: "bad",
    word: "unreachable",
    why: "The interface is up, but the other node cannot reach it.",
  },
  failed: { role: "bad", word: "failed", why: "The interface or its cable is down." },
  unavailable: { role: "unknown", word: "no report", why: "The node is not reporting this interface." },
  unknown: { role: "unknown", word: "unknown", why: null },
};

/** Lists configured networks first, then other observed ones. Corosync can report even if Pacemaker can't. */
export function networkRows(cluster: MscsCluster): NetworkRow[] {
  const seen = cluster.view?.networks ?? [];
  const planned = cluster.networks.map(({ name, subnet, role, link }) => ({ name, subnet, role, link }));
  const others = seen
    .filter(({ name }) => !cluster.networks.some((network) => network.name === name))
    .map(({ name, role }) => ({ name, subnet: null, role, link: null }));
  return [...planned, ...others].map((network) => {
    const found = seen.find(({ name }) => name === network.name);
    const ends = cluster.nodes.map((node) => {
      const end = found?.interfaces.find((each) => each.node === node.name);
      return {
        node: node.name,
        address: end?.address ?? plannedAddress(node, network.link),
        state: end?.state ?? "unknown",
      };
    });
    return { ...network, condition: networkCondition(found?.state ?? "unknown", network.link, ends), ends };
  });
}

/** A network is not up unless both ends report. A failed network names the node at fault. */
function networkCondition(
  state: NetworkState,
  link: NetworkRow["link"],
  ends: NetworkRow["ends"],
): NetworkRow["condition"] {
  const base = networkConditions[state];
  const impact = link === null ? "" : ", so it carries no heartbeats";
  const silent = ends.filter((end) => end.state === "unknown" || end.state === "unavailable");
  if (state === "up" && silent.length > 0)
    return {
      role: "unknown",
      word: "One end only",
      isOneEndOnly: true,
      why: `No report from ${formatList(silent.map(({ node }) => node))}${impact}.`,
    };
  const failed = ends.filter((end) => end.state === "failed").map(({ node }) => node);
  if (base.role !== "bad" || failed.length === 0) return base;
  return { ...base, why: `The interface or cable on ${formatList(failed)} is down${impact}.` };
}

function plannedAddress(node: MscsCluster["nodes"][number], link: 0 | 1 | null): string | null {
  if (link === 0) return node.address;
  return link === 1 ? (node.secondAddress ?? null) : null;
}

/** Counts the heartbeat links and how many of them are up. */
export function countLinks(rows: readonly NetworkRow[]): { all: number; up: number; isKnown: boolean } {
  const links = rows.filter(({ link }) => link !== null);
  return {
    all: links.length,
    up: links.filter(({ condition }) => condition.role === "ok").length,
    isKnown: links.every(({ condition }) => condition.role !== "unknown"),
  };
}
