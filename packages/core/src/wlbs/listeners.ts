/** Selects the listening sockets that can answer the clients of a port rule. */

import { type Listener, listensOn } from "../probes/index.ts";
import { hasPort } from "./rule-ports.ts";
import type { RuleTraffic } from "./rule-traffic.ts";

export function listenersOf(
  addresses: readonly string[],
  rule: RuleTraffic,
  listeners: readonly Listener[],
): Listener[] {
  return listeners.filter(
    ({ protocol, address, port }) =>
      (rule.protocol === "both" || rule.protocol === protocol) &&
      hasPort(rule, port) &&
      listensOn({ address }, addresses),
  );
}
