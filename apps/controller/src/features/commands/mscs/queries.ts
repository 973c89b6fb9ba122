/** Read-only queries about pairs: history, drift, unmanaged pairs, adoption and resource agents. */

import type { ApiContext, ForeignPairRow, InstalledAgent } from "@bulkhead/api";
import { findName, type Refusal } from "@bulkhead/core/fleet";
import { enrolledNames, type MscsPolicy } from "@bulkhead/core/mscs";
import { readAdoption, readAgentForm, readDrift, readInstalledAgents } from "@bulkhead/protocol";
import { formatPair } from "@bulkhead/spec";
import { lastInventory } from "../../../base/reports/last-inventory.ts";
import { failoversWithOutages } from "./failover-outages.ts";
import {
  askNode,
  askPair,
  type MscsServiceOptions,
  pairOf,
  pairUnreachable,
  respondingNodes,
} from "./pairs.ts";

type PairQueries = Pick<
  ApiContext["mscs"],
  "history" | "drift" | "foreign" | "adoption" | "agents" | "agentForm"
>;

/** Reading the metadata runs every installed resource agent once. */
const agentsTimeoutMs = 60_000;

export function pairQueries(options: MscsServiceOptions): PairQueries {
  const { fleetCache } = options;
  return {
    async history({ cluster, group, before, limit }) {
      const policy = pairOf(fleetCache, cluster);
      const rows = await failoversWithOutages(options, { pair: cluster, group, before, limit });
      // A removed pair keeps its history.
      return "missing" in policy && rows.length === 0 ? policy : rows;
    },
    async drift(cluster) {
      const policy = pairOf(fleetCache, cluster);
      if ("missing" in policy) return policy;
      const answer = await askPair(options, policy, {
        verb: "mscs.drift",
        args: { cluster, policy: JSON.stringify(policy) },
        read: readDrift,
      });
      return "refusals" in answer ? answer : { cluster, ...answer.value };
    },
    foreign: async () => foreignPairs(options),
    async adoption(wanted) {
      const names = fleetCache.nodes.map(({ name }) => name);
      const node = findName(names, wanted);
      if (node === null)
        return { missing: `Node ${wanted}`, fix: `Enrolled nodes: ${names.join(", ") || "none"}.` };
      const args = { enrolledAs: JSON.stringify(enrolledAs(options, node)) };
      const answer = await askNode(options, node, { verb: "mscs.adoption", args, read: readAdoption });
      if ("refusal" in answer) return { refusals: [answer.refusal] };
      const { policy, ...report } = answer.value;
      return { ...report, fleetFile: policy ? formatPair(policy) : "" };
    },
    async agents(cluster) {
      const policy = pairOf(fleetCache, cluster);
      return "missing" in policy ? policy : await installedOnAll(options, policy);
    },
    async agentForm({ cluster, agent }) {
      const policy = pairOf(fleetCache, cluster);
      if ("missing" in policy) return policy;
      const question = { verb: "mscs.agents" as const, args: { agent }, read: readAgentForm };
      const answer = await askPair(options, policy, question);
      return "refusals" in answer ? answer : answer.value;
    },
  };
}

/** Maps the Pacemaker node names of this node's pair to their enrolled names. */
function enrolledAs({ fleetCache, live }: MscsServiceOptions, node: string): Record<string, string> {
  const enrolled = fleetCache.nodes.map((row) => {
    const { hostname = "", addresses = [] } = lastInventory(row, live) ?? {};
    return { name: row.name, hostname, addresses };
  });
  return enrolledNames(live.get(node)?.inventory?.foreignPair?.nodes ?? [], enrolled);
}

function foreignPairs({ fleetCache, live }: MscsServiceOptions): ForeignPairRow[] {
  const rows = new Map<string, ForeignPairRow>();
  for (const { name } of fleetCache.nodes) {
    const entry = live.get(name);
    const pair = entry?.inventory?.foreignPair ?? null;
    if (!entry || !pair) continue;
    // Two unmanaged pairs can have the same name, so the key includes their members.
    const key = `${pair.cluster} ${pair.nodes.map((node) => node.name).join()}`;
    const row = rows.get(key);
    const isNewer = (entry.lastSeenAt ?? 0) >= (row?.at ?? 0);
    rows.set(key, {
      nodes: [...(row?.nodes ?? []), name],
      cluster: pair.cluster,
      pair: isNewer ? pair : (row?.pair ?? pair),
      at: isNewer ? entry.lastSeenAt : (row?.at ?? null),
    });
  }
  return [...rows.values()];
}

/** Lists the agents that every responding node has, because a resource must be able to run on either node. */
async function installedOnAll(
  options: MscsServiceOptions,
  policy: MscsPolicy,
): Promise<InstalledAgent[] | { refusals: Refusal[] }> {
  const nodes = await respondingNodes(options, policy);
  if (nodes.length === 0) return { refusals: [pairUnreachable(policy.cluster)] };
  const question = {
    verb: "mscs.agents" as const,
    args: {},
    read: readInstalledAgents,
    timeoutMs: agentsTimeoutMs,
  };
  const answers = await Promise.all(nodes.map((node) => askNode(options, node, question)));
  const refusals = answers.flatMap((answer) => ("refusal" in answer ? [answer.refusal] : []));
  if (refusals.length > 0) return { refusals };
  const [first = [], ...others] = answers.flatMap((answer) => ("value" in answer ? [answer.value] : []));
  const sets = others.map((list) => new Set(list.map(({ agent }) => agent)));
  return first.filter(({ agent }) => sets.every((set) => set.has(agent)));
}
