/** The roles of each machine, and how to undo the edit that gave it one. */

import { formatList, getOwn, unusedPacemakerFix } from "../../fleet/index.ts";
import { mapFenceNodes } from "../../mscs/index.ts";
import { type NodeRole, nodeRoles } from "../intent-queries.ts";
import type { Intent } from "../types.ts";
import { compareUses, type DeclaredUse, type Fleet, type Use } from "./use.ts";

type RoleUse = DeclaredUse & { at: NodeRole };

export function machineUses({ intent, inventory, deployed }: Fleet): Use[] {
  const usesIn = (source: Intent) => nodeRoles(source).map((at) => roleUse(at, deployed));
  const declared = compareUses(usesIn(intent), usesIn(deployed), ({ at }, draft) =>
    putBack(draft, deployed, at),
  );
  const managed = new Set(nodeRoles(deployed).map(({ node, role }) => `${node} ${role}`));
  const unmanaged = inventory.nodes.flatMap(({ name, servicesSeen }) =>
    servicesSeen
      .filter((tier) => !managed.has(`${name} ${tier}`))
      .map(
        (tier): Use => ({
          subject: name,
          state: "current",
          tier,
          role: `set up to run ${tier === "mscs" ? "Corosync or Pacemaker" : "the WLBS data plane"}`,
          path: null,
          objects: [],
          isDaemon: true,
          ...(tier === "mscs" ? { alternative: unusedPacemakerFix(name) } : {}),
        }),
      ),
  );
  return [...declared, ...unmanaged];
}

function roleUse(at: NodeRole, deployed: Intent): RoleUse {
  const { node, role, cluster } = at;
  if (role === "wlbs")
    return {
      at,
      subject: node,
      tier: "wlbs",
      role: `a host of cluster ${cluster}`,
      path: ["wlbs", cluster, "hosts", node],
      objects: [["wlbs-cluster", cluster]],
      undo: (draft) => removeHost(draft, deployed, at),
    };
  const common = {
    at,
    subject: node,
    tier: "mscs",
    objects: [["mscs-cluster", cluster]],
  } satisfies Partial<RoleUse>;
  if (role === "mscs")
    return {
      ...common,
      role: `a node of pair ${cluster}`,
      path: ["mscs", cluster, "nodes", node],
      undo: (draft) => removeMember(draft, deployed, at),
    };
  return {
    ...common,
    role: `the witness of pair ${cluster}`,
    path: ["mscs", cluster, "witness"],
    shares: "witness",
    undo: (draft) => removeWitness(draft, deployed, at),
  };
}

function removeHost(draft: Intent, deployed: Intent, { node, cluster }: NodeRole): string | null {
  const wlbs = getOwn(draft.wlbs, cluster);
  const host = getOwn(wlbs?.hosts, node);
  if (!wlbs || !host) return null;
  const [former = null, formerHost] =
    Object.entries(getOwn(deployed.wlbs, cluster)?.hosts ?? {}).find(
      ([name, { id, dedicatedIp }]) =>
        !Object.hasOwn(wlbs.hosts, name) && (id === host.id || dedicatedIp === host.dedicatedIp),
    ) ?? [];
  wlbs.hosts = withKey(formerHost ? { ...wlbs.hosts, [node]: formerHost } : wlbs.hosts, node, former);
  const naming = Object.entries(wlbs.rules).filter(([, { weights, priorities }]) =>
    Object.hasOwn({ ...weights, ...priorities }, node),
  );
  for (const [, rule] of naming) {
    rule.weights &&= withKey(rule.weights, node, former);
    rule.priorities &&= withKey(rule.priorities, node, former);
  }
  const places = formatList([`wlbs.${cluster}.hosts`, ...naming.map(([name]) => `rule ${name}`)]);
  if (!formerHost) return `Remove ${node} from ${places}. To add a host, use another machine.`;
  const address =
    formerHost.dedicatedIp === host.dedicatedIp ? "" : `, with dedicatedIp ${formerHost.dedicatedIp}`;
  return `Change ${node} back to ${former} in ${places}${address}.`;
}

function removeMember(draft: Intent, deployed: Intent, { node, cluster }: NodeRole): string | null {
  const pair = getOwn(draft.mscs, cluster);
  if (!pair) return null;
  const isExtra = pair.nodes.length > 2;
  const missing = getOwn(deployed.mscs, cluster)?.nodes.find((name) => !pair.nodes.includes(name));
  const former = isExtra ? null : (missing ?? null);
  const replaced = (names: string[]) => names.flatMap((name) => (name === node ? (former ?? []) : name));
  pair.nodes = replaced(pair.nodes);
  if (pair.fencing) pair.fencing = mapFenceNodes(pair.fencing, (own) => withKey(own, node, former));
  for (const group of Object.values(pair.groups)) {
    group.preferredOwners = replaced(group.preferredOwners);
    for (const resource of group.resources) resource.possibleOwners = replaced(resource.possibleOwners);
  }
  if (former !== null) return `Change ${node} back to ${former} under mscs.${cluster}.`;
  return isExtra
    ? `Remove ${node} from mscs.${cluster}.`
    : `Replace ${node} with another machine under mscs.${cluster}.`;
}

function removeWitness(draft: Intent, deployed: Intent, { cluster }: NodeRole): string | null {
  const pair = getOwn(draft.mscs, cluster);
  if (!pair) return null;
  pair.witness = getOwn(deployed.mscs, cluster)?.witness ?? null;
  return pair.witness === null
    ? `Set mscs.${cluster}.witness to a machine that is neither a host nor a node of a pair.`
    : `Change mscs.${cluster}.witness back to ${pair.witness}.`;
}

/** Returns null if the machine's place is gone or has been filled. */
function putBack(draft: Intent, deployed: Intent, { node, role, cluster }: NodeRole): string | null {
  const [wlbs, pair] = [getOwn(draft.wlbs, cluster), getOwn(draft.mscs, cluster)];
  const host = getOwn(getOwn(deployed.wlbs, cluster)?.hosts, node);
  if (role === "wlbs" && wlbs && host && Object.values(wlbs.hosts).every(({ id }) => id !== host.id)) {
    wlbs.hosts[node] = host;
    return `Put ${node} back in wlbs.${cluster}.hosts.`;
  }
  if (role !== "mscs" || !pair || pair.nodes.length >= 2) return null;
  pair.nodes.push(node);
  return `Put ${node} back in mscs.${cluster}.nodes.`;
}

/** Renames a key in place, or removes it if `to` is null. */
function withKey<T>(record: Record<string, T>, from: string, to: string | null): Record<string, T> {
  return Object.fromEntries(
    Object.entries(record).flatMap(([key, value]) => {
      const name = key === from ? to : key;
      return name === null ? [] : [[name, value] as const];
    }),
  );
}
