/** Formats a port rule's settings. */

import { duration, plural } from "@bulkhead/core/format";
import { type Probe, type ProbeCheck, probesOf, programText } from "@bulkhead/core/probes";
import { formatRuleTarget, type Hook, type PortRule, rulesOf } from "@bulkhead/core/wlbs";
import type { NameOf } from "../cluster-model.ts";

const affinityDescriptions: Record<PortRule["affinity"], string> = {
  none: "each connection is balanced separately",
  single: "a client stays on one host",
  network: "a network (/24, IPv6 /64) stays on one host",
};

/** Describes the affinity, such as "single: a client stays on one host". Only multiple mode has one. */
export function affinityText({ mode, affinity, affinityTimeoutMin }: PortRule): string {
  if (mode !== "multiple") return "–";
  const extended =
    affinityTimeoutMin > 0
      ? `, for ${affinityTimeoutMin} min after its last packet, even when hosts join or leave`
      : "";
  return `${affinity}: ${affinityDescriptions[affinity]}${extended}`;
}

/** For example, "single, extended 20 min". */
export function affinityShort({ mode, affinity, affinityTimeoutMin }: PortRule): string {
  if (mode !== "multiple") return "–";
  return affinityTimeoutMin > 0 ? `${affinity}, extended ${affinityTimeoutMin} min` : affinity;
}

/** Describes how hosts share the rule: "equal load", "web-1 80, others 50" or "web-1, then web-2". */
export function sharingText(rule: PortRule, nameOf: NameOf): string {
  if (rule.mode === "disabled") return "blocked on all hosts";
  if (rule.mode === "single") return prioritiesText(rule, nameOf);
  const weights = rule.weights.map(({ weight }) => weight);
  if (new Set(weights).size <= 1) return "equal load";
  return weightsText(rule, nameOf);
}

function prioritiesText({ priorities, failback }: PortRule, nameOf: NameOf): string {
  return failback === false ? `${orderText(priorities, nameOf)}; no failback` : orderText(priorities, nameOf);
}

function orderText(priorities: PortRule["priorities"], nameOf: NameOf): string {
  const order = priorities.toSorted((a, b) => a.priority - b.priority).map(({ hostId }) => nameOf(hostId));
  return order.length > 4
    ? `${order.slice(0, 3).join(", then ")}, then ${order.length - 3} more`
    : order.join(", then ");
}

/** Hosts with the most common weight are summarized as "others". */
function weightsText({ weights }: PortRule, nameOf: NameOf): string {
  const groups = [...Map.groupBy(weights, ({ weight }) => weight)].sort((a, b) => a[1].length - b[1].length);
  const mostCommon = groups.length > 1 && (groups.at(-1)?.[1].length ?? 0) > 1 ? groups.pop() : undefined;
  const exceptions = groups
    .flatMap(([weight, hosts]) => hosts.map(({ hostId }) => ({ weight, hostId })))
    .sort((a, b) => a.hostId - b.hostId);
  const shown = exceptions.slice(0, 4).map(({ weight, hostId }) => `${nameOf(hostId)} ${weight}`);
  const more = exceptions.length > 4 ? [`${exceptions.length - 4} more differ`] : [];
  return [...shown, ...more, ...(mostCommon ? [`others ${mostCommon[0]}`] : [])].join(", ");
}

export const modeText: Record<PortRule["mode"], string> = {
  multiple: "multiple hosts",
  single: "single host",
  disabled: "disabled",
};

function checkText(check: ProbeCheck): string {
  if (check.kind === "tcp") return `tcp ${check.port}`;
  if (check.kind === "http") return `http ${check.port}${check.path}`;
  if (check.kind === "mount") return `mount ${check.path}`;
  return check.kind === "script" ? programText(check) : `${check.kind} ${check.name}`;
}

/** For example, "http 80/healthz every 1 s". */
export function probeLine({ check, periodMs }: Probe): string {
  return `${checkText(check)} every ${duration(periodMs)}`;
}

export function probeText(rule: PortRule): string {
  const probes = probesOf(rule);
  return (
    (probes.length > 1 ? probes.map(({ check }) => checkText(check)) : probes.map(probeLine)).join(", ") ||
    "none"
  );
}

/** Describes the rise and fall thresholds, and the timeout. */
export function probeDetail({ fall, rise, timeoutMs }: Probe): string {
  return `Unhealthy after ${plural(fall, "consecutive failure")} and healthy again after ${plural(rise, "success", "successes")}. Each attempt times out after ${duration(timeoutMs)}.`;
}

export function allFailText({ probe, moreProbes }: PortRule): string | null {
  if (!probe) return null;
  const effect = probe.whenAllFail === "serve" ? "all hosts keep serving" : "no host accepts clients";
  return `${moreProbes ? "All probes must pass. If every host fails one" : "If the probe fails on every host"}, ${effect}.`;
}

export function hookDetail({ when, timeoutS, keepalivedArgs }: Hook): string {
  const occasion = when === "changed" ? "on every change of state" : `when the state becomes ${when}`;
  return `Runs ${occasion}, for up to ${duration(timeoutS * 1000)}${keepalivedArgs ? ", with keepalived's arguments" : ""}.`;
}

/** Returns the rule as a command target: "all:80", "192.0.2.1:80" or "[2001:db8::1]:80". */
export function ruleTarget({ vip, startPort }: Pick<PortRule, "vip" | "startPort">): string {
  return formatRuleTarget({ vip, port: startPort });
}

/** Returns the other rules that the same target selects, because a target has a port but no protocol. */
export function overlappingRules(rules: readonly PortRule[], { name, vip, startPort }: PortRule): string[] {
  return rulesOf(rules, { vip, port: startPort }).flatMap((rule) => (rule.name === name ? [] : [rule.name]));
}
