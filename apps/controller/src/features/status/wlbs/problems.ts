/** The problems of a WLBS cluster. There are none only if every host has a current report, is converged, and serves every port rule. */

import type { ClusterFinding, WlbsHostSnapshot, WlbsSnapshot } from "@bulkhead/api";
import { awaitsSwitch, drainText, type WlbsHostStatus, type WlbsRule } from "@bulkhead/api/conditions";
import { withPeriod } from "@bulkhead/core/fleet";
import {
  createProblem,
  type Fix,
  type FixAction,
  fixTo,
  fixWith,
  type HostCode,
  isFindingCode,
  isHostFailure,
  type Problem,
  type ProblemDetails,
} from "@bulkhead/core/problems";
import { findingKey, stopCommandOf, withActions } from "@bulkhead/core/released";
import { linkFix, serviceId, unitFix, unitOf } from "@bulkhead/core/services";
import { formatRuleTarget, hasBadLink, isMissedByPeers } from "@bulkhead/core/wlbs";
import { connectionFix } from "../node-problems.ts";

type Cluster = Omit<WlbsSnapshot, "why">;
/** `topic` and the host's name form the key. */
type Create = (code: HostCode, topic: string, details: Omit<ProblemDetails, "key">) => Problem;

function creatorFor({ name }: Cluster, node: string): Create {
  return (code, topic, details) =>
    createProblem(
      code,
      { kind: "wlbs", name },
      { key: `${topic} ${node}`, subject: { kind: "node", name: node }, ...details },
    );
}

export function findingProblem(cluster: string, finding: ClusterFinding): Problem {
  const { kind, text: message, cure, evidence, since, hosts: nodes } = finding;
  const reloads = nodes.map((host): FixAction => ({ kind: "host", verb: "reload", cluster, host }));
  const fix = kind === "hook-failed" ? withActions(cure, reloads) : { fix: cure };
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
  const fix = `Check the agent on ${node}: systemctl status bulkhead-agent.`;
  if (!host.online || (status && !host.isFresh)) {
    const since = (host.online ? host.statusAt : lastSeenAt) ?? Number.POSITIVE_INFINITY;
    const details = { since, fix: host.online ? fix : connectionFix(node) };
    if (isMissedByPeers(cluster.hosts, host.hostId)) {
      const message = `${node} is lost. The other hosts have taken over its clients.`;
      return create("host-lost", "silence", { ...details, message });
    }
    const message = host.online
      ? `${node} is connected but has stopped reporting. Its agent may be hung, or the machine overloaded.`
      : `${node} is not reporting to the controller.`;
    return create("host-not-reporting", "silence", { ...details, message });
  }
  if (!status) {
    const message = `${node} is connected but has not reported on ${cluster.name} yet. It may be waiting for its policy.`;
    return create("host-waiting", "waiting", { message, fix });
  }
  if (status.linkLoss && hasBadLink(status.linkLoss)) {
    const { place, percent } = status.linkLoss;
    return create("link-lossy", "link", {
      message: `The link of ${node} has been losing packets, so it takes only the clients that no other host can.`,
      evidence: [
        place === "own"
          ? `${percent} % of the round trips to other hosts fail`
          : "the last test found no loss",
      ],
      fix: `${linkFix(node)} The host returns automatically.`,
    });
  }
  if (status.lastError) {
    const message = `${node} reports an error: ${withPeriod(status.lastError)}`;
    return create("host-failing", "error", { message, fix });
  }
  if (status.state !== "converged") {
    return create(`host-${status.state}`, "state", {
      ...stateDetails(cluster, { node, status }, now),
      since: status.since,
    });
  }
  if (status.leaseAlive) return null;
  const message = `${node} accepts no new connections, because its kernel lease has expired.`;
  return create("no-lease", "lease", { message, fix });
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
        message: `Connections to ${cluster.name} ${role === "enabled" ? `will fail after ${node} reboots: keepalived starts at boot` : `may fail: keepalived runs on ${node}`} with the same virtual IP.`,
        fix: `If the cluster serves the clients, run systemctl disable --now keepalived on ${node}.`,
      }),
    );
}

