/** Port rule actions: when each is available, and the effects listed in its confirmation dialog. */

import type { WlbsCluster, WlbsHost, WlbsRule } from "@bulkhead/api/conditions";
import { serviceId, serviceList, shellWord } from "@bulkhead/core/fleet";
import { plural } from "@bulkhead/core/format";
import { type RuleVerb, wlbsCommand } from "@bulkhead/core/wlbs";
import { disruptive, disruptiveFirst, type Effect, formatList, harmless } from "../../actions/effect.ts";
import { ruleText } from "../rules/rule-ports.ts";
import { ruleShares, ruleView } from "../rules/rule-shares.ts";
import { overlappingRules, ruleTarget } from "../rules/rule-text.ts";
import type { Action } from "./action.ts";

const doneStates: Record<RuleVerb, string> = { enable: "enabled", drain: "draining", disable: "disabled" };

/** For example, "Drain rule on this host" or "Drain rule on all hosts". */
export function ruleVerbLabel(verb: RuleVerb, isAll: boolean): string {
  return `${wlbsCommand(verb).title} rule ${isAll ? "on all hosts" : "on this host"}`;
}

/** Returns why the action is unavailable and how to enable it, or null if it is available. */
export function ruleBlockedBy(verb: RuleVerb, rule: WlbsRule, host: WlbsHost): string | null {
  const { node, status } = host;
  if (rule.mode === "disabled") return "The rule is disabled in the fleet file. Change its mode there.";
  if (!host.online)
    return `${node} is not connected. Run this on the machine itself: bulkhead-agent wlbs ${shellWord(verb)} ${shellWord(ruleTarget(rule))}`;
  if (status?.state === "stopped" || status?.state === "suspended")
    return `${node} is ${status.state}. Start it first.`;
  if (status?.state === "draining") return `${node} is draining all of its rules. Start it first.`;
  const view = ruleView(host, rule.name);
  if (!view) return `${node} does not have this rule yet.`;
  return view.state === doneStates[verb] ? `The rule is already ${view.state} on ${node}.` : null;
}

export function ruleAllBlockedBy(verb: RuleVerb, rule: WlbsRule, { hosts }: WlbsCluster): string | null {
  const reasons = hosts.map((host) => ruleBlockedBy(verb, rule, host));
  return reasons.some((reason) => reason === null) ? null : (reasons[0] ?? "The cluster has no hosts.");
}

export interface RuleScope {
  cluster: WlbsCluster;
  rule: WlbsRule;
  /** Null selects all hosts in the cluster. */
  host: WlbsHost | null;
}

export function ruleAction(verb: RuleVerb, { cluster, rule, host }: RuleScope): Action {
  const where = host ? `on ${host.node}` : "on all hosts";
  const targets = (host ? [host] : cluster.hosts).filter((each) => ruleBlockedBy(verb, rule, each) === null);
  const stopsAllHosts = host === null && verb !== "enable";
  return {
    title: `${wlbsCommand(verb).title} ${serviceId(cluster.name, rule.name)} ${where}`,
    button: `${wlbsCommand(verb).title} rule ${where}`,
    lead: `${ruleText(rule)} to ${rule.vip ?? "all virtual IPs"} of ${cluster.name}.`,
    order: {
      cluster: cluster.name,
      host: host?.node ?? null,
      verb,
      target: ruleTarget(rule),
      confirm: stopsAllHosts,
    },
    lines: disruptiveFirst([
      ...ruleEffects(verb, { cluster, rule, host }, targets),
      ...overlapEffects(cluster, rule),
    ]),
    hasDeadline: false,
    typed: stopsAllHosts ? serviceId(cluster.name, rule.name) : null,
  };
}

function overlapEffects({ name, rules }: WlbsCluster, rule: WlbsRule): Effect[] {
  const also = overlappingRules(rules, rule);
  if (also.length === 0) return [];
  return [
    disruptive(
      `This also applies to ${serviceList(name, also)}, because commands select rules by port and ${also.length === 1 ? "it covers" : "they cover"} the same port.`,
    ),
  ];
}

function ruleEffects(verb: RuleVerb, { cluster, rule }: RuleScope, targets: readonly WlbsHost[]): Effect[] {
  const names = formatList(targets.map(({ node }) => node));
  const isOne = targets.length === 1;
  if (verb === "enable")
    return [
      harmless(
        `${names} ${isOne ? "takes its share" : "take their shares"} of ${serviceId(cluster.name, rule.name)} again.`,
      ),
      harmless("Open connections stay on their current hosts until they close."),
    ];
  const open = targets.reduce((sum, host) => sum + (ruleView(host, rule.name)?.openConnections ?? 0), 0);
  const first =
    verb === "drain"
      ? harmless(
          `${names} ${isOne ? "accepts" : "accept"} no new clients for ${serviceId(cluster.name, rule.name)}. ${open === 0 ? "No connections are open." : `${plural(open, "open connection")} can finish.`}`,
        )
      : disableEffect(rule, names, open);
  return [first, takeoverEffect(cluster, rule, targets)];
}

function disableEffect(rule: WlbsRule, names: string, open: number): Effect {
  const dropped = `All traffic to ${ruleText(rule)} is dropped on ${names}`;
  if (open === 0) return harmless(`${dropped}. No connections are currently open.`);
  return disruptive(
    `${dropped}. ${plural(open, "open connection")} ${open === 1 ? "breaks" : "break"} immediately.`,
  );
}

function takeoverEffect(cluster: WlbsCluster, rule: WlbsRule, targets: readonly WlbsHost[]): Effect {
  const gone = new Set(targets.map(({ hostId }) => hostId));
  const left = ruleShares(cluster, rule).filter(({ hostId, target }) => target > 0 && !gone.has(hostId));
  const names = formatList(left.map(({ node }) => node));
  if (left.length > 0) return harmless(`New clients go to ${names}.`);
  if (rule.mode === "single")
    return harmless("New clients go to the host with the next-highest handling priority, if there is one.");
  return disruptive(
    `No hosts will be left to serve ${serviceId(cluster.name, rule.name)}. ${ruleText(rule)} will be unavailable until you enable the rule on a host.`,
  );
}
