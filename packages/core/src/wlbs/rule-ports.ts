/** The ports of a port rule: one range, or a list of ports and ranges. */
import type { PortRule } from "./types.ts";

/** The maximum number of ports and ranges in one rule. */
export const portRangesMax = 32;

/** Inclusive. A single port has both ends equal. */
export interface PortRange {
  startPort: number;
  endPort: number;
}

/** The first range of a rule, and the others if it lists several. */
export interface RulePorts extends PortRange {
  morePorts?: PortRange[];
}

/** All ranges of a rule, in fleet file order. */
export function rangesOf({ startPort, endPort, morePorts = [] }: RulePorts): PortRange[] {
  return [{ startPort, endPort }, ...morePorts];
}

/** Extracts the port fields of a rule. `morePorts` is omitted unless there is a list, because the policy's digest must not change. */
export function portsOf({ startPort, endPort, morePorts = [] }: RulePorts): RulePorts {
  return { startPort, endPort, ...(morePorts.length > 0 ? { morePorts } : {}) };
}

/** The ports that the rule lists one by one. Unlike those of a range, each is meant to have a server. */
export function singlePortsOf(rule: RulePorts): number[] {
  return rangesOf(rule).flatMap(({ startPort, endPort }) => (startPort === endPort ? [startPort] : []));
}

export function hasPort(rule: RulePorts, port: number): boolean {
  const contains = ({ startPort, endPort }: PortRange): boolean => startPort <= port && port <= endPort;
  return contains(rule) || (rule.morePorts?.some(contains) ?? false);
}

/** The ports that both rules cover. */
export function commonPorts(a: RulePorts, b: RulePorts): PortRange[] {
  return rangesOf(a).flatMap((one) =>
    rangesOf(b).flatMap((other) => {
      const startPort = Math.max(one.startPort, other.startPort);
      const endPort = Math.min(one.endPort, other.endPort);
      return startPort <= endPort ? [{ startPort, endPort }] : [];
    }),
  );
}

/** For example "80", "8080-8090" or "21, 20000-20999". */
export function portText(rule: RulePorts): string {
  return rangesOf(rule)
    .map(({ startPort, endPort }) => (startPort === endPort ? `${startPort}` : `${startPort}-${endPort}`))
    .join(", ");
}

/** The rules that match a target, in policy order. `all:port` matches that port on any virtual IP. */
export function rulesOf<Rule extends RulePorts & { vip: string | null }>(
  rules: readonly Rule[],
  { vip, port, worker }: { vip: string | null; port: number | null; worker?: string },
): Rule[] {
  if (worker !== undefined) return [];
  if (port === null) return [...rules];
  return rules.filter((rule) => {
    const hasVip = vip === null || rule.vip === null || rule.vip === vip;
    return hasVip && hasPort(rule, port);
  });
}

type NamedRule = Pick<PortRule, "name" | "startPort" | "endPort" | "morePorts">;

export function portsLabel(rule: NamedRule): string {
  const ports = portText(rule);
  return `${/\D/.test(ports) ? "ports" : "port"} ${ports}`;
}

/** For example "web port 80", or "web port 80 (http)" if another rule has the same ports. */
export function ruleTitle(cluster: string, rule: NamedRule, rules: readonly NamedRule[]): string {
  const ports = portText(rule);
  const isAmbiguous = rules.some((other) => other.name !== rule.name && portText(other) === ports);
  return `${cluster} ${portsLabel(rule)}${isAmbiguous ? ` (${rule.name})` : ""}`;
}
