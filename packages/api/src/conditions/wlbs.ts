/** States of the front tier in words. */

import { duration, plural } from "@bulkhead/core/format";
import { isMissedByPeers } from "@bulkhead/core/wlbs";
import type { FleetSnapshot } from "../snapshot.ts";
import { type Condition, planned } from "./condition.ts";

export type WlbsCluster = FleetSnapshot["wlbs"][number];
export type WlbsRule = WlbsCluster["rules"][number];
export type WlbsHost = WlbsCluster["hosts"][number];
export type WlbsHostStatus = NonNullable<WlbsHost["status"]>;

/** The cluster as a whole, as the controller words it. A grave finding comes before a state that somebody asked for. */
export function wlbsClusterCondition(cluster: WlbsCluster): Condition {
  return planned(cluster.plannedWork, clusterCondition(cluster));
}

function clusterCondition(cluster: WlbsCluster): Condition {
  const { why } = cluster;
  const findings = cluster.findings.filter(({ isPlanned }) => !isPlanned);
  const grave = findings.find(({ severity }) => severity === "error");
  if (grave && cluster.state !== "split") return { role: "bad", word: "Degraded", why: grave.text };
  switch (cluster.state) {
    case "converged":
      return convergedCluster({ ...cluster, findings });
    case "converging":
      return {
        role: "active",
        word: "Converging",
        why: why ?? "The hosts are agreeing on who owns which buckets.",
      };
    case "draining":
      return {
        role: "active",
        word: "Draining",
        why: why ?? "A host takes no new connections. It stops when the open ones have ended.",
      };
    case "stopped":
      return { role: "off", word: "Stopped", why: why ?? "No host of this cluster is started." };
    case "suspended":
      return {
        role: "off",
        word: "Suspended",
        why: why ?? "The hosts are suspended. Resume them before you start them.",
      };
    case "split":
      return { role: "bad", word: "Split", why: why ?? "Two coordinators claim this cluster." };
    case "unknown":
      return { role: "unknown", word: "Not reporting", why: why ?? "No host of this cluster reports." };
  }
}

/** Converged without one of its hosts, or with something odd, is not well. */
function convergedCluster(cluster: WlbsCluster): Condition {
  const odd = cluster.findings[0];
  if (odd) return { role: "warn", word: "Degraded", why: odd.text };
  const hosts = cluster.hosts.map((host) => wlbsHostCondition(cluster, host, 0));
  // The peers know sooner than the controller that a host is lost.
  const lost = hosts.find(({ role }) => role === "bad");
  const hurt = hosts.find(({ role }) => role === "warn");
  const [unserved] = unservedRules(cluster);
  const why = lost?.why ?? cluster.why ?? hurt?.why ?? (unserved ? unservedText(unserved) : null);
  return why ? { role: "warn", word: "Degraded", why } : { role: "ok", word: "Converged", why: null };
}

/** Rules whose new clients no host takes. Empty while hosts converge, or while one that may still serve does not report. */
export function unservedRules({ rules, hosts }: WlbsCluster): WlbsRule[] {
  const isUnclear = ({ isFresh, status, hostId }: WlbsHost): boolean =>
    isFresh ? status?.state === "converging" : !isMissedByPeers(hosts, hostId);
  if (hosts.some(isUnclear)) return [];
  const views = hosts.flatMap(({ isFresh, status }) => (isFresh && status ? status.rules : []));
  return rules.filter(({ name, mode }) => {
    const own = views.filter((view) => view.name === name);
    return mode !== "disabled" && own.length > 0 && own.every(({ ownedCount }) => ownedCount === 0);
  });
}

export function unservedText({ name }: WlbsRule): string {
  return `No host takes new clients of ${name}.`;
}

/** One host. `now` is the controller's clock (`snapshot.at`), because `since` is. */
export function wlbsHostCondition(cluster: WlbsCluster, host: WlbsHost, now: number): Condition {
  return planned(host.plannedWork, hostCondition(cluster, host, now));
}

