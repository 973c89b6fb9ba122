/** The `title` of a port rule's service. Commands accept it as a name, and the command line of 0.4 reads the ports from it. */
import { portText } from "./rule-ports.ts";
import type { PortRule } from "./types.ts";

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
