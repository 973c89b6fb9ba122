/**
 * The output of `wlbs params` and `wlbs display`: the active parameters, in fleet file terms. Scripts depend on its layout.
 */

import { type Field, inSentence, policyFields, properties, summarizeFields } from "../../fleet/index.ts";
import { probesOf } from "../../probes/index.ts";
import { probeText } from "../../probes/text.ts";
import { clusterFields, hasUnicastHeartbeats, hostFields } from "../fields.ts";
import { hookText } from "../hook-fields.ts";
import { ruleFields } from "../rule-fields.ts";
import { portText } from "../rule-ports.ts";
import type { PortRule, WlbsPolicy, WlbsStatus } from "../types.ts";
import { renderQuery } from "./text.ts";

function rows(pairs: readonly (readonly [string, string])[]): string[] {
  const width = Math.max(...pairs.map(([name]) => name.length));
  return pairs.map(([name, value]) => `  ${name.padEnd(width)}  ${value}`);
}

/** This host's priority or weight in the rule. Omitted if all hosts have the same weight. */
function shareText(rule: PortRule, hostId: number): string[] {
  const own = <Row extends { hostId: number }>(rows: readonly Row[]) =>
    rows.find((row) => row.hostId === hostId);
  if (rule.mode === "single")
    return [`handling priority ${own(rule.priorities)?.priority ?? "unknown"} here`];
  const isEqual = rule.weights.every(({ weight }) => weight === rule.weights[0]?.weight);
  if (rule.mode === "disabled" || isEqual) return [];
  return [`load weight ${own(rule.weights)?.weight ?? "unknown"} here`];
}

function ruleLines(policy: WlbsPolicy, hostId: number): string[] {
  if (policy.rules.length === 0) return ["  no port rule: the default host takes everything"];
  return policy.rules.flatMap((rule) => {
    const place = `${rule.vip ?? "all virtual IPs"}, port ${portText(rule)}`;
    const parts = [
      place,
      summarizeFields(policyFields(ruleFields, "vip", "ports", "probe", "hooks"), rule),
      ...shareText(rule, hostId),
    ];
    return [
      `  ${rule.name}: ${parts.join(", ")}`,
      ...probesOf(rule).map((probe) => `    probe: ${probeText(probe)}`),
      ...(rule.hooks ?? []).map((hook) => `    hook: ${hookText(hook)}`),
    ];
  });
}

function fieldRows(fields: readonly Field[], values: object): [string, string][] {
  return properties(fields, values).map(({ term, text }) => [inSentence(term), text]);
}

/** Renders the parameters of the active policy for the host with this ID. */
export function renderParams(policy: WlbsPolicy, hostId: number): string {
  const me = policy.hosts.find((host) => host.hostId === hostId);
  const { periodMs, tolerance } = policy.heartbeat;
  const cluster = rows([
    ["cluster", policy.cluster],
    ["virtual IPs", policy.vips.map((vip) => `${vip.address}/${vip.prefixLength}`).join(", ")],
    ["cluster MAC", policy.clusterMac ?? "none (direct)"],
    [
      "heartbeat",
      `every ${periodMs} ms, lost after ${tolerance} (${periodMs * tolerance} ms), to ${hasUnicastHeartbeats(policy) ? "each host, port " : `${policy.heartbeatGroup}:`}${policy.heartbeatPort}`,
    ],
    ...fieldRows(policyFields(clusterFields, "heartbeat"), policy),
  ]);
  const host = rows([
    ["host ID (priority)", String(hostId)],
    ["dedicated IP", me ? `${me.dedicatedIp}/${me.prefixLength} on ${me.interface}` : "unknown"],
    ...(me ? fieldRows(hostFields, me) : []),
  ]);
  const hosts = policy.hosts.map((h) => `  ${String(h.hostId).padStart(2)}  ${h.node}  ${h.dedicatedIp}`);
  return [
    "Cluster parameters",
    ...cluster,
    "Host parameters",
    ...host,
    "Port rules",
    ...ruleLines(policy, hostId),
    "Hosts",
    ...hosts,
  ].join("\n");
}

/** Formats epoch milliseconds as `2026-11-22 23:40:05.123Z`. UTC keeps the output of different hosts comparable. */
function timeText(ms: number): string {
  return new Date(ms).toISOString().replace("T", " ");
}

function historyLines({ history }: WlbsStatus): string[] {
  if (history.length === 0) return ["  none yet"];
  return history.map(({ epoch, startedAt, endedAt, text }) => {
    const took = endedAt === null ? "not ended" : `${endedAt - startedAt} ms`;
    return `  ${timeText(startedAt)}  epoch ${epoch}  ${took}  ${text}`;
  });
}

/** Renders the parameters, recent convergences, problems, and the output of `query`. */
export function renderDisplay(policy: WlbsPolicy, status: WlbsStatus): string {
  const findings = status.findings.flatMap(({ severity, text, cure }) => [
    `  ${severity}: ${text}`,
    `    ${cure}`,
  ]);
  return [
    renderParams(policy, status.hostId),
    "Convergence history (UTC)",
    ...historyLines(status),
    ...(findings.length === 0 ? [] : ["Findings", ...findings]),
    "State",
    ...renderQuery(status)
      .split("\n")
      .map((line) => `  ${line}`),
  ].join("\n");
}
