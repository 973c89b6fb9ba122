/** B-agent: a policy may only use features that the node's agent supports. */

import { namedSecrets, renumbering } from "../../agent-features.ts";
import { getOwn, type Refusal, type Shape, usedFeatures } from "../../fleet/index.ts";
import { linksOf, pairShape, takeoverWithoutFencing, waitsForFencing } from "../../mscs/index.ts";
import { secretsUsedBy } from "../../secrets/index.ts";
import { clusterShape } from "../../wlbs/index.ts";
import type { Policies } from "../clusters.ts";
import { refusal } from "../refusals.ts";
import type { Intent, Inventory } from "../types.ts";

interface RequiredFeature {
  feature: string;
  /** The nodes whose agents must support the feature. */
  users: string[];
}

export function checkAgents(intent: Intent, inventory: Inventory): Refusal[] {
  return checkSupport(requiredFeatures(intent), inventory);
}

/** Older agents can give a replaced node a new address, but cannot move both nodes to another network. */
export function checkRenumbering(before: Policies, after: Policies, inventory: Inventory): Refusal[] {
  const users = Object.keys(after).filter((node) => {
    const [old, now] = [getOwn(before, node), getOwn(after, node)];
    if (old?.service !== "mscs" || now?.service !== "mscs" || now.mscs.engine !== "made") return false;
    const links = linksOf(now.mscs);
    return linksOf(old.mscs).some((link, number) => {
      const next = links[number];
      return link && next && !link.some((address) => next.includes(address));
    });
  });
  return checkSupport([{ feature: renumbering, users }], inventory);
}

function checkSupport(needed: readonly RequiredFeature[], { nodes }: Inventory): Refusal[] {
  return needed.flatMap(({ feature, users }) => {
    const old = users.filter((name) => {
      const node = nodes.find((row) => row.name === name);
      return node !== undefined && !(node.understands ?? []).includes(feature);
    });
    if (old.length === 0) return [];
    const isOne = old.length === 1;
    return [
      refusal(
        "B-agent",
        old.map((name) => ["node", name]),
        {
          message: `The ${isOne ? "agent" : "agents"} on ${old.join(", ")} ${isOne ? "does" : "do"} not support ${feature}`,
          reason: "An agent rejects a policy that it does not understand and keeps the previous one.",
          cure: `Update the ${isOne ? "agent" : "agents"} first: run the install command on ${old.join(", ")}.`,
        },
      ),
    ];
  });
}

/** The features that the intent uses, each with the nodes that must support it. */
function requiredFeatures(intent: Intent): RequiredFeature[] {
  const clusters = Object.values(intent.wlbs).map((cluster) => ({
    users: Object.keys(cluster.hosts),
    features: [...featuresUsedBy(clusterShape, cluster), ...secretFeatures(cluster.rules)],
  }));
  const pairs = Object.values(intent.mscs).map((pair) => ({
    users: pair.nodes,
    features: [...featuresUsedBy(pairShape, pair), ...secretFeatures(pair)],
  }));
  const witnesses = Object.values(intent.mscs).flatMap(({ witness, groups }) =>
    witness === null || Object.values(groups).every(waitsForFencing)
      ? []
      : [{ users: [witness], features: [takeoverWithoutFencing] }],
  );
  const all = [...clusters, ...pairs, ...witnesses];
  return [...new Set(all.flatMap(({ features }) => features))].map((feature) => ({
    feature,
    users: [
      ...new Set(all.filter(({ features }) => features.includes(feature)).flatMap(({ users }) => users)),
    ],
  }));
}

const secretFeatures = (part: object) => (secretsUsedBy(part).length > 0 ? [namedSecrets] : []);

const featuresUsedBy = (shape: Shape, value: object): string[] =>
  usedFeatures(shape, value).map(({ feature }) => feature);
