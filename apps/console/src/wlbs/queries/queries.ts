/** The read-only queries that can be sent to a cluster's hosts. */

import type { WlbsCluster, WlbsHost, WlbsRule } from "@bulkhead/api/conditions";
import { sentence, serviceId, shellLine } from "@bulkhead/core/fleet";
import { type WlbsQueryVerb, type WlbsVerb, wlbsCommand } from "@bulkhead/core/wlbs";
import { ruleText } from "../rules/rule-ports.ts";
import { ruleTarget } from "../rules/rule-text.ts";

/** A query that each host answers with its own output. */
export interface HostsQuery {
  kind: "hosts";
  title: string;
  /** One sentence that describes the output. */
  lead: string;
  order: { cluster: string; host: string | null; verb: WlbsQueryVerb; target: string | null };
}

/** The cluster MACs for an address (`ip2mac`). They are computed locally, so no host is queried. */
export interface MacsQuery {
  kind: "macs";
  /** The initial value of the address field. */
  address: string;
}

export type Query = HostsQuery | MacsQuery;

/** A menu label that includes the CLI command, such as "State and members (query)". */
export const queryLabel = (verb: WlbsVerb) => `${wlbsCommand(verb).title} (${verb})`;

/** Returns why no host can answer and what to do instead, or null if the query can be sent. */
export function queryBlockedBy(verb: WlbsQueryVerb, hosts: readonly Pick<WlbsHost, "node" | "online">[]) {
  if (hosts.some(({ online }) => online)) return null;
  const [host] = hosts;
  if (!host) return "The cluster has no hosts.";
  const words = verb === "queryport" ? [verb, "all"] : [verb];
  return hosts.length > 1
    ? `No hosts are connected. Run this on one of the machines: bulkhead-agent wlbs ${shellLine(words)}`
    : `${host.node} is not connected. Run this on the machine itself: bulkhead-agent wlbs ${shellLine(words)}`;
}

/** @param host Null queries all hosts in parallel. */
export function hostsQuery(
  verb: WlbsQueryVerb,
  cluster: Pick<WlbsCluster, "name">,
  host: Pick<WlbsHost, "node"> | null,
): HostsQuery {
  return {
    kind: "hosts",
    title: `${wlbsCommand(verb).title}: ${host?.node ?? `all hosts in ${cluster.name}`}`,
    lead: sentence(wlbsCommand(verb).help),
    order: {
      cluster: cluster.name,
      host: host?.node ?? null,
      verb,
      target: verb === "queryport" ? "all" : null,
    },
  };
}

/** Builds a `queryport` query for one rule. @param host Null queries all hosts. */
export function ruleQuery(
  cluster: Pick<WlbsCluster, "name">,
  rule: WlbsRule,
  host: Pick<WlbsHost, "node"> | null,
): HostsQuery {
  const where = host ? `on ${host.node}` : `on all hosts in ${cluster.name}`;
  return {
    kind: "hosts",
    title: `${serviceId(cluster.name, rule.name)} ${where}`,
    lead: `State, probe, connections and packets for the rules that cover ${ruleText(rule)}.`,
    order: {
      cluster: cluster.name,
      host: host?.node ?? null,
      verb: "queryport",
      target: ruleTarget(rule),
    },
  };
}

export function macsQuery({ vips }: Pick<WlbsCluster, "vips">): MacsQuery {
  return { kind: "macs", address: vips[0]?.address ?? "" };
}
