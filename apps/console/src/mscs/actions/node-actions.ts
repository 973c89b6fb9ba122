/** Node and pair actions: when each is available, and the effects listed in its confirmation dialog. */

import type { MscsCluster } from "@bulkhead/api/conditions";
import { forcedQuorumText, groupsNeedingTwoNodes, lacksQuorum, pairCommandSpec } from "@bulkhead/core/mscs";
import { disruptive, disruptiveFirst, type Effect, formatList, harmless } from "../../actions/effect.ts";
import { guardBlockedBy, objectBlockedBy, type PairAction, pairAction } from "./pair-action.ts";

export type NodeVerb = "keep" | "drain" | "resume" | "evict" | "rebuild" | "confirmOff";

export const nodeVerbLabels: Record<NodeVerb, string> = {
  keep: "Pause, keep groups",
  drain: "Pause and drain",
  resume: pairCommandSpec("resume").menu.label,
  evict: pairCommandSpec("evict").menu.label,
  rebuild: pairCommandSpec("rebuild").menu.label,
  confirmOff: pairCommandSpec("confirmOff").menu.label,
};

const titles: Record<NodeVerb, (node: string) => string> = {
  keep: (node) => `Pause ${node}`,
  drain: (node) => `Pause and drain ${node}`,
  resume: (node) => `Resume ${node}`,
  evict: (node) => `Evict ${node} from the pair`,
  rebuild: (node) => `Rebuild ${node}`,
  confirmOff: (node) => `Confirm that ${node} is powered off`,
};

export const commandVerbs = {
  keep: "pause",
  drain: "pause",
  resume: "resume",
  evict: "evict",
  rebuild: "rebuild",
  confirmOff: "confirmOff",
} as const;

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
export function nodeBlockedBy(verb: NodeVerb, cluster: MscsCluster, node: string): string | null {
  const blocked = objectBlockedBy(cluster, "node", node);
  if (blocked) return blocked;
  const seen = cluster.view?.nodes.find(({ name }) => name === node);
  const state = seen?.state ?? "unknown";
  if (verb === "resume" && state !== "paused") return `${node} is not paused.`;
  if (verb === "keep" || verb === "drain") {
    const isDrainable = verb === "drain" && seen?.pause === "keep";
    if (state === "paused") return isDrainable ? null : `${node} is already paused.`;
    if (state !== "up") return `${node} is ${state}. Only a running node can be paused.`;
  }
  if (verb === "confirmOff" && cluster.nodes.some(({ name, online }) => name === node && online))
    return `${node} is still running: its agent is connected.`;
  const mode = verb === "keep" || verb === "drain" ? verb : null;
  return guardBlockedBy(cluster, { verb: commandVerbs[verb], object: { kind: "node", name: node }, mode });
}

export function nodeAction(verb: NodeVerb, cluster: MscsCluster, node: string): PairAction {
  const label = nodeVerbLabels[verb];
  const groups = ownedGroups(cluster, node);
  const { isTyped = false } = pairCommandSpec(commandVerbs[verb]);
  const isPause = verb === "keep" || verb === "drain";
  const isLost = cluster.view?.nodes.some(({ name, state }) => name === node && state === "unclean");
  const stopping = verb === "drain" ? groupsNeedingTwoNodes(cluster, cluster.view) : [];
  const runs = isLost
    ? "The state of its groups is unknown."
    : `It is running ${groups.length > 0 ? formatList(groups) : "no groups"}.`;
  return pairAction(cluster, {
    verb: commandVerbs[verb],
    object: { kind: "node", name: node },
    title: titles[verb](node),
    button: verb === "evict" ? `Evict ${node}` : (label.split(",")[0] ?? label),
    lead: `Node ${node} in ${cluster.name}. ${runs}`,
    mode: isPause ? verb : verb === "resume" ? "none" : null,
    lines: disruptiveFirst([
      ...stopping.map((name) => disruptive(`${name} stops, because it must stay apart from another group.`)),
      ...nodeEffects(verb, cluster, node),
    ]),
    typed: isTyped ? node : null,
    confirm: isTyped || (verb === "drain" && !isPeerUp(cluster, node)) || stopping.length > 0,
    question: whatIfEvent(verb, node),
    groups: verb === "drain" ? groups : [],
    hasFailback: verb === "resume",
  });
}

/** Resume has no prediction, because what-if leaves a paused node paused. */
function whatIfEvent(verb: NodeVerb, node: string): PairAction["question"] {
  return verb === "keep" || verb === "drain" ? { kind: "nodePause", node, mode: verb } : null;
}

