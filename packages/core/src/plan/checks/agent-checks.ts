/** B-agent: a policy may only use fields that the node's agent can read. */

import { fixBy } from "../../fixes/fix.ts";
import { agentLevelFor, defineMessages } from "../../fleet/index.ts";
import { pairShape } from "../../mscs/index.ts";
import { clusterShape } from "../../wlbs/index.ts";
import { nodeNamed } from "../intent-queries.ts";
import { named, type RefusalMessage, refusal } from "../refusals.ts";
import type { Intent, Inventory } from "../types.ts";

const say = defineMessages({
  "older-agent": (node: string, cluster: string) =>
    refusal("B-agent", named("node", node), {
      message: `The agent on ${node} is too old for the settings of ${cluster}`,
      reason: "An agent rejects a policy that it does not understand and keeps the previous one.",
      ...fixBy("Update the agent first", { kind: "updateAgent", node }),
    }),
});

/** The agent level that each host of a cluster and each node of a pair needs to read its policy. */
export function neededAgentLevels({
  wlbs,
  mscs,
}: Intent): { node: string; cluster: string; level: number }[] {
  const members = (cluster: string, nodes: readonly string[], level: number) =>
    nodes.map((node) => ({ node, cluster, level }));
  return [
    ...Object.entries(wlbs).flatMap(([name, cluster]) =>
      members(name, Object.keys(cluster.hosts), agentLevelFor(clusterShape, cluster)),
    ),
    ...Object.entries(mscs).flatMap(([name, pair]) =>
      members(name, pair.nodes, agentLevelFor(pairShape, pair)),
    ),
  ];
}

/** An offline node doesn't count, or a dead machine would block every plan. It gets its policy once it is back and updated. */
export function checkAgents(intent: Intent, inventory: Inventory): RefusalMessage[] {
  return neededAgentLevels(intent).flatMap(({ node, cluster, level }) => {
    const { online, agentLevel = level } = nodeNamed(inventory, node) ?? {};
    return online && agentLevel < level ? say("older-agent", node, cluster) : [];
  });
}
