/** Derives a port rule's health from its probe results. */

import { type Probed, probedPorts } from "../../probes/index.ts";
import { hasPort, type RulePorts } from "../rule-ports.ts";
import type { Protocol } from "../types.ts";

/** Whether a passing probe shows that the rule's ports accept clients. A running program or another port does not. */
export function probesOwnPort(rule: Probed & RulePorts & { protocol: Protocol }): boolean {
  return rule.protocol !== "udp" && probedPorts(rule).some((port) => hasPort(rule, port));
}
