/** The tabs of a cluster's page and their status indicators. */

import { type WlbsCluster, wlbsHostCondition } from "@bulkhead/api/conditions";
import { type StateRole, worstRole } from "@bulkhead/ui/state.tsx";
import type { WlbsView } from "../paths.ts";
import { isParticipating } from "./buckets/bucket-model.ts";
import { heartbeatMatrix, heartbeatProblems } from "./heartbeats/heartbeat-model.ts";
import { ruleOnHosts } from "./rules/rule-shares.ts";

export const views: readonly { id: WlbsView; label: string }[] = [
  { id: "hosts", label: "Hosts" },
  { id: "rules", label: "Port rules" },
  { id: "workers", label: "Workers" },
  { id: "heartbeats", label: "Heartbeats" },
  { id: "history", label: "History" },
  { id: "ask", label: "Client lookup" },
  { id: "counters", label: "Counters" },
  { id: "setup", label: "Configuration" },
];

/** Returns the tab named in the URL, defaulting to the first. */
export function parseView(text: string | null): WlbsView {
  return views.find(({ id }) => id === text)?.id ?? "hosts";
}

/** Returns the worst state in each tab. Tabs without a state are omitted. */
export function viewRoles(cluster: WlbsCluster): Partial<Record<WlbsView, StateRole>> {
  const problems = heartbeatProblems(heartbeatMatrix(cluster), String);
  const rules = cluster.rules
    .filter(({ mode }) => mode !== "disabled")
    .flatMap((rule) => ruleOnHosts(cluster, rule))
    .filter(({ host, view }) => view !== null && isParticipating(cluster, host))
    .map(({ condition }) => condition.role);
  const rotation = cluster.keyRotation;
  return {
    hosts: worstRole(cluster.hosts.map((host) => wlbsHostCondition(cluster, host, 0).role)),
    rules: worstRole(rules),
    heartbeats: worstRole(problems.map(({ role }) => role)),
    setup: rotation?.why ? "warn" : rotation && rotation.step !== "done" ? "active" : "ok",
  };
}