interface Host {
  node: string;
  status: WlbsHostStatus;
}

function stateDetails(cluster: Cluster, { node, status }: Host, now: number): Fix & { message: string } {
  const start = { kind: "host", verb: "start", cluster: cluster.name, host: node } as const;
  const cause = status.cause ? ` Cause: ${status.cause}.` : "";
  switch (status.state) {
    case "stopped": {
      if (awaitsSwitch(cluster))
        return {
          message: `${node} is stopped until ${cluster.name} takes over from keepalived.`,
          ...fixTo("take over", { kind: "switch", cluster: cluster.name }),
        };
      const command = stopCommandOf(status);
      const message = `${node} is ${command === "drainstop" ? "drained and " : ""}stopped.${command ? "" : cause}`;
      return { message, ...fixTo("serve clients again", start) };
    }
    case "suspended":
      return {
        message: `${node} is suspended.`,
        ...fixTo("serve clients again", { ...start, verb: "resume" }, start),
      };
    case "draining":
      return {
        message: `${node} is draining. It has ${drainText(status, now)}`,
        ...fixWith`To cancel the drain, ${start}.`,
      };
    default: {
      const fault = status.findings.find(({ kind }) => isHostFailure(kind));
      if (fault) return { message: `${node} is out of the cluster.${cause}`, fix: fault.cure };
      return {
        message: `${node} is converging.${cause}`,
        ...fixWith`If this takes more than a few seconds, ${{ kind: "show", what: "heartbeats", name: cluster.name }}.`,
      };
    }
  }
}

/** The port rules that an otherwise healthy host does not serve normally. */
export function ruleProblems(cluster: Cluster, { node, status }: WlbsHostSnapshot): Problem[] {
  if (!status) return [];
  return cluster.rules.flatMap((rule) =>
    rule.mode === "disabled" ? [] : (ruleProblem(cluster, { node, status }, rule) ?? []),
  );
}

function ruleProblem(cluster: Cluster, { node, status }: Host, rule: WlbsRule): Problem | null {
  const { name, vip, startPort } = rule;
  const id = serviceId(cluster.name, name);
  const create = creatorFor(cluster, node);
  const view = status.rules.find((one) => one.name === name);
  if (!view)
    return create("rule-missing", `rule ${name}`, {
      message: `${id} is not in effect on ${node} yet.`,
      fix: "Wait for the deployment to finish, or apply the fleet file again.",
    });
  const isServing = view.ownedCount > 0;
  const effect = isServing
    ? `${node} still gets clients of ${id}, but`
    : `${node} takes no new clients of ${id}:`;
  if (view.state !== "enabled")
    return create(`rule-${view.state}`, `rule ${name}`, {
      message: `${effect} the rule is ${view.state} there.`,
      ...fixTo("enable it", {
        kind: "rule",
        verb: "enable",
        cluster: cluster.name,
        host: node,
        rule: name,
        target: formatRuleTarget({ vip, port: startPort }),
      }),
    });
  if (view.health === "unknown")
    return create("probe-pending", `rule ${name}`, {
      message: `${effect} its health probe has no result yet.`,
      fix: "Wait for the first result, which takes at most the probe's period plus its timeout.",
    });
  if (view.health !== "failing") return null;
  // A host keeps its clients if the probe fails on every host, which is reported once for the cluster.
  if (isServing && cluster.findings.some(({ kind }) => kind === "probe-fails-everywhere")) return null;
  const unit = unitOf(rule);
  return create("probe-fails", `probe ${name}`, {
    severity: isServing ? "note" : "warn",
    message: `${effect} ${unit ? `${unit} fails its health check` : "its health probe is failing"}.`,
    fix: `Repair the service on ${node}. The host takes clients again as soon as the probe passes.`,
    ...(unit && unitFix(cluster.name, unit, [node])),
    evidence: view.healthText ? [view.healthText] : [],
  });
}
