/** Protocol and ports of a port rule in words. Pure. */
import { type PortRule, portText, type RulePorts } from "@bulkhead/core/wlbs";

export function protocolText({ protocol }: Pick<PortRule, "protocol">): string {
  return protocol === "both" ? "tcp+udp" : protocol;
}

/** "tcp 80", "tcp+udp 0-65535". */
export function ruleText(rule: RulePorts & Pick<PortRule, "protocol">): string {
  return `${protocolText(rule)} ${portText(rule)}`;
}
