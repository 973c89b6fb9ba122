/** Everything that keeps a front cluster from being healthy, in one list. Empty only on fresh reports of all hosts. */
import { formatRuleTarget } from "@bulkhead/core/wlbs";
import type { ClusterFinding } from "../snapshot.ts";
import {
  unservedRules,
  unservedText,
  type WlbsCluster,
  type WlbsHost,
  type WlbsHostStatus,
  wlbsHostCondition,
} from "./wlbs.ts";

type Problem = Pick<ClusterFinding, "kind" | "text" | "cure"> & Partial<ClusterFinding>;

/** The findings of the hosts, and the states of hosts and rules. Errors come first. `since` is `now` where the start is not known. */
export function wlbsProblems(cluster: WlbsCluster, now: number): ClusterFinding[] {
  const unserved = unservedRules(cluster).map(
    (rule): Problem => ({
      kind: "rule-not-served",
      severity: "error",
      text: unservedText(rule),
      cure: "Start a host, enable the rule on one, or repair the service that its probe checks.",
      hosts: cluster.hosts.map(({ node }) => node),
    }),
  );
  const ofHosts = cluster.hosts.flatMap((host) =>
    hostProblems(cluster, host, now).map((problem) => ({ hosts: [host.node], ...problem })),
  );
  const states = [...unserved, ...ofHosts].map(
    (problem): ClusterFinding => ({ severity: "warn", evidence: [], since: now, hosts: [], ...problem }),
  );
  const all = [...cluster.findings, ...states];
  return [
    ...all.filter(({ severity }) => severity === "error"),
    ...all.filter(({ severity }) => severity !== "error"),
  ];
}

function hostProblems(cluster: WlbsCluster, host: WlbsHost, now: number): Problem[] {
  const { node, status } = host;
  const { role, why } = wlbsHostCondition(cluster, host, now);
  const severity = role === "bad" ? "error" : "warn";
  const cure = `Check the agent on ${node}: systemctl status bulkhead-agent.`;
  if (!host.online || !host.isFresh || !status)
    return [{ kind: "host-not-reporting", severity, text: why ?? "", cure, since: host.statusAt ?? now }];
  if (status.lastError)
    return [{ kind: "host-failing", severity, text: `${node} reports: ${status.lastError}`, cure }];
  if (status.state !== "converged") {
    const place = `${cluster.name}:${node}`;
    const cures = {
      stopped: `bulkhead wlbs start ${place}`,
      suspended: `bulkhead wlbs resume ${place}, then bulkhead wlbs start ${place}`,
      draining: `Wait for the drain to end, or cancel it: bulkhead wlbs start ${place}`,
      converging: `If it takes more than a few seconds, check the heartbeats: bulkhead wlbs heartbeats ${cluster.name}`,
    };
    return [
      {
        kind: `host-${status.state}`,
        text: `${node}: ${why}`,
        cure: cures[status.state],
        since: status.since,
      },
    ];
  }
  if (!status.leaseAlive) return [{ kind: "no-lease", severity, text: why ?? "", cure }];
  return cluster.rules.flatMap((rule) =>
    rule.mode === "disabled" ? [] : ruleProblems(cluster, { node, status }, rule),
  );
}

function ruleProblems(
  cluster: WlbsCluster,
  { node, status }: { node: string; status: WlbsHostStatus },
  { name, vip, startPort }: WlbsCluster["rules"][number],
): Problem[] {
  const view = status.rules.find((rule) => rule.name === name);
  if (!view) {
    const cure = "Wait for the deployment to finish, or apply the fleet file again.";
    return [{ kind: "rule-missing", text: `Rule ${name} is not in effect on ${node} yet.`, cure }];
  }
  const effect =
    view.ownedCount > 0 ? `${node} keeps serving ${name}` : `${node} takes no new clients of ${name}`;
  if (view.state !== "enabled") {
    const cure = `bulkhead wlbs enable ${cluster.name}:${node} ${formatRuleTarget({ vip, port: startPort })}`;
    return [{ kind: `rule-${view.state}`, text: `${effect}: the rule is ${view.state} there.`, cure }];
  }
  if (view.health === "unknown") {
    const cure = "Wait for the first result, which takes at most the probe's period and timeout.";
    return [{ kind: "probe-pending", text: `${effect}: its probe has no result yet.`, cure }];
  }
  // A host that serves in spite of its probe is covered by the finding for the whole cluster.
  const isCovered =
    view.ownedCount > 0 && cluster.findings.some(({ kind }) => kind === "probe-fails-everywhere");
  if (view.health !== "failing" || isCovered) return [];
  return [
    {
      kind: "probe-fails",
      text: `${effect}: its probe fails.`,
      cure: `Repair the service on ${node}. The host takes clients again when the probe passes.`,
      evidence: view.healthText === null ? [] : [view.healthText],
    },
  ];
}
