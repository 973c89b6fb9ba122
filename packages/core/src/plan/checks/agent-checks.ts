/** B-agent: a policy may only use features that the node's agent supports. */

import { namedSecrets, renumbering } from "../../agent-features.ts";
import { defineMessages, getOwn, type Shape, usedFeatures } from "../../fleet/index.ts";
import {
  hasWitnessTerm,
  linksOf,
  managedDatabases,
  pairShape,
  takeoverWithoutFencing,
} from "../../mscs/index.ts";
import { secretsUsedBy } from "../../secrets/index.ts";
import { clusterShape } from "../../wlbs/index.ts";
import type { Policies } from "../clusters.ts";
import { nodeNamed } from "../intent-queries.ts";
import { named, type RefusalMessage, refusal } from "../refusals.ts";
import type { Intent, Inventory } from "../types.ts";

interface RequiredFeature {
  feature: string;
  /** The nodes whose agents must support the feature. */
  users: string[];
}

const say = defineMessages({
  "unsupported-feature": (nodes: string[], feature: string) => {
    const [agents, does] = nodes.length === 1 ? ["agent", "does"] : ["agents", "do"];
    return refusal("B-agent", named("node", ...nodes), {
      message: `The ${agents} on ${nodes.join(", ")} ${does} not support ${feature}`,
      reason: "An agent rejects a policy that it does not understand and keeps the previous one.",
      fix: `Update the ${agents} first: run the install command on ${nodes.join(", ")}.`,
    });
  },
});

export function checkAgents(intent: Intent, inventory: Inventory): RefusalMessage[] {
  return checkSupport(requiredFeatures(intent), inventory);
}

/** Older agents can give a replaced node a new address, but cannot move both nodes to another network. */
export function checkRenumbering(before: Policies, after: Policies, inventory: Inventory): RefusalMessage[] {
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

function checkSupport(needed: readonly RequiredFeature[], inventory: Inventory): RefusalMessage[] {
  return needed.flatMap(({ feature, users }) => {
    const old = users.filter((name) => {
      const node = nodeNamed(inventory, name);
      return node !== undefined && !(node.understands ?? []).includes(feature);
    });
    return old.length === 0 ? [] : say("unsupported-feature", old, feature);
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
    witness === null || !Object.values(groups).some(hasWitnessTerm)
      ? []
      : [{ users: [witness], features: [takeoverWithoutFencing] }],
  );
  const backupMachines = Object.values(intent.mscs)
    .flatMap(({ groups }) => Object.values(groups))
    .flatMap(({ backup }) =>
      backup?.machine ? [{ users: [backup.machine], features: [managedDatabases] }] : [],
    );
  const all = [...clusters, ...pairs, ...witnesses, ...backupMachines];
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
