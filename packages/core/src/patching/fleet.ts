/** The live state on which a patch run decides, and how a machine's part of it follows from its reports. */

import { defineMessages, type Message, shellWord, verbatim } from "../fleet/index.ts";
import {
  type ClusterView,
  drainProgress,
  gapText,
  type Loss,
  type MscsGroup,
  type MscsPolicy,
  type NodeReadiness,
  type PairFinding,
  type PairOperation,
  type Protection,
  servingNodes,
  setupGaps,
} from "../mscs/index.ts";
import {
  type HostEvidence,
  isUnfit,
  judgeHost,
  renderNode,
  ruleIdentity,
  type Service,
  serviceId,
  workerHostVerdict,
  workerViewOf,
} from "../services/index.ts";
import type { HostState, WlbsPolicy } from "../wlbs/index.ts";
import type { Installed } from "./request.ts";

/**
 * `out`: a stopped host, or a paused node without groups. `holding`: a paused node that keeps its groups. `unknown`: not reporting, or
 * not a member of its pair. A witness or an unassigned machine is `serving` whenever it reports.
 */
export type Standing = "serving" | "draining" | "out" | "suspended" | "holding" | "unknown";

export interface MachineState {
  standing: Standing;
  /** What a draining host is waiting for. */
  openConnections: number;
  /** The host has missed a release. */
  isBehind?: true;
  /** The workers that are still stopping on a host. */
  stoppingWorkers?: string[];
  /** The work that a time limit has cut off on a host. `key` differs each time. */
  cutOffs?: { key: string; text: string }[];
  /** Why the machine could not serve if it were in service, by a stable key. */
  defects: Record<string, Message>;
  /** Keys of the defects that a probe has found. They keep clients away from a started host too. */
  probed?: string[];
}

export interface Machine extends MachineState {
  name: string;
  machineId: string;
  role: "wlbs" | "mscs" | "witness" | null;
  /** Only a witness can have several. */
  clusters: string[];
  /** The other hosts of its cluster, or the other nodes and then the witness of its pairs. */
  peers: string[];
  isReporting: boolean;
  /** Null unless it is reporting. */
  bootId: string | null;
  /** Absent until a release of its present cluster has reached it. */
  installed?: Installed | undefined;
  /** It runs a cluster that Bulkhead does not manage. */
  hasForeignPair: boolean;
  /** The virtual IPs of its running keepalived that no cluster serves. `partners`: the other machines that are configured for one. */
  keepalived: { address: string; isHeld: boolean; partners: string[] }[];
  /** An eviction, rebuild or switch from keepalived that involves it now. */
  operation: { verb: "evict" | "rebuild"; node: string } | { verb: "switch" } | null;
}

export interface PairState {
  name: string;
  nodes: readonly { name: string }[];
  witness: { node: string } | null;
  groups: readonly MscsGroup[];
  view: ClusterView | null;
  tokenMs?: number;
  protection: Protection;
  losses?: readonly Loss[];
}

export interface PatchFleet {
  /** The names of all clusters and pairs. */
  clusters: readonly string[];
  services: readonly Service[];
  pairs: readonly PairState[];
  /** The machines that patch runs and maintenance have taken, with a label for the job. */
  taken: ReadonlyMap<string, string>;
  /** The services whose clients wait in PgBouncer, by the group that they use. */
  pooledUsers?(group: string): string[];
  /** Null if no such node is enrolled. */
  machine(name: string): Machine | null;
}

export const defect = defineMessages({
  "rule-fails": (node: string, id: string, detail: string | null) =>
    `${node} does not serve ${id}: ${detail}.`,
  "setup-gap": (gap: PairFinding) => `${gapText(gap)}.`,
  "check-failed": (node: string, error: string) =>
    `${node} cannot check the prerequisites of its groups: ${error}.`,
  "qnetd-stopped": (node: string) => `corosync-qnetd is not running on ${node}.`,
  "keepalived-stopped": (node: string) => `keepalived is not running on ${node}.`,
});

export const unknownState: MachineState = { standing: "unknown", openConnections: 0, defects: {} };

const hostStandings: Record<HostState, Standing> = {
  converged: "serving",
  converging: "serving",
  draining: "draining",
  stopped: "out",
  suspended: "suspended",
};

