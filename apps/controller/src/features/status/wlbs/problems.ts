/** The problems of a WLBS cluster. There are none only if every host has a current report, is converged, and serves every port rule. */

import type { ClusterFinding, WlbsHostSnapshot, WlbsSnapshot } from "@bulkhead/api";
import { awaitsSwitch, drainText, type WlbsHostStatus, type WlbsRule } from "@bulkhead/api/conditions";
import { probeResult } from "@bulkhead/core/probes";
import {
  createProblem,
  type FixAction,
  type HostCode,
  isFindingCode,
  isHostFailure,
  type Problem,
  type ProblemFacts,
  type Wording,
  withActions,
} from "@bulkhead/core/problems";
import { suspectOf, unitOf } from "@bulkhead/core/services";
import { findingKey } from "@bulkhead/core/stored";
import { formatRuleTarget, hasBadLink, isMissedByPeers, stopCommandOf } from "@bulkhead/core/wlbs";

type Cluster = Omit<WlbsSnapshot, "why">;
/** `topic` and the host's name form the key. */
type Create = <Code extends HostCode>(
  code: Code,
  topic: string,
  details: ProblemFacts & Wording<Code>,
) => Problem;

function creatorFor({ name }: Cluster, node: string): Create {
  return (code: HostCode, topic: string, details: ProblemFacts & Wording<HostCode>) =>
    createProblem(
      code,
      { kind: "wlbs", name },
      { ...details, key: `${topic} ${node}`, subject: { kind: "node", name: node } },
    );
}

export function findingProblem(cluster: string, finding: ClusterFinding): Problem {
  const { kind, text: message, cure, evidence, since, hosts: nodes } = finding;
  const reloads = nodes.map((host): FixAction => ({ kind: "host", verb: "reload", cluster, host }));
  const fix = kind === "hook-failed" || kind === "reload-failed" ? withActions(cure, reloads) : { fix: cure };
  const severity = isHostFailure(kind) ? "warn" : finding.severity;
  const details = { key: findingKey(finding), severity, message, ...fix, evidence, since, nodes };
  return createProblem(
    isFindingCode(kind) ? kind : "other-finding",
    { kind: "wlbs", name: cluster },
    details,
  );
}

/** Why the host as a whole is not serving; null if it is. `lastSeenAt` is when the controller last had contact with it. */
export function hostProblem(
  cluster: Cluster,
  host: WlbsHostSnapshot,
  { now, lastSeenAt }: { now: number; lastSeenAt: number | null },
): Problem | null {
  const { node, status } = host;
  const create = creatorFor(cluster, node);
  const args = { cluster: cluster.name, node };
  if (!host.online || (status && !host.isFresh)) {
    const since = (host.online ? host.statusAt : lastSeenAt) ?? Number.POSITIVE_INFINITY;
    const code = isMissedByPeers(cluster.hosts, host.hostId) ? "host-lost" : "host-not-reporting";
    return create(code, "silence", { since, args: { node, isOnline: host.online } });
  }
  if (!status) return create("host-waiting", "waiting", { args });
  if (status.linkLoss && hasBadLink(status.linkLoss)) {
    const { place, percent } = status.linkLoss;
    return create("link-lossy", "link", { args: { node, percent: place === "own" ? percent : null } });
  }
  if (status.lastError) return create("host-failing", "error", { args: { node, error: status.lastError } });
  const { since, cause } = status;
  switch (status.state) {
    case "converged":
      return status.leaseAlive ? null : create("no-lease", "lease", { args });
    case "stopped": {
      const by = awaitsSwitch(cluster) ? "switch" : stopCommandOf(status.cause);
      return create("host-stopped", "state", { since, args: { ...args, cause, by } });
    }
    case "suspended":
      return create("host-suspended", "state", { since, args });
    case "draining":
      return create("host-draining", "state", { since, args: { ...args, progress: drainText(status, now) } });
    case "converging": {
      const fault = status.findings.find(({ kind }) => isHostFailure(kind));
      return create("host-converging", "state", { since, args: { ...args, cause, fault } });
    }
  }
}

/** A keepalived that could take a virtual IP from a started cluster. */
export function keepalivedProblems(cluster: Cluster): Problem[] {
  const { keepalived = [], hosts } = cluster;
  const isStarted = hosts.some(({ isFresh, status }) => isFresh && status?.state === "converged");
  if (!isStarted || keepalived.some(({ isSwitching }) => isSwitching)) return [];
  return keepalived
    .filter(({ role }) => role !== "replaced")
    .map(({ node, role }) =>
      creatorFor(cluster, node)("keepalived-active", "keepalived", {
        args: { cluster: cluster.name, node, isRunning: role !== "enabled" },
      }),
    );
}

interface Host {
  node: string;
  status: WlbsHostStatus;
}

/** The port rules that an otherwise healthy host does not serve normally. */
export function ruleProblems(
  cluster: Cluster,
  { node, status }: WlbsHostSnapshot,
  application: readonly string[] = [],
): Problem[] {
  if (!status) return [];
  return cluster.rules.flatMap((rule) =>
    rule.mode === "disabled" ? [] : (ruleProblem(cluster, { node, status, application }, rule) ?? []),
  );
}

function ruleProblem(
  cluster: Cluster,
  { node, status, application }: Host & { application: readonly string[] },
  rule: WlbsRule,
): Problem | null {
  const { name, vip, startPort } = rule;
  const create = creatorFor(cluster, node);
  const view = status.rules.find((one) => one.name === name);
  const isServing = view !== undefined && view.ownedCount > 0;
  const args = { cluster: cluster.name, node, rule: name, isServing };
  if (!view) return create("rule-missing", `rule ${name}`, { args });
  if (view.state !== "enabled") {
    const target = formatRuleTarget({ vip, port: startPort });
    return create(`rule-${view.state}`, `rule ${name}`, { args: { ...args, state: view.state, target } });
  }
  if (view.health === "unknown") return create("probe-pending", `rule ${name}`, { args });
  if (view.health !== "failing") return null;
  // A host keeps its clients if the probe fails on every host, which is reported once for the cluster.
  if (isServing && cluster.findings.some(({ kind }) => kind === "probe-fails-everywhere")) return null;
  return create("probe-fails", `probe ${name}`, {
    severity: isServing ? "note" : "warn",
    args: {
      ...args,
      unit: unitOf(rule),
      application,
      suspect: suspectOf(rule, view),
      holdMs: view.holdMs ?? 0,
    },
    evidence: view.healthText ? [probeResult(view.healthText, rule)] : [],
  });
}

/** The workers that an admin has drained or disabled on a host. */
export function workerProblems(cluster: Cluster, { node, status }: WlbsHostSnapshot): Problem[] {
  return (status?.workers ?? [])
    .filter(({ state }) => state !== "enabled")
    .map(({ name }) => {
      const target = formatRuleTarget({ vip: null, port: null, worker: name });
      const args = { cluster: cluster.name, node, rule: name, target };
      return creatorFor(cluster, node)("worker-disabled", `worker ${name}`, { args });
    });
}
