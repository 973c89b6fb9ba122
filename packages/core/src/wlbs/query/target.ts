/**
 * Parses the rule targets of commands: `vip:port`, `all:port`, `worker:name` and `all`. A target selects the whole rule that contains the port.
 */
import { endpointText, parseEndpoint, parsePort } from "../../fleet/index.ts";
import { rulesOf } from "../rule-ports.ts";
import type { RuleTarget } from "../state/events.ts";
import type { PortRule, WlbsPolicy, WorkerPolicy } from "../types.ts";

/** Returns null for a malformed target; callers then show `ruleTargetHint`. */
export function parseRuleTarget(text: string): RuleTarget | null {
  const trimmed = text.trim().toLowerCase();
  if (trimmed === "all") return { vip: null, port: null };
  const worker = /^worker:([\w-]{1,64})$/i.exec(text.trim())?.[1];
  if (worker !== undefined) return { vip: null, port: null, worker };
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

export function formatRuleTarget({ vip, port, worker }: RuleTarget): string {
  if (worker !== undefined) return `worker:${worker}`;
  if (port === null) return "all";
  return vip === null ? `all:${port}` : endpointText({ address: vip, port });
}

/** The workers that a target selects. */
export function workersOf({ workers = [] }: Pick<WlbsPolicy, "workers">, target: RuleTarget): WorkerPolicy[] {
  if (target.port !== null) return [];
  const wanted = target.worker?.toLowerCase();
  return workers.filter(({ name }) => wanted === undefined || name.toLowerCase() === wanted);
}

/** The names of the rules that a command applies to. A host command has no target, and applies to all. */
export function commandedRules(rules: readonly PortRule[], text: string | null): string[] {
  const target = parseRuleTarget(text ?? "all");
  return target ? rulesOf(rules, target).map(({ name }) => name) : [];
}
