/**
 * Parses the rule targets of commands: `vip:port`, `all:port` and `all`. A target selects the whole rule that contains the port.
 */
import { canonicalAddress, endpointText } from "../../fleet/index.ts";
import { hasPort, type RulePorts } from "../rule-ports.ts";
import type { RuleTarget } from "../state/events.ts";
import type { PortRule } from "../types.ts";

/** An address with a port. */
export interface Endpoint {
  address: string;
  port: number;
}

function parsePort(text: string): number | null {
  const port = Number(text);
  return /^\d{1,5}$/.test(text) && port <= 65_535 ? port : null;
}

/** Parses `192.0.2.1:80` or `[2001:db8::1]:80`. Returns null for anything else. */
export function parseEndpoint(text: string): Endpoint | null {
  const [, bracketed, plain, portText = ""] = /^(?:\[([^\]]+)\]|([^:[\]]+)):(\d+)$/.exec(text.trim()) ?? [];
  const address = canonicalAddress(bracketed ?? plain ?? "");
  const port = parsePort(portText);
  return address === null || port === null ? null : { address, port };
}

/** Returns null for a malformed target; callers then show `ruleTargetHint`. */
export function parseRuleTarget(text: string): RuleTarget | null {
  const trimmed = text.trim().toLowerCase();
  if (trimmed === "all") return { vip: null, port: null };
  const afterAll = /^all:(\d+)$/.exec(trimmed)?.[1];
  if (afterAll !== undefined) {
    const port = parsePort(afterAll);
    return port === null ? null : { vip: null, port };
  }
  const endpoint = parseEndpoint(trimmed);
  return endpoint === null ? null : { vip: endpoint.address, port: endpoint.port };
}

/** The hint for a malformed target. */
export const ruleTargetHint = "Use all, all:PORT, VIP:PORT or [IPV6-VIP]:PORT.";

export function formatRuleTarget({ vip, port }: RuleTarget): string {
  if (port === null) return "all";
  return vip === null ? `all:${port}` : endpointText({ address: vip, port });
}

/** The rules that match a target, in policy order. `all:port` matches that port on any virtual IP. */
export function rulesOf<Rule extends RulePorts & Pick<PortRule, "vip">>(
  rules: readonly Rule[],
  { vip, port }: RuleTarget,
): Rule[] {
  if (port === null) return [...rules];
  return rules.filter((rule) => {
    const hasVip = vip === null || rule.vip === null || rule.vip === vip;
    return hasVip && hasPort(rule, port);
  });
}

/** The names of the rules that a command applies to. A host command has no target, and applies to all. */
export function commandedRules(rules: readonly PortRule[], text: string | null): string[] {
  const target = parseRuleTarget(text ?? "all");
  return target ? rulesOf(rules, target).map(({ name }) => name) : [];
}