export function hostState(
  policy: Pick<WlbsPolicy, "cluster" | "rules" | "workers">,
  host: HostEvidence,
): MachineState {
  const { status } = host;
  if (!status || !host.isFresh) return unknownState;
  // A stopped host keeps checking its servers, so it can be judged as if it were started.
  const started: HostEvidence = { ...host, status: { ...status, state: "converged", leaseAlive: true } };
  const defects = policy.rules.flatMap((rule): [string, Message][] => {
    const { health, detail } = judgeHost(rule, started);
    const { id } = ruleIdentity(policy, rule);
    if (health === "works" || health === "off") return [];
    return [[id, defect("rule-fails", host.node, id, detail)]];
  });
  for (const worker of policy.workers ?? []) {
    const view = workerViewOf(worker, host);
    const { health, detail } = renderNode(workerHostVerdict(worker, started));
    const id = serviceId(policy.cluster, worker.name);
    if (view && isUnfit(view) && health === "fails")
      defects.push([id, defect("rule-fails", host.node, id, detail)]);
  }
  const probed = policy.rules
    .filter(({ name }) => status.rules.some((view) => view.name === name && view.health === "failing"))
    .map((rule) => ruleIdentity(policy, rule).id);
  const { workers = [] } = status;
  const stoppingWorkers = workers.flatMap(({ name, phase }) => (phase === "stopping" ? name : []));
  const cutOffs = workers.flatMap(({ name, cutOff }) =>
    cutOff ? { key: `${name} ${cutOff.at}`, text: cutOff.text } : [],
  );
  // A host can stop before its workers have exited.
  const isStopping = status.state === "stopped" && stoppingWorkers.length > 0;
  return {
    standing: isStopping ? "draining" : hostStandings[status.state],
    openConnections: status.drain?.openConnections ?? 0,
    ...(status.behindHosts?.includes(status.hostId) && { isBehind: true }),
    ...(stoppingWorkers.length > 0 && { stoppingWorkers }),
    ...(cutOffs.length > 0 && { cutOffs }),
    defects: Object.fromEntries(defects),
    ...(probed.length > 0 && { probed }),
  };
}

interface PairEvidence {
  view: ClusterView | null;
  /** The readiness of each node that has a current report and quorum. */
  reports: readonly NodeReadiness[];
  /** The operations in the nodes' current reports. */
  operations: readonly Pick<PairOperation, "state" | "order">[];
}

export function pairNodeState(
  policy: MscsPolicy,
  node: string,
  { view, reports, operations }: PairEvidence,
): MachineState {
  const report = reports.find((each) => each.node === node);
  if (!view || !report) return unknownState;
  const faults = setupGaps({ policy, reports }).filter(
    (gap) => gap.node === node && gap.severity === "error" && !gap.awaitsUpgrade,
  );
  // A further missing program has the same key, and counts as a new defect.
  const defects = [...Map.groupBy(faults, ({ key, about = "" }) => `${key} ${about}`)].flatMap(
    ([key, gaps]) => gaps.map((gap, at): [string, Message] => [`${key} ${at}`, defect("setup-gap", gap)]),
  );
  if (report.error !== undefined) defects.push(["readiness", defect("check-failed", node, report.error)]);
  const standing = pairNodeStanding(view, node, operations);
  return { standing, openConnections: 0, defects: Object.fromEntries(defects) };
}

function pairNodeStanding(view: ClusterView, node: string, operations: PairEvidence["operations"]): Standing {
  const member = view.nodes.find(({ name }) => name === node);
  if (!member || member.isShuttingDown) return "unknown";
  if (member.state !== "paused") return member.state === "up" ? "serving" : "unknown";
  // Without a pause, the node is in Pacemaker's own maintenance mode.
  if (member.pause === null) return "holding";
  // The operation also waits for the new primary, and would fail if its node rebooted first.
  const isPausing = operations.some(
    ({ state, order }) => state === "running" && order.verb === "pause" && order.object.name === node,
  );
  if (drainProgress(view, node).state === "done" && !isPausing) return "out";
  return member.pause === "drain" ? "draining" : "holding";
}

export function witnessState(node: string, isRunning: boolean): MachineState {
  const defects = isRunning ? {} : { qnetd: defect("qnetd-stopped", node) };
  return { standing: "serving", openConnections: 0, defects };
}

export function canDrain({ role }: Pick<Machine, "role">): boolean {
  return role === "wlbs" || role === "mscs";
}

export function takesClients({ nodes }: Service, { name }: Machine): boolean {
  return nodes.some(({ node, share }) => node === name && share > 0);
}

export function servicesOf({ services }: PatchFleet, { clusters }: Machine): Service[] {
  return services.filter(({ cluster }) => clusters.includes(cluster));
}

export function pairsOf({ pairs }: PatchFleet, { clusters }: Machine): PairState[] {
  return pairs.filter(({ name }) => clusters.includes(name));
}

/** The groups that run on a node of a pair. */
export function groupsOn(fleet: PatchFleet, machine: Machine): string[] {
  const groups = pairsOf(fleet, machine).flatMap(({ view }) => view?.groups ?? []);
  return groups.filter((group) => servingNodes(group).includes(machine.name)).map(({ name }) => name);
}

/** What these groups of the machine's pair lose when they move, or with `isFailover`, when they fail over. */
export function lossesOf(
  fleet: PatchFleet,
  machine: Machine,
  { groups, isFailover = false }: { groups: readonly string[]; isFailover?: boolean },
): Message[] {
  return pairsOf(fleet, machine)
    .flatMap(({ losses = [] }) => losses)
    .filter(({ group, lostIn }) => groups.includes(group) && (isFailover || lostIn === "move"))
    .map(({ message }) => verbatim(message));
}

/** The command with which an admin returns a drained machine to service. */
export function returnCommand({ role, clusters, name }: Pick<Machine, "role" | "clusters" | "name">): string {
  return `bulkhead ${role === "wlbs" ? "wlbs start" : "mscs resume"} ${shellWord(clusters[0] ?? "")}:${shellWord(name)}`;
}