function hostCondition(cluster: WlbsCluster, host: WlbsHost, now: number): Condition {
  const { status } = host;
  if (!host.online) return silentHost(cluster, host);
  if (!status)
    return {
      role: "unknown",
      word: "Not reporting",
      why: `The agent on ${host.node} is connected but has not reported its state yet.`,
    };
  if (!host.isFresh)
    return {
      role: "unknown",
      word: "Not reporting",
      why: `The agent on ${host.node} is connected but has stopped reporting.`,
    };
  if (status.lastError) return { role: "bad", word: "Failing", why: status.lastError };
  const since = duration(now - status.since);
  switch (status.state) {
    case "stopped":
      return {
        role: "off",
        word: "Stopped",
        why: `Stopped ${since} ago. Start it when maintenance is done.`,
      };
    case "suspended":
      return {
        role: "off",
        word: "Suspended",
        why: `Suspended ${since} ago. When maintenance is done, resume it and then start it.`,
      };
    case "draining":
      return { role: "active", word: "Draining", why: `Draining for ${since}: ${drainText(status, now)}` };
    case "converging":
      return {
        role: "active",
        word: "Converging",
        why: `Converging for ${since}: ${status.cause ?? "agreeing with the other hosts"}.`,
      };
    case "converged":
      return convergedHost(host, status);
  }
}

/** What a drain still waits for. */
export function leftText({ drain, openConnections, rules, isCountUnknown }: WlbsHostStatus): string {
  if (isCountUnknown) return "an unknown number of connections left";
  const open = drain?.openConnections ?? openConnections;
  const clients = rules.reduce((sum, { keptClients = 0 }) => sum + keptClients, 0);
  const idle = clients === 0 ? "" : ` and ${plural(clients, "UDP client")} not idle yet`;
  return `${plural(open, "connection")} left${idle}`;
}

/** What a drain waits for, how long that may take, and when the rest is cut. */
function drainText(status: WlbsHostStatus, now: number): string {
  const { drain } = status;
  const left = leftText(status);
  const guess =
    drain?.estimateS === null || drain?.estimateS === undefined
      ? ""
      : `, about ${duration(drain.estimateS * 1000)} at the current rate`;
  const cut =
    drain?.deadline === null || drain?.deadline === undefined
      ? "There is no deadline."
      : `Remaining connections are closed in ${duration(drain.deadline - now)}.`;
  return `${left}${guess}. ${cut}`;
}

function silentHost(cluster: WlbsCluster, host: WlbsHost): Condition {
  if (isMissedByPeers(cluster.hosts, host.hostId)) {
    return {
      role: "bad",
      word: "Lost",
      why: `The other hosts no longer hear ${host.node} and have taken over its clients. Check its power, network and agent.`,
    };
  }
  const heard = cluster.hosts.some(
    (peer) => peer.online && peer.status?.members.some((member) => member.hostId === host.hostId),
  );
  const peers = heard ? " The other hosts still hear it, so it is still serving." : "";
  return {
    role: "unknown",
    word: "Not reporting",
    why: `${host.node} does not report to the controller.${peers}`,
  };
}

function drainingText(status: WlbsHostStatus): string {
  const buckets = plural(status.drainingCount, "bucket");
  return status.openConnections > 0
    ? `Keeps its open connections in ${buckets} that now belong to other hosts.`
    : `Releases ${buckets} that now belong to other hosts.`;
}

/** A host keeps a rule whose probe fails everywhere (`whenAllFail: serve`). */
function failingText(node: string, failing: WlbsHostStatus["rules"]): string {
  const names = failing.map(({ name }) => name).join(", ");
  return failing.every(({ ownedCount }) => ownedCount > 0)
    ? `${node} keeps serving ${names}, because the probe fails on every host`
    : `${node} takes no new clients of ${names}`;
}

function convergedHost(host: WlbsHost, status: WlbsHostStatus): Condition {
  if (!status.leaseAlive) {
    return {
      role: "bad",
      word: "No lease",
      why: `The kernel lease of ${host.node} has run out, so it accepts no new connections. Check its agent.`,
    };
  }
  const failing = status.rules.filter(({ health, state }) => health === "failing" && state === "enabled");
  if (failing.length > 0) {
    return {
      role: "warn",
      word: "Probe fails",
      why: `${failingText(host.node, failing)}: ${failing[0]?.healthText ?? "the probe gives no reason"}.`,
    };
  }
  const pending = status.rules.filter(({ health, state }) => health === "unknown" && state === "enabled");
  if (pending.length > 0) {
    const names = pending.map(({ name }) => name).join(", ");
    const why = pending.some(({ ownedCount }) => ownedCount > 0)
      ? `${host.node} serves ${names}, but its probe has no result yet.`
      : `${host.node} takes no clients of ${names} until its first probe has passed.`;
    return { role: "active", word: "Probe pending", why };
  }
  if (status.drainingCount > 0) {
    return {
      role: "ok",
      word: "Converged",
      why: drainingText(status),
    };
  }
  return { role: "ok", word: "Converged", why: null };
}
