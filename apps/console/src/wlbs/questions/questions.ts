/** What the hosts of a cluster can be asked, apart from their live picture: nothing of it changes anything. Pure. */

import type { WlbsCluster, WlbsHost, WlbsRule } from "@bulkhead/api/conditions";
import { sentence } from "@bulkhead/core/fleet";
import { type WlbsQuestionVerb, type WlbsVerb, wlbsCommand } from "@bulkhead/core/wlbs";
import { ruleText } from "../rules/rule-ports.ts";
import { ruleTarget } from "../rules/rule-text.ts";

/** A question that hosts answer in their own words. */
export interface HostsQuestion {
  kind: "hosts";
  title: string;
  /** What the answer tells, one sentence. */
  lead: string;
  order: { cluster: string; host: string | null; verb: WlbsQuestionVerb; target: string | null };
}

/** The cluster MACs of an address (`ip2mac`): counted, so nobody needs to be asked. */
export interface MacsQuestion {
  kind: "macs";
  /** What stands in the field at first. */
  address: string;
}

export type Question = HostsQuestion | MacsQuestion;

/** "State and members (query)": the word of the command line stands with it. */
export const questionLabel = (verb: WlbsVerb) => `${wlbsCommand(verb).title} (${verb})`;

/** Why nobody would answer now and what helps; null when the question may be asked. */
export function unaskable(verb: WlbsQuestionVerb, hosts: readonly Pick<WlbsHost, "node" | "online">[]) {
  if (hosts.some(({ online }) => online)) return null;
  const [host] = hosts;
  if (!host) return "The cluster has no hosts.";
  const target = verb === "queryport" ? " all" : "";
  return hosts.length > 1
    ? `No host is connected. Run this on a machine itself: bulkhead-agent wlbs ${verb}${target}`
    : `${host.node} is not connected. Run this on the machine itself: bulkhead-agent wlbs ${verb}${target}`;
}

/** @param host null = all hosts of the cluster, side by side. */
export function hostsQuestion(
  verb: WlbsQuestionVerb,
  cluster: Pick<WlbsCluster, "name">,
  host: Pick<WlbsHost, "node"> | null,
): HostsQuestion {
  return {
    kind: "hosts",
    title: `${wlbsCommand(verb).title}: ${host?.node ?? `all hosts of ${cluster.name}`}`,
    lead: sentence(wlbsCommand(verb).help),
    order: {
      cluster: cluster.name,
      host: host?.node ?? null,
      verb,
      target: verb === "queryport" ? "all" : null,
    },
  };
}

/** `queryport` about one rule. @param host null = all hosts of the cluster. */
export function ruleQuestion(
  cluster: Pick<WlbsCluster, "name">,
  rule: WlbsRule,
  host: Pick<WlbsHost, "node"> | null,
): HostsQuestion {
  const where = host ? `on ${host.node}` : `on all hosts of ${cluster.name}`;
  return {
    kind: "hosts",
    title: `Rule ${rule.name} ${where}`,
    lead: `The rules that contain ${ruleText(rule)}: state, probe, connections and packets.`,
    order: {
      cluster: cluster.name,
      host: host?.node ?? null,
      verb: "queryport",
      target: ruleTarget(rule),
    },
  };
}

export function macsQuestion({ vips }: Pick<WlbsCluster, "vips">): MacsQuestion {
  return { kind: "macs", address: vips[0]?.address ?? "" };
}
