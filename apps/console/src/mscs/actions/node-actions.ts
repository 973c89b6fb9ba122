/** Node and pair actions: when each is available, and the effects listed in its confirmation dialog. */

import type { MscsCluster } from "@bulkhead/api/conditions";
import { serviceId, serviceList } from "@bulkhead/core/fleet";
import {
  forcedQuorumText,
  groupsNeedingTwoNodes,
  lacksQuorum,
  pairCommandLabel,
  pairCommandSpec,
  type VerbFor,
} from "@bulkhead/core/mscs";
import { disruptive, type Effect, harmless } from "../../actions/effect.ts";
import {
  clearEffects,
  guardBlockedBy,
  type Mode,
  objectBlockedBy,
  type PairAction,
  pairAction,
} from "./pair-action.ts";

interface NodeCommand {
  verb: VerbFor<"node">;
  node: string;
  mode?: Mode;
}

function ownedGroups(cluster: MscsCluster, node: string): string[] {
  return (cluster.view?.groups ?? []).filter(({ owner }) => owner === node).map(({ name }) => name);
}

const peerOf = (cluster: MscsCluster, node: string) =>
  cluster.nodes.find(({ name }) => name !== node)?.name ?? "the other node";

function isPeerUp(cluster: MscsCluster, node: string): boolean {
  const peer = peerOf(cluster, node);
  return cluster.view?.nodes.some(({ name, state }) => name === peer && state === "up") ?? false;
}

/** Returns why the action is unavailable and how to enable it, or null if it is available. */
export function nodeBlockedBy(cluster: MscsCluster, { verb, node, mode = null }: NodeCommand): string | null {
  const blocked = objectBlockedBy(cluster, "node", node);
  if (blocked) return blocked;
  const seen = cluster.view?.nodes.find(({ name }) => name === node);
  const state = seen?.state ?? "unknown";
  if (verb === "resume" && state !== "paused") return `${node} is not paused.`;
  if (verb === "pause") {
    const isDrainable = mode === "drain" && seen?.pause === "keep";
    if (state === "paused") return isDrainable ? null : `${node} is already paused.`;
    if (state !== "up") return `${node} is ${state}. Only a running node can be paused.`;
  }
  if (verb === "confirmOff" && cluster.nodes.some(({ name, online }) => name === node && online))
    return `${node} is still running: its agent is connected.`;
  return guardBlockedBy(cluster, { verb, object: { kind: "node", name: node }, mode });
}

export function nodeAction(cluster: MscsCluster, command: NodeCommand): PairAction {
  const { verb, node, mode = null } = command;
  const groups = ownedGroups(cluster, node);
  const { isTyped = false } = pairCommandSpec(verb);
  const isDrain = mode === "drain";
  const isLost = cluster.view?.nodes.some(({ name, state }) => name === node && state === "unclean");
  const stopping = isDrain ? groupsNeedingTwoNodes(cluster, cluster.view) : [];
  const runs = isLost
    ? "The state of its groups is unknown."
    : `It is running ${groups.length > 0 ? serviceList(cluster.name, groups) : "no groups"}.`;
  return pairAction(cluster, {
    verb,
    object: { kind: "node", name: node },
    mode,
    ...(isDrain && { title: `${pairCommandLabel(verb, mode)} ${node}`, groups }),
    lead: `Node ${node} in ${cluster.name}. ${runs}`,
    lines: [
      ...stopping.map((name) =>
        disruptive(`${serviceId(cluster.name, name)} stops, because it must stay apart from another group.`),
      ),
      ...nodeEffects(cluster, command),
    ],
    typed: isTyped ? node : null,
    confirm: isTyped || (isDrain && !isPeerUp(cluster, node)) || stopping.length > 0,
    // Resume has no prediction, because what-if leaves a paused node paused.
    question: isDrain || mode === "keep" ? { kind: "nodePause", node, mode } : null,
  });
}

