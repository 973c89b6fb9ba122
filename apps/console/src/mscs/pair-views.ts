/** The tabs of a pair's page and their status indicators. */

import {
  type MscsCluster,
  mscsNodeCondition,
  notProtected,
  placeCondition,
  votes,
} from "@bulkhead/api/conditions";
import type { Service } from "@bulkhead/core/services";
import { type StateRole, worstRole } from "@bulkhead/ui/state.tsx";
import type { MscsView } from "../paths.ts";
import { networkRows } from "./networks/network-model.ts";

export const pairViews: readonly { id: MscsView; label: string }[] = [
  { id: "groups", label: "Groups" },
  { id: "nodes", label: "Nodes" },
  { id: "networks", label: "Networks" },
  { id: "quorum", label: "Quorum" },
  { id: "history", label: "History" },
  { id: "setup", label: "Configuration" },
  { id: "validation", label: "Validation" },
];

/** Returns the tab named in the URL, defaulting to the first. */
export function parsePairView(text: string | null): MscsView {
  return pairViews.find(({ id }) => id === text)?.id ?? "groups";
}

/** Returns the worst state in each tab. Tabs without a state are omitted. */
export function pairViewRoles(
  cluster: MscsCluster,
  services: readonly Service[],
): Partial<Record<MscsView, StateRole>> {
  const cast = votes(cluster).map(
    (vote): StateRole => (vote.cast === null ? "unknown" : vote.cast ? "ok" : "bad"),
  );
  const nodes = worstRole(cluster.nodes.map(({ name }) => mscsNodeCondition(cluster, name).role));
  return {
    groups: placeCondition(services, cluster.name).role,
    nodes,
    networks: worstRole(networkRows(cluster).map(({ condition }) => condition.role)),
    // A paused node leaves the pair unprotected too, but the Nodes tab explains that.
    quorum: nodes !== "off" && notProtected(cluster).length > 0 ? "bad" : worstRole(cast),
    setup: cluster.drift.length > 0 || cluster.view?.isMaintenance ? "warn" : "ok",
  };
}
