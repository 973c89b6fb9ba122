/** Status labels for WLBS hosts. */

import { getOwn } from "@bulkhead/core/fleet";
import { duration, isKnownTime, plural } from "@bulkhead/core/format";
import { probeResult } from "@bulkhead/core/probes";
import { isHostFailure } from "@bulkhead/core/problems";
import { serviceId } from "@bulkhead/core/services";
import { isMissedByPeers } from "@bulkhead/core/wlbs";
import type { FleetSnapshot } from "../snapshot.ts";
import { type Condition, duringMaintenance } from "./condition.ts";

export type WlbsCluster = FleetSnapshot["wlbs"][number];
export type WlbsRule = WlbsCluster["rules"][number];
export type WlbsHost = WlbsCluster["hosts"][number];
export type WlbsHostStatus = NonNullable<WlbsHost["status"]>;

/** Whether all hosts are stopped because keepalived has the virtual IPs. */
export function awaitsSwitch({
  replaces,
  keepalived = [],
  hosts,
}: Pick<WlbsCluster, "replaces" | "keepalived" | "hosts">): boolean {
  const isTheirs =
    keepalived.length > 0 ? keepalived.some(({ role }) => role !== "replaced") : replaces !== undefined;
  return isTheirs && hosts.every(({ status }) => status === null || status.state === "stopped");
}

/** `now` must be the controller's time (`snapshot.at`), not the browser's. */
export function wlbsHostCondition(cluster: WlbsCluster, host: WlbsHost, now: number): Condition {
  return duringMaintenance(host.plannedWork, hostCondition(cluster, host, now));
}

function hostCondition(cluster: WlbsCluster, host: WlbsHost, now: number): Condition {
  const { status } = host;
  // A host that has lost power looks connected until its link times out.
  if (!host.online || (status && !host.isFresh)) return silentHost(cluster, host);
  if (!status)
    return {
      role: "unknown",
      word: "Not reporting",
      why: `The agent on ${host.node} is connected but has not reported its state yet.`,
    };
  if (status.lastError) return { role: "bad", word: "Failing", why: status.lastError };
  const fault = status.state === "stopped" || status.state === "suspended" ? null : hostFault(status);
  if (fault) return fault;
  const age = isKnownTime(status.since, now) ? duration(now - status.since) : null;
  const [ago, lasting] = age === null ? ["", ""] : [` ${age} ago`, ` for ${age}`];
  switch (status.state) {
    case "stopped":
      return {
        role: "off",
        word: "Stopped",
        why: awaitsSwitch(cluster) ? "Waiting for the switch from keepalived." : `Stopped${ago}.`,
      };
    case "suspended":
      return {
        role: "off",
        word: "Suspended",
        why: `Suspended${ago}. When maintenance is done, resume it and then start it.`,
      };
    case "draining":
      return { role: "active", word: "Draining", why: `Draining${lasting}: ${drainText(status, now)}` };
    case "converging":
      return {
        role: "active",
        word: "Converging",
        why: `Converging${lasting}: ${status.cause ?? "agreeing with the other hosts"}.`,
      };
    case "converged":
      return convergedHost(cluster, { ...host, status }, now);
  }
}

const faultWords: Readonly<Record<string, string>> = {
  "media-disconnected": "No link",
  "no-interface": "No interface",
  "no-dedicated-ip": "No address",
};

/** A fault that keeps the host out of its cluster until an admin repairs it. The host itself reports that it is converging. */
export function hostFault({ findings }: WlbsHostStatus): Condition | null {
  const found = findings.find(({ kind }) => isHostFailure(kind));
  return found
    ? { role: "bad", word: getOwn(faultWords, found.kind) ?? "Failing", why: `${found.text} ${found.cure}` }
    : null;
}

/** Describes the connections and UDP clients that a drain is waiting for. */
export function drainRemainingText({
  drain,
  openConnections,
  rules,
  isCountUnknown,
}: WlbsHostStatus): string {
  if (isCountUnknown) return "an unknown number of connections left";
  const open = drain?.openConnections ?? openConnections;
  const clients = rules.reduce((sum, { keptClients = 0 }) => sum + keptClients, 0);
  const idle = clients === 0 ? "" : ` and ${plural(clients, "UDP client")} still active`;
  return `${plural(open, "connection")} left${idle}`;
}

/** Describes a drain's remaining connections, estimated duration and deadline. */
export function drainText(status: WlbsHostStatus, now: number): string {
  const { drain } = status;
  const left = drainRemainingText(status);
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
      why: `The other hosts receive no heartbeats from ${host.node} and have taken over its clients. Check its power, network and agent.`,
    };
  }
  const heard = cluster.hosts.some(
    (peer) => peer.isFresh && peer.status?.members.some((member) => member.hostId === host.hostId),
  );
  const peers = heard ? " The other hosts still receive its heartbeats, so it keeps its clients." : "";
  const why = host.online
    ? `The agent on ${host.node} is connected but has stopped reporting.`
    : `${host.node} is not reporting to the controller.${peers}`;
  return { role: "unknown", word: "Not reporting", why };
}

function drainingText(status: WlbsHostStatus): string {
  const buckets = plural(status.drainingCount, "bucket");
  return status.openConnections > 0
    ? `Still serving open connections in ${buckets} that moved to other hosts.`
    : `Releasing ${buckets} that moved to other hosts.`;
}

/** With `whenAllFail: serve`, a host keeps the clients of a rule whose probe fails on every host. */
function failingText(cluster: string, node: string, failing: WlbsHostStatus["rules"]): string {
  const names = failing.map(({ name }) => serviceId(cluster, name)).join(", ");
  return failing.every(({ ownedCount }) => ownedCount > 0)
    ? `The health check of ${names} fails on every host`
    : `${node} takes no new clients of ${names}`;
}

function convergedHost(
  { name: cluster, rules }: WlbsCluster,
  host: WlbsHost & { status: WlbsHostStatus },
  now: number,
): Condition {
  const { status } = host;
  if (!status.leaseAlive) {
    return {
      role: "bad",
      word: "No lease",
      why: `${host.node} accepts no new connections, because its kernel lease has expired. Check its agent.`,
    };
  }
  const failing = status.rules.filter(({ health, state }) => health === "failing" && state === "enabled");
  const [first] = failing;
  if (first) {
    const rule = rules.find(({ name }) => name === first.name);
    const why = first.healthText ? probeResult(first.healthText, rule) : "the probe failed";
    return { role: "warn", word: "Probe fails", why: `${failingText(cluster, host.node, failing)}: ${why}.` };
  }
  const pending = status.rules.filter(({ health, state }) => health === "unknown" && state === "enabled");
  if (pending.length > 0) {
    const names = pending.map(({ name }) => serviceId(cluster, name)).join(", ");
    const why = pending.some(({ ownedCount }) => ownedCount > 0)
      ? `${host.node} is serving ${names}, but its probe has no result yet.`
      : `${host.node} takes no clients of ${names} until its first probe has passed.`;
    return { role: "active", word: "Probe pending", why };
  }
  if (status.behindHosts?.includes(status.hostId)) {
    const why = `${host.node} has missed a release. Until it has caught up, it takes only clients that no other host can.`;
    return { role: "warn", word: "Missed a release", why };
  }
  if (status.failbackAt !== undefined) {
    const why = `${host.node} is back, and takes only clients that no other host can for another ${duration(Math.max(1_000, status.failbackAt - now))}. Start it to end the wait.`;
    return { role: "active", word: "Failback delay", why };
  }
  return { role: "ok", word: "Converged", why: status.drainingCount > 0 ? drainingText(status) : null };
}
