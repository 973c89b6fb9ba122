/** Formats WLBS clusters for the terminal. All times come from the snapshot, never from the clock. */

import type { FleetSnapshot, HeartbeatCell, WlbsHostSnapshot, WlbsSnapshot } from "@bulkhead/api";
import { hostFault, machineState, servicesIn, wlbsHostCondition } from "@bulkhead/api/conditions";
import { portText } from "@bulkhead/core/fields";
import { outputText } from "@bulkhead/core/fleet";
import { isAlert, isStateOf, problemsOf, worstFirst } from "@bulkhead/core/problems";
import { serviceId } from "@bulkhead/core/services";
import { placeLines } from "../../causes-text.ts";
import { ago, machineWord, type ServicesAt, stateLines, table } from "../../output.ts";
import { isTerminal } from "../../terminal.ts";
import { versionLines } from "./versions.ts";

export function queryText(cluster: WlbsSnapshot, fleet: FleetSnapshot): string {
  return isTerminal() ? terminalText(cluster, fleet) : pipedText(cluster, fleet);
}

function pipedText(cluster: WlbsSnapshot, fleet: ServicesAt & Pick<FleetSnapshot, "problems">): string {
  const { services, at } = fleet;
  const { name, state, vips, mode, hosts, rules, epoch } = cluster;
  const addresses = vips.map(({ address }) => address).join(", ");
  const rows = hosts.map((host) => hostRow(cluster, host, at));
  const [worst] = servicesIn(services, name);
  // The state already describes the worst service.
  const others = problemsOf(fleet.problems, "wlbs", name).filter(
    (problem) => isAlert(problem) && !(worst && isStateOf(problem, worst)),
  );
  const errors = worstFirst(others).map(({ severity, message }) => `${severity}: ${message}`);
  return [
    `${name}: ${state}, ${mode}, virtual IP ${addresses}, epoch ${epoch ?? "none"}`,
    ...stateLines(name, fleet),
    ...errors,
    table(["id", "host", "state", "", "buckets", "connections", "packets/s", ""], rows),
    ...rules.map((rule) => `rule ${rule.name}: ${ruleText(cluster, rule)}`),
    ...versionLines(cluster),
  ].join("\n");
}

function terminalText(cluster: WlbsSnapshot, fleet: FleetSnapshot): string {
  const { name, vips, mode, hosts, rules, state, epoch } = cluster;
  const rows = hosts.map((host) => {
    const [id = "", node = "", , role = "", ...rest] = hostRow(cluster, host, fleet.at);
    // The problems above explain the other states.
    const note = machineState(fleet, node).role === "ok" ? rest[3] : "";
    return [id, node, machineWord(fleet, node), ...rest.slice(0, 3), [role, note].filter(Boolean).join("; ")];
  });
  return [
    `${name}: WLBS cluster, virtual IP ${vips.map(({ address }) => address).join(", ")}`,
    ...placeLines(fleet, name),
    "",
    table(["id", "host", "state", "buckets", "connections", "packets/s", ""], rows),
    "",
    ...rules.map((rule) => `${serviceId(name, rule.name)}: ${ruleText(cluster, rule)}`),
    ...versionLines(cluster),
    `diagnostics: ${mode}, ${state}, epoch ${epoch ?? "none"}`,
  ].join("\n");
}

function hostRow(cluster: WlbsSnapshot, host: WlbsHostSnapshot, at: number) {
  const { node, hostId, online, isFresh, status, statusAt, rates } = host;
  const isOld = online && !isFresh && statusAt !== null;
  const fault = status?.state === "converging" ? hostFault(status)?.word.toLowerCase() : undefined;
  const state = online ? (isFresh ? (fault ?? status?.state ?? "unknown") : "unknown") : "unreachable";
  return [
    String(hostId),
    node,
    state,
    isFresh && status?.isDefaultHost ? "default" : "",
    status && isFresh ? String(status.ownedCount) : "-",
    status && isFresh ? String(status.drain?.openConnections ?? status.openConnections) : "-",
    rates === null || !isFresh ? "-" : rates.acceptedPacketsPerS.toFixed(0),
    isOld ? `reported ${ago(statusAt, at)}` : (wlbsHostCondition(cluster, host, at).why ?? ""),
  ];
}

export function ruleText({ hosts }: WlbsSnapshot, rule: WlbsSnapshot["rules"][number]): string {
  const head = `${rule.vip ?? "all"}:${portText(rule)} ${rule.protocol}, ${rule.mode}`;
  const total = rule.distribution.reduce((sum, { buckets }) => sum + buckets, 0);
  const shares = rule.distribution.map(({ hostId, buckets }) => {
    const node = hosts.find((host) => host.hostId === hostId)?.node ?? "nobody";
    return `${node} ${((buckets / total) * 100).toFixed(1)} %`;
  });
  const exceptions = hosts.flatMap(({ node, isFresh, status }) => {
    const view = isFresh ? status?.rules.find(({ name }) => name === rule.name) : undefined;
    if (!view) return [];
    const failing =
      view.health === "failing" && !isTerminal()
        ? [`failing on ${node} (${outputText(view.healthText ?? "no answer")})`]
        : [];
    return [...(view.state === "enabled" ? [] : [`${view.state} on ${node}`]), ...failing];
  });
  return [head, ...shares, ...exceptions].join(", ");
}

export function historyText({ name, hosts, history }: WlbsSnapshot): string {
  if (history.length === 0) return `No host in ${name} has reported a convergence yet.`;
  const nodeOf = (hostId: number) => hosts.find((host) => host.hostId === hostId)?.node ?? `host ${hostId}`;
  const rows = history.map(({ startedAt, endedAt, cause, initiator, epoch, members, text }, index) => [
    new Date(startedAt).toISOString(),
    endedAt === null ? unfinishedText(index) : `${((endedAt - startedAt) / 1000).toFixed(1)} s`,
    cause,
    initiator === 0 ? "-" : nodeOf(initiator),
    epoch,
    members.map(nodeOf).join(" "),
    text,
  ]);
  return table(["started", "duration", "cause", "by", "epoch", "members", ""], rows);
}

/** A convergence without an end time is either still running or was superseded by the next one. */
function unfinishedText(index: number): string {
  return index === 0 ? "ongoing" : "restarted";
}

/** Formats the heartbeat matrix, with receivers as rows and senders as columns. */
export function heartbeatsText({ hosts, heartbeats }: WlbsSnapshot): string {
  const rows = hosts.map((listener) => [
    `${listener.hostId} ${listener.node}`,
    ...hosts.map((speaker) => {
      const cell = heartbeats.find(
        (one) => one.listener === listener.hostId && one.speaker === speaker.hostId,
      );
      return cell ? cellText(cell) : ".";
    }),
  ]);
  const legend =
    "Rows are receivers, columns are senders. Cells show loss and jitter. MAC! = frames sent to the cluster MAC do not arrive; ? = unknown.";
  return [table(["hears", ...hosts.map(({ hostId }) => String(hostId))], rows), legend].join("\n");
}

function cellText({ verdict, lostPercent, jitterMs, probeHeard }: HeartbeatCell): string {
  if (verdict !== "heard") return verdict === "unheard" ? "UNHEARD" : "?";
  const blocked = probeHeard === false ? " MAC!" : "";
  return `${(lostPercent ?? 0).toFixed(0)}% ${(jitterMs ?? 0).toFixed(1)}ms${blocked}`;
}
