/** Turns the action of a fix into the command that a menu would offer, with the same checks. */

import type { FleetSnapshot } from "@bulkhead/api";
import type { MscsCluster, WlbsCluster } from "@bulkhead/api/conditions";
import {
  type ClusterFixAction,
  describeAction,
  type FixAction,
  objectNameOf,
  type PairFixAction,
} from "@bulkhead/core/problems";
import { pairChoice } from "../mscs/actions/pair-choices.ts";
import type { PendingCommand } from "../search/entry.ts";
import { allBlockedBy, blockedBy, hostAction } from "../wlbs/actions/host-actions.ts";
import { ruleAction, ruleAllBlockedBy, ruleBlockedBy } from "../wlbs/actions/rule-actions.ts";

type Fleet = Pick<FleetSnapshot, "wlbs" | "mscs" | "nodes" | "problems" | "services">;

const targetIsGone = "Its target is no longer in the fleet.";

interface FixCommand {
  blockedBy: string | null;
  build(): PendingCommand;
}

/** Null unless the action is a command to a cluster or pair, and its target still exists. */
export function fixCommand(action: FixAction, fleet: Fleet): FixCommand | null {
  if (action.kind === "host" || action.kind === "rule") {
    const cluster = fleet.wlbs.find(({ name }) => name === action.cluster);
    return cluster ? clusterCommand(action, cluster) : null;
  }
  if (!isPairAction(action)) return null;
  const pair = fleet.mscs.find(({ name }) => name === action.cluster);
  return pair ? pairCommand(action, pair) : null;
}

/** Why the action must not be started now, or null. */
export function fixBlockedBy(action: FixAction, fleet: Fleet): string | null {
  if (action.kind === "switch")
    return fleet.wlbs.some(({ name, replaces }) => name === action.cluster && replaces)
      ? null
      : `Deploy ${action.cluster} first.`;
  if (action.kind === "database")
    return fleet.services.some(({ cluster, name }) => cluster === action.cluster && name === action.group)
      ? null
      : targetIsGone;
  if (action.kind === "rule" && isForWorker(action, fleet)) return null;
  if (action.kind !== "host" && action.kind !== "rule" && !isPairAction(action)) return null;
  const found = fixCommand(action, fleet);
  return found ? (jobBlockedBy(action, fleet) ?? found.blockedBy) : targetIsGone;
}

/** Rules and workers share their names, and the command that enables them. */
export function isForWorker(
  { cluster, rule }: { cluster: string; rule: string },
  { services }: Fleet,
): boolean {
  return services.some((one) => one.isWorker && one.cluster === cluster && one.name === rule);
}

/** Whether a current problem or service recommends the action. */
export function isOffered(action: FixAction, fleet: Fleet): boolean {
  const { command } = describeAction(action);
  return currentActions(fleet).some((other) => describeAction(other).command === command);
}

function currentActions({ problems, services }: Fleet): FixAction[] {
  return [...problems, ...services].flatMap(({ repair }) => repair?.actions ?? []);
}

function isPairAction(action: FixAction): action is PairFixAction {
  return ["group", "resource", "node", "pair"].includes(action.kind);
}

/** A machine that a job has taken out may be in the middle of an update. */
function jobBlockedBy(action: ClusterFixAction | PairFixAction, fleet: Fleet): string | null {
  const hosts = fleet.wlbs.find(({ name }) => name === action.cluster)?.hosts.map(({ node }) => node) ?? [];
  const isReturned = (node: string): boolean =>
    action.kind === "host"
      ? (action.host === null ? hosts : [action.host]).includes(node)
      : action.kind === "node" && action.verb === "resume" && action.node === node;
  const taken = [
    ...fleet.nodes.flatMap(({ name, plannedWork }) => (plannedWork?.job === undefined ? [] : name)),
    ...currentActions(fleet).flatMap((other) => (other.kind === "finishMaintenance" ? other.node : [])),
  ].find(isReturned);
  return taken
    ? `A job has taken ${taken} out of service, and will return it. See the page of ${taken}.`
    : null;
}

function clusterCommand(action: ClusterFixAction, cluster: WlbsCluster): FixCommand | null {
  const host = action.host === null ? null : cluster.hosts.find(({ node }) => node === action.host);
  if (host === undefined) return null;
  if (action.kind === "host")
    return {
      blockedBy: host ? blockedBy(action.verb, host) : allBlockedBy(action.verb, cluster),
      build: () => ({ tier: "wlbs", action: hostAction(action.verb, cluster, host) }),
    };
  const rule = cluster.rules.find(({ name }) => name === action.rule);
  if (!rule) return null;
  return {
    blockedBy: host ? ruleBlockedBy(action.verb, rule, host) : ruleAllBlockedBy(action.verb, rule, cluster),
    build: () => ({ tier: "wlbs", action: ruleAction(action.verb, { cluster, rule, host }) }),
  };
}

function pairCommand(action: PairFixAction, cluster: MscsCluster): FixCommand | null {
  const object = { kind: action.kind, name: objectNameOf(action) };
  const choice = pairChoice(
    cluster,
    action.verb === "maintenanceOff"
      ? { object, verb: "maintenance", mode: "off" }
      : { object, verb: action.verb },
  );
  return choice && { blockedBy: choice.blockedBy(), build: () => ({ tier: "mscs", action: choice.build() }) };
}