function nodeEffects(cluster: MscsCluster, { verb, node, mode }: NodeCommand): Effect[] {
  const peer = peerOf(cluster, node);
  const groups = ownedGroups(cluster, node);
  const noTakeover = `Until then, no node can take over from ${peer}.`;
  const moving = (end: string): Effect[] =>
    groups.length === 0
      ? []
      : [
          disruptive(
            `${serviceList(cluster.name, groups)} ${groups.length === 1 ? "moves" : "move"} to ${peer}${end}`,
          ),
        ];
  switch (verb) {
    case "pause":
      if (mode === "keep")
        return [
          harmless(
            groups.length > 0
              ? `${serviceList(cluster.name, groups)} ${groups.length === 1 ? "stays" : "stay"} on ${node}.`
              : `${node} is not running any groups.`,
          ),
          harmless(`No groups can move or fail over to ${node} until it is resumed. ${noTakeover}`),
        ];
      if (!isPeerUp(cluster, node) && groups.length > 0)
        return [
          disruptive(
            `${peer} is not up: ${serviceList(cluster.name, groups)} ${groups.length === 1 ? "has" : "have"} nowhere to go and ${groups.length === 1 ? "stops" : "stop"}.`,
          ),
          harmless(`No groups can run on ${node} until it is resumed.`),
        ];
      return [
        ...moving(". Clients that connect directly must reconnect."),
        harmless(`No groups can run on ${node} until it is resumed. ${noTakeover}`),
      ];
    case "resume":
      return [harmless(`Groups can move and fail over to ${node} again.`)];
    case "evict":
      return [
        disruptive(
          `${node} leaves the pair permanently. Pacemaker and Corosync are stopped on it and their configuration is removed.`,
        ),
        ...moving(" first."),
        disruptive(
          `${peer} then runs alone. If it fails, all groups stop until ${node} is rebuilt or another node joins.`,
        ),
      ];
    case "confirmOff":
      return [
        disruptive(
          `If ${node} is still running, both nodes will write to the same disks and destroy the data. Verify on the machine itself that the power is off.`,
        ),
        ...(cluster.view && lacksQuorum(cluster.view) ? [disruptive(forcedQuorumText(peer, node))] : []),
        harmless(`${peer} starts the groups from ${node}. No node can take over until ${node} is back.`),
      ];
    case "rebuild":
      return [
        disruptive(
          `Pacemaker and Corosync on ${node} are stopped, reconfigured from ${peer}, and restarted.`,
        ),
        harmless(`Groups on ${peer} keep running. ${noTakeover}`),
      ];
  }
}

interface WholePairCommand {
  verb: VerbFor<"pair">;
  mode?: Mode;
}

export function wholePairBlockedBy(cluster: MscsCluster, { verb, mode }: WholePairCommand): string | null {
  const blocked = objectBlockedBy(cluster, "pair", cluster.name);
  if (blocked) return blocked;
  const isOn = cluster.view?.isMaintenance === true;
  if (mode === "on" && isOn) return `${cluster.name} is already in maintenance mode.`;
  if (mode === "off" && !isOn) return `${cluster.name} is not in maintenance mode.`;
  if (verb === "revert" && cluster.drift.length === 0) return "The pair already matches the fleet file.";
  return null;
}

export function wholePairAction(cluster: MscsCluster, { verb, mode = null }: WholePairCommand): PairAction {
  const { name } = cluster;
  const lines = {
    clear: clearEffects("all resources"),
    revert: [
      disruptive("The deployed policy overwrites manual changes. Groups may move or restart immediately."),
      harmless("Objects that Bulkhead does not manage are left unchanged."),
    ],
    maintenance:
      mode === "on"
        ? [
            disruptive("Pacemaker stops monitoring. Failures go undetected and groups do not fail over."),
            harmless("Resources keep running, and you can restart or update Pacemaker and Corosync."),
          ]
        : [harmless("Pacemaker checks every resource and starts any that stopped in the meantime.")],
  }[verb];
  return pairAction(cluster, {
    verb,
    object: { kind: "pair", name },
    mode,
    lead: `Pair ${name}.`,
    lines,
    ...(mode && { title: pairCommandLabel(verb, mode) }),
    ...(verb === "revert" && { typed: name, confirm: true }),
  });
}