function nodeEffects(verb: NodeVerb, cluster: MscsCluster, node: string): Effect[] {
  const peer = peerOf(cluster, node);
  const groups = ownedGroups(cluster, node);
  const noStandby = `Until then, no node can take over from ${peer}.`;
  switch (verb) {
    case "keep":
      return [
        harmless(
          groups.length > 0
            ? `${formatList(groups)} ${groups.length === 1 ? "stays" : "stay"} on ${node}.`
            : `${node} is not running any groups.`,
        ),
        harmless(`No groups can move or fail over to ${node} until it is resumed. ${noStandby}`),
      ];
    case "drain":
      if (!isPeerUp(cluster, node) && groups.length > 0)
        return [
          disruptive(
            `${peer} is not up: ${formatList(groups)} ${groups.length === 1 ? "has" : "have"} nowhere to go and ${groups.length === 1 ? "stops" : "stop"}.`,
          ),
          harmless(`No groups can run on ${node} until it is resumed.`),
        ];
      return [
        ...(groups.length > 0
          ? [
              disruptive(
                `${formatList(groups)} ${groups.length === 1 ? "moves" : "move"} to ${peer}. Clients must reconnect.`,
              ),
            ]
          : []),
        harmless(`No groups can run on ${node} until it is resumed. ${noStandby}`),
      ];
    case "resume":
      return [harmless(`Groups can move and fail over to ${node} again.`)];
    case "evict":
      return [
        disruptive(
          `${node} leaves the pair permanently. Pacemaker and Corosync are stopped on it and their configuration is removed.`,
        ),
        ...(groups.length > 0
          ? [disruptive(`${formatList(groups)} ${groups.length === 1 ? "moves" : "move"} to ${peer} first.`)]
          : []),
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
        harmless(`${peer} starts the groups from ${node}. There is no standby until ${node} is back.`),
      ];
    case "rebuild":
      return [
        disruptive(
          `Pacemaker and Corosync on ${node} are stopped, reconfigured from ${peer}, and restarted.`,
        ),
        harmless(`Groups on ${peer} keep running. ${noStandby}`),
      ];
  }
}

/** Commands that apply to the whole pair. */
export type PairVerb = "maintenanceOn" | "maintenanceOff" | "revert" | "clear";

export function pairVerbBlockedBy(verb: PairVerb, cluster: MscsCluster): string | null {
  const blocked = objectBlockedBy(cluster, "pair", cluster.name);
  if (blocked) return blocked;
  const isOn = cluster.view?.isMaintenance === true;
  if (verb === "maintenanceOn" && isOn) return `${cluster.name} is already in maintenance mode.`;
  if (verb === "maintenanceOff" && !isOn) return `${cluster.name} is not in maintenance mode.`;
  if (verb === "revert" && cluster.drift.length === 0) return "The pair already matches the fleet file.";
  return null;
}

export function wholePairAction(verb: PairVerb, cluster: MscsCluster): PairAction {
  const object = { kind: "pair", name: cluster.name } as const;
  const lead = `Pair ${cluster.name}.`;
  switch (verb) {
    case "maintenanceOn":
      return pairAction(cluster, {
        verb: "maintenance",
        object,
        title: `Put ${cluster.name} in maintenance mode`,
        button: "Enter maintenance mode",
        lead,
        mode: "on",
        lines: [
          disruptive("Pacemaker stops monitoring. Failures go undetected and groups do not fail over."),
          harmless("Resources keep running, and you can restart or update Pacemaker and Corosync."),
        ],
      });
    case "maintenanceOff":
      return pairAction(cluster, {
        verb: "maintenance",
        object,
        title: `Take ${cluster.name} out of maintenance mode`,
        button: "Exit maintenance mode",
        lead,
        mode: "off",
        lines: [harmless("Pacemaker checks every resource and starts any that stopped in the meantime.")],
      });
    case "revert":
      return pairAction(cluster, {
        verb: "revert",
        object,
        title: `Revert ${cluster.name} to the fleet file`,
        button: "Revert",
        lead,
        typed: cluster.name,
        confirm: true,
        lines: [
          disruptive(
            "The deployed policy overwrites manual changes. Groups may move or restart immediately.",
          ),
          harmless("Objects that Bulkhead does not manage are left unchanged."),
        ],
      });
    case "clear":
      return pairAction(cluster, {
        verb: "clear",
        object,
        title: `Clear all failures in ${cluster.name}`,
        button: "Clear failures",
        lead,
        lines: [
          harmless(
            "Failures of all resources are cleared on both nodes. Pacemaker then tries to start the failed resources.",
          ),
        ],
      });
  }
}
