/** Compiles a group's `gateways`: each node pings them, and the group runs on a node that gets a response. */
import type { MscsGroup, MscsPolicy } from "../types.ts";
import {
  type CibClone,
  type CibOrder,
  type CibRule,
  cloneId,
  gatewayAttribute,
  gatewayCheckId,
} from "./cib-model.ts";
import { leadPart } from "./compile-clone.ts";

/**
 * A bonus instead of a ban, so the group stays where it is if neither node reaches a gateway. It outweighs the
 * stickiness of 19 resources.
 */
const reachableScore = 200_000;

interface GatewayCheck {
  clone: CibClone;
  rule: CibRule;
  order: CibOrder;
}

/** Empty if the group has no gateways. */
export function compileGateways(group: MscsGroup, engine: MscsPolicy["engine"]): GatewayCheck[] {
  const { gateways = [] } = group;
  const lead = leadPart(group, engine);
  if (gateways.length === 0 || lead === undefined) return [];
  const id = gatewayCheckId(group.name);
  const attribute = gatewayAttribute(group.name);
  const clone: CibClone = {
    id: cloneId(id),
    group: null,
    meta: { interleave: "true" },
    startsOffline: false,
    primitive: {
      id,
      agent: { class: "ocf", provider: "pacemaker", type: "ping" },
      attributes: {
        name: attribute,
        host_list: gateways.join(" "),
        // fping cannot mix IPv4 and IPv6, and may be installed on only one node.
        use_fping: "0",
        attempts: "2",
        timeout: "1",
        // Longer than a round of checks, so that a gateway that fails for both nodes moves nothing.
        dampen: `${3 + 2 * gateways.length}s`,
      },
      meta: { "failure-timeout": "60s" },
      operations: [
        { name: "start", intervalS: 0, timeoutS: 60 },
        { name: "stop", intervalS: 0, timeoutS: 20, onFail: "ignore" },
        { name: "monitor", intervalS: 2, timeoutS: 60 },
      ],
    },
  };
  const rule: CibRule = {
    id: `${id}.reachable`,
    resource: lead.id,
    ...(lead.isPromotable ? { role: "Promoted" } : {}),
    score: reachableScore,
    match: "and",
    conditions: [
      { attribute, operation: "defined" },
      { attribute, operation: "gt", value: 0 },
    ],
  };
  // When the pair starts, the group waits for the first results instead of starting and then moving.
  const order: CibOrder = {
    id: `${lead.id}.after.${clone.id}`,
    first: clone.id,
    next: lead.id,
    isOptional: true,
    isOneWay: true,
  };
  return [{ clone, rule, order }];
}
