/** A policy may only say what the agent of the node understands (B-agent). */

import {
  httpsProbes,
  namedSecrets,
  neededFor,
  neededForType,
  portLists,
  renumbering,
} from "../agent-features.ts";
import type { Refusal } from "../fleet/index.ts";
import {
  groupFields,
  linksOf,
  type MscsResource,
  pairFields,
  resourceFields,
  resourceType,
  restartFields,
} from "../mscs/index.ts";
import { secretsUsedBy } from "../secrets/index.ts";
import { clusterFields, hostFields, probeFields, ruleFields } from "../wlbs/index.ts";
import type { Policies } from "./clusters.ts";
import { refusal } from "./refuse.ts";
import type { Intent, Inventory, RuleIntent } from "./types.ts";

interface Need {
  feature: string;
  /** The nodes that must understand it. */
  users: string[];
}

export function checkAgents(intent: Intent, inventory: Inventory): Refusal[] {
  return unmet(needs(intent), inventory);
}

/** Older agents can give a replaced node a new address, but cannot move both nodes to another network. */
export function checkRenumbering(before: Policies, after: Policies, inventory: Inventory): Refusal[] {
  const users = Object.keys(after).filter((node) => {
    const [old, now] = [before[node], after[node]];
    if (old?.service !== "mscs" || now?.service !== "mscs" || now.mscs.engine !== "made") return false;
    const links = linksOf(now.mscs);
    return linksOf(old.mscs).some((link, number) => {
      const next = links[number];
      return link && next && !link.some((address) => next.includes(address));
    });
  });
  return unmet([{ feature: renumbering, users }], inventory);
}

function unmet(needed: readonly Need[], { nodes }: Inventory): Refusal[] {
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
          message: `The ${isOne ? "agent" : "agents"} of ${old.join(", ")} ${isOne ? "does" : "do"} not know ${feature}`,
          reason: "An agent refuses a policy that it does not understand, and keeps the previous one.",
          cure: `Update ${isOne ? "it" : "them"} first: run the install command on ${old.join(", ")}.`,
        },
      ),
    ];
  });
}

/** What the intent uses, and the nodes that must understand it. */
function needs(intent: Intent): Need[] {
  const clusters = Object.values(intent.wlbs).map((cluster) => ({
    users: Object.keys(cluster.hosts),
    features: [
      ...neededFor(clusterFields, cluster),
      ...neededForSecrets(cluster.rules),
      ...Object.values(cluster.hosts).flatMap((host) => neededFor(hostFields, host)),
      ...Object.values(cluster.rules).flatMap(featuresOfRule),
    ],
  }));
  const pairs = Object.values(intent.mscs).map((pair) => ({
    users: pair.nodes,
    features: [
      ...neededFor(pairFields, pair),
      ...neededForSecrets(pair),
      ...Object.values(pair.groups).flatMap((group) => [
        ...neededFor(groupFields, group),
        ...group.resources.flatMap(featuresOfResource),
      ]),
    ],
  }));
  const all = [...clusters, ...pairs];
  return [...new Set(all.flatMap(({ features }) => features))].map((feature) => ({
    feature,
    users: all.filter(({ features }) => features.includes(feature)).flatMap(({ users }) => users),
  }));
}

const neededForSecrets = (part: object) => (secretsUsedBy(part).length > 0 ? [namedSecrets] : []);

function featuresOfResource(resource: MscsResource): string[] {
  return [
    ...neededForType(resource.type),
    ...neededFor(resourceType(resource.type).fields, resource),
    ...neededFor(resourceFields, resource),
    ...neededFor(restartFields, resource.restart),
  ];
}

function featuresOfRule(rule: RuleIntent): string[] {
  const { probe } = rule;
  const isHttps = probe?.check.kind === "http" && probe.check.tls !== undefined;
  return [
    ...neededFor(ruleFields, rule),
    ...(probe === null ? [] : neededFor(probeFields, probe)),
    ...(isHttps ? [httpsProbes] : []),
    ...(rule.morePorts === undefined ? [] : [portLists]),
  ];
}
