/** `wlbs queryport`: state and counters of the rules that contain a port. */

import { outputText } from "../../fleet/index.ts";
import { portText, rulesOf } from "../rule-ports.ts";
import type { RuleTarget } from "../state/events.ts";
import type { RuleView, WlbsPolicy, WlbsStatus } from "../types.ts";
import { formatRuleTarget } from "./target.ts";

function health({ health: word, healthText }: RuleView): string {
  if (word === "none") return "";
  return `, probe ${word}${healthText ? ` (${outputText(healthText)})` : ""}`;
}

/** Renders one line per matching rule. Returns null if no rule contains the port. */
export function renderQueryPort(policy: WlbsPolicy, status: WlbsStatus, target: RuleTarget): string | null {
  const lines = rulesOf(policy.rules, target).flatMap((rule) => {
    const view = status.rules.find(({ name }) => name === rule.name);
    if (!view) return [];
    const count = status.traffic.rules.find(({ name }) => name === rule.name);
    const state = rule.mode === "disabled" ? "disabled by the fleet file" : `${view.state}${health(view)}`;
    const packets = count
      ? `; packets: ${count.acceptedPackets} accepted, ${count.drainedPackets} of draining buckets, ${count.foreignPackets} dropped as foreign`
      : "";
    return `${rule.name} (${rule.vip ?? "all"}:${portText(rule)}): ${state}; ${view.openConnections} open connections${packets}`;
  });
  return lines.length === 0 ? null : lines.join("\n");
}

/** The message for when `renderQueryPort` returns null. */
export function noSuchPort(target: RuleTarget): string {
  return `No port rule contains ${formatRuleTarget(target)}; such traffic goes to the default host.`;
}
