/**
 * Marks everything in the snapshot that a maintenance window covers. A window on one node does not cover problems on the other nodes of its
 * cluster or pair.
 */
import type { FleetSnapshot, MscsSnapshot, WlbsSnapshot } from "@bulkhead/api";
import type { MaintenanceWindow } from "@bulkhead/core/incidents";
import { fixWith, isAlert, type Problem, type ProblemCode } from "@bulkhead/core/problems";
import { hostsOf, nodesOf } from "./members.ts";
import { isAloneOnPurpose, isStopped } from "./wlbs/lone-host.ts";

/** A pair has these problems whenever any one of its nodes is down. */
const causedByAnyNode: readonly ProblemCode[] = [
  "not-protected",
  "standby-not-ready",
  "replica-lagging",
  "protection-unverified",
  "network-down",
  "links-pending",
];

/** Work on one node should not interrupt a service or leave data at risk, so only a window on the whole cluster or pair covers these. */
const beyondOneNode: readonly ProblemCode[] = [
  "service-down",
  "service-degraded",
  "service-unknown",
  "fence-failed",
];

/** The problems that appear when maintenance takes a machine out of service. */
const causedByDrain: readonly ProblemCode[] = ["host-stopped", "node-paused"];

/** Starting the machine by hand would skip the maintenance's checks, and leave its job running. */
function withFinishFix(problem: Problem, windows: readonly MaintenanceWindow[]): Problem {
  const work = windows.find(
    ({ name, isWaitingForAdmin }) => isWaitingForAdmin && name === problem.subject?.name,
  );
  if (work?.job === undefined || !causedByDrain.includes(problem.code)) return problem;
  const finish = { kind: "finishMaintenance", node: work.name, job: work.job } as const;
  return { ...problem, ...fixWith`When the work is done, ${finish}.` };
}

/** Clusters and pairs that no window affects keep their object identity. */
export function withMaintenanceWindows(
  fleet: FleetSnapshot,
  windows: readonly MaintenanceWindow[],
): FleetSnapshot {
  if (windows.length === 0) return fleet;
  const windowOn = (...names: (string | null)[]) => windows.find(({ name }) => names.includes(name));
  const covers = (place: string, nodes: readonly string[]): boolean =>
    windowOn(place, ...(nodes.length === 1 ? nodes : [])) !== undefined;
  const isPlanned = (problem: Problem): boolean => {
    const { code, place, nodes } = problem;
    if (place.kind !== "wlbs" && place.kind !== "mscs" && place.kind !== "node") return false;
    if (beyondOneNode.includes(code))
      return windows.some(({ name, isAutomatic }) => name === place.name && !isAutomatic);
    const hosts = code === "alone" && fleet.wlbs.find(({ name }) => name === place.name)?.hosts;
    if (hosts && isAloneOnPurpose(problem, hosts, (host) => isStopped(host) || Boolean(windowOn(host.node))))
      return true;
    const pair = causedByAnyNode.includes(code) && fleet.mscs.find(({ name }) => name === place.name);
    return pair ? windowOn(pair.name, ...nodesOf(pair)) !== undefined : covers(place.name, nodes);
  };
  const problems = fleet.problems.map(
    (one): Problem => (isPlanned(one) ? { ...withFinishFix(one, windows), isPlanned: true } : one),
  );
  const alerting = new Set(problems.filter(isAlert).map(({ place }) => place.name));

  const markedCluster = (cluster: WlbsSnapshot): WlbsSnapshot => ({
    ...cluster,
    hosts: cluster.hosts.map((host) => marked(host, windowOn(host.node, cluster.name))),
    findings: cluster.findings.map((one) =>
      covers(cluster.name, one.hosts) ? { ...one, isPlanned: true } : one,
    ),
  });
  const markedPair = (pair: MscsSnapshot): MscsSnapshot => ({
    ...pair,
    nodes: pair.nodes.map((node) => marked(node, windowOn(node.name, pair.name))),
  });
  // A cluster or pair as a whole counts as in maintenance only if the window covers all of its alerts.
  const markedPlace = <T extends { name: string }>(
    place: T,
    nodes: string[],
    markParts: (place: T) => T,
  ): T => {
    const window = windowOn(place.name, ...nodes);
    return window ? marked(markParts(place), alerting.has(place.name) ? undefined : window) : place;
  };
  return {
    ...fleet,
    plannedWork: windows,
    problems,
    nodes: fleet.nodes.map((node) => marked(node, windowOn(node.name, node.cluster))),
    wlbs: fleet.wlbs.map((cluster) => markedPlace(cluster, hostsOf(cluster), markedCluster)),
    mscs: fleet.mscs.map((pair) => markedPlace(pair, nodesOf(pair), markedPair)),
  };
}

function marked<T extends object>(object: T, plannedWork: MaintenanceWindow | undefined): T {
  return plannedWork ? { ...object, plannedWork } : object;
}
