/** B-agent: a policy may only use fields that the node's agent can read. */

import { fixBy } from "../../fixes/fix.ts";
import { agentLevelFor, currentAgentLevel, defineMessages } from "../../fleet/index.ts";
import { pairShape } from "../../mscs/index.ts";
import { clusterShape } from "../../wlbs/index.ts";
import { named, type RefusalMessage, refusal } from "../refusals.ts";
import type { Intent, Inventory } from "../types.ts";

const say = defineMessages({
  "older-agent": (node: string) =>
    refusal("B-agent", named("node", node), {
      message: `The agent on ${node} is too old for these settings`,
      reason: "An agent rejects a policy that it does not understand and keeps the previous one.",
      ...fixBy("Update the agent first", { kind: "updateAgent", node }),
    }),
});

/** Whether an agent of this level can read the policy that the intent gives its node. */
export function canReadPolicy({ wlbs, mscs }: Intent, node: string, level: number): boolean {
  if (level >= currentAgentLevel) return true;
  const cluster = Object.values(wlbs).find(({ hosts }) => Object.hasOwn(hosts, node));
  const pair = Object.values(mscs).find(({ nodes }) => nodes.includes(node));
  return level >= Math.max(agentLevelFor(clusterShape, cluster), agentLevelFor(pairShape, pair));
}

/** An offline node doesn't count, or a dead machine would block every plan. It gets its policy once it is back and updated. */
export function checkAgents(intent: Intent, { nodes }: Inventory): RefusalMessage[] {
  return nodes
    .filter(
      ({ name, online, agentLevel = currentAgentLevel }) =>
        online && !canReadPolicy(intent, name, agentLevel),
    )
    .map(({ name }) => say("older-agent", name));
}
