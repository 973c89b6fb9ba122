/** What needs a look, worst first, and the one line that says whether all is well. Pure. */
import type { FleetSnapshot } from "@bulkhead/api";
import type { Condition } from "@bulkhead/api/conditions";
import { mscsClusterCondition, wlbsClusterCondition } from "@bulkhead/api/conditions";
import { plural } from "@bulkhead/core/format";
import { roleOrder, type StateRole } from "@bulkhead/ui/state.tsx";
import { nodesTold } from "../alerts/alerts.ts";
import { mscsPath, nodePath, wlbsPath } from "../places.ts";
import { isBreach } from "../states/breaches.ts";
import { nodeTopics } from "../states/other-states.ts";

export interface Concern {
  kind: "wlbs" | "mscs" | "node";
  name: string;
  condition: Condition;
  path: string;
}

const worthALook: readonly StateRole[] = ["bad", "warn", "unknown", "active"];

/** Clusters and nodes that are not simply fine. Nodes that their cluster already speaks of are left out. */
export function concerns(fleet: FleetSnapshot): Concern[] {
  const clusters = clusterConcerns(fleet);
  const isOpen = ({ name }: { name: string }) => clusters.some((concern) => concern.name === name);
  const told = nodesTold({ ...fleet, wlbs: fleet.wlbs.filter(isOpen), mscs: fleet.mscs.filter(isOpen) });
  const nodes = nodeConcerns(fleet).filter(
    ({ name, condition }) => condition.role === "bad" || !told.has(name),
  );
  return [...clusters, ...nodes]
    .filter(({ condition }) => worthALook.includes(condition.role))
    .sort((a, b) => roleOrder.indexOf(a.condition.role) - roleOrder.indexOf(b.condition.role));
}

function clusterConcerns({ wlbs, mscs }: FleetSnapshot): Concern[] {
  const fronts = wlbs.map(
    (cluster): Concern => ({
      kind: "wlbs",
      name: cluster.name,
      condition: wlbsClusterCondition(cluster),
      path: wlbsPath(cluster.name),
    }),
  );
  const pairs = mscs.map(
    (cluster): Concern => ({
      kind: "mscs",
      name: cluster.name,
      condition: mscsClusterCondition(cluster),
      path: mscsPath(cluster.name),
    }),
  );
  return [...fronts, ...pairs].filter(({ condition }) => worthALook.includes(condition.role));
}

function nodeConcerns({ nodes }: FleetSnapshot): Concern[] {
  return nodeTopics(nodes).map(({ node, condition, cure }) => ({
    kind: "node",
    name: node.name,
    condition: cure === null ? condition : { ...condition, why: `${condition.why} ${cure}` },
    path: nodePath(node.name),
  }));
}

/** The answer to "is it fine". Null while there is nothing to judge. */
export function verdict(
  fleet: FleetSnapshot,
  open: readonly Concern[],
  hasLogFault = false,
): { role: StateRole; word: string } | null {
  const breaches = fleet.violations.filter(isBreach).length;
  if (breaches > 0)
    return {
      role: "bad",
      word: breaches === 1 ? "The wall is breached" : `The wall is breached in ${breaches} places`,
    };
  if (hasLogFault) return { role: "bad", word: `${plural(open.length + 1, "thing")} to look at` };
  const first = open[0];
  if (first) return { role: first.condition.role, word: `${plural(open.length, "thing")} to look at` };
  if (fleet.wlbs.length + fleet.mscs.length === 0) return null;
  return { role: "ok", word: "All quiet" };
}
