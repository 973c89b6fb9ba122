/** Builds one WLBS cluster of the snapshot, and its problems, from its policy and its hosts' reports. */
import type {
  ClusterFinding,
  KeepalivedNode,
  KeyRotation,
  WlbsHostSnapshot,
  WlbsSnapshot,
} from "@bulkhead/api";
import { valuesOf } from "@bulkhead/core/fleet";
import type { Problem } from "@bulkhead/core/problems";
import { clusterFields, hostFields, modeRequirements, type WlbsPolicy } from "@bulkhead/core/wlbs";
import { type HostReport, hostReports } from "../../../base/reports/host-reports.ts";
import type { LiveFleet } from "../../../base/reports/live-fleet.ts";
import { maskedPolicy } from "../masked-policy.ts";
import { messageWithAge, summaryOf } from "../summary.ts";
import { clusterFindings } from "./findings.ts";
import { heartbeatCells } from "./heartbeats.ts";
import { mergedHistory } from "./history.ts";
import { withoutPlannedSilence } from "./lone-host.ts";
import { findingProblem, hostProblem, keepalivedProblems, ruleProblems, workerProblems } from "./problems.ts";
import { splitFinding, splitSummary } from "./split.ts";
import { newestTables, ruleViews, tablesOf } from "./tables.ts";

export interface WlbsViewInput {
  /** The policy of any host in the cluster. The cluster-wide parts are the same for all hosts. */
  policy: WlbsPolicy;
  live: LiveFleet;
  keyRotation: KeyRotation | null;
  keepalived?: KeepalivedNode[];
  /** When a node was last connected, according to the database. */
  storedLastSeenAt?(node: string): number | null;
  /** An earlier view of the same policy and the same reports. Only what depends on the time is built again. */
  known?: WlbsView | undefined;
  /** Epoch milliseconds. */
  now: number;
}

export interface WlbsView {
  cluster: WlbsSnapshot;
  problems: Problem[];
}

export function wlbsView(input: WlbsViewInput): WlbsView {
  const { policy, live, storedLastSeenAt, known, now } = input;
  const hosts = hostReports(policy, live, now);
  const split = splitFinding(policy, hosts, now);
  const isKnown = known !== undefined && (known.cluster.state === "split") === (split !== null);
  if (isKnown && known.cluster.why === null) return known;
  const cluster = isKnown ? known.cluster : clusterView(input, hosts, split);
  const sentences = [split && splitSummary(split, now)];
  // Time alone gives no host a problem: one that stops reporting changes `isFresh`.
  const suspects = isKnown ? hostsWithProblems(known) : cluster.hosts;
  const ofHosts = suspects.flatMap((host) => {
    const lastSeenAt = host.online
      ? null
      : (live.get(host.node)?.lastSeenAt ?? storedLastSeenAt?.(host.node) ?? null);
    const problem = hostProblem(cluster, host, { now, lastSeenAt });
    if (!problem)
      return [...ruleProblems(cluster, host, policy.application?.units), ...workerProblems(cluster, host)];
    sentences.push(messageWithAge(problem, now), problem.fix);
    return problem;
  });
  const found = cluster.findings.flatMap((finding) =>
    withoutPlannedSilence(findingProblem(cluster.name, finding), cluster.hosts),
  );
  return {
    cluster: { ...cluster, why: summaryOf(sentences) },
    problems: [...found, ...keepalivedProblems(cluster), ...ofHosts],
  };
}

function hostsWithProblems({ cluster, problems }: WlbsView): WlbsHostSnapshot[] {
  const names = new Set(problems.map(({ subject }) => subject?.name));
  return cluster.hosts.filter(({ node }) => names.has(node));
}

/** Describes one host's problem and its fix; null if it has none. */
export function hostSummary(input: WlbsViewInput, node: string): string | null {
  const problem = wlbsView(input).problems.find(
    ({ subject }) => subject?.kind === "node" && subject.name === node,
  );
  return problem ? summaryOf([messageWithAge(problem, input.now), problem.fix]) : null;
}

function clusterView(
  { policy, keyRotation, keepalived = [] }: WlbsViewInput,
  hosts: readonly HostReport[],
  split: ClusterFinding | null,
): Omit<WlbsSnapshot, "why"> {
  const newest = newestTables(hosts);
  const { cluster: name, vips, clusterMac, hashSeed } = policy;
  const { heartbeat, heartbeatGroup: group, heartbeatPort: port } = policy;
  return {
    ...valuesOf(clusterFields, policy),
    name,
    vips,
    clusterMac,
    hashSeed,
    needs: modeRequirements(policy),
    heartbeat: { ...heartbeat, group, port },
    rules: ruleViews(maskedPolicy(policy), newest),
    ...(policy.workers && { workers: policy.workers }),
    state: split ? "split" : worstState(hosts),
    hosts: hosts.map(hostView),
    epoch: newest?.epoch ?? null,
    tablesKey: tablesOf(newest).key,
    heartbeats: heartbeatCells(policy, hosts),
    findings: clusterFindings(policy, hosts, split),
    history: mergedHistory(hosts),
    keyRotation,
    ...(keepalived.length > 0 && { keepalived }),
  };
}

function hostView({ host, live, last, fresh }: HostReport): WlbsHostSnapshot {
  const { node, hostId, dedicatedIp } = host;
  return {
    ...valuesOf(hostFields, host),
    node,
    hostId,
    dedicatedIp,
    interface: last?.interface ?? host.interface,
    online: live?.online ?? false,
    status: last && withoutShared(last),
    statusAt: last ? (live?.statusAt ?? null) : null,
    isFresh: fresh !== null,
    rates: last ? (live?.rates.rates() ?? null) : null,
  };
}

/** Drops the tables and the history, which the snapshot lists once per cluster. */
function withoutShared(status: NonNullable<HostReport["last"]>): NonNullable<WlbsHostSnapshot["status"]> {
  const { tables: _tables, history: _history, ...own } = status;
  return own;
}

function worstState(hosts: readonly HostReport[]): WlbsSnapshot["state"] {
  const states = hosts.flatMap(({ fresh }) => (fresh ? [fresh.state] : []));
  if (states.length === 0) return "unknown";
  const worst = (["converging", "draining", "converged", "suspended"] as const).find((state) =>
    states.includes(state),
  );
  return worst ?? "stopped";
}
