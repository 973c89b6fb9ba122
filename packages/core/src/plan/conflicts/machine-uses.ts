/** The roles of each machine, and how to undo the edit that gave it one. */

import {
  defineMessages,
  formatList,
  getOwn,
  type Message,
  type Service,
  unusedPacemakerFix,
} from "../../fleet/index.ts";
import { mapFenceNodes } from "../../mscs/index.ts";
import { type NodeRole, nodeRoles } from "../intent-queries.ts";
import type { Intent } from "../types.ts";
import { compareUses, type DeclaredUse, type Fleet, type Use } from "./use.ts";

type RoleUse = DeclaredUse & { at: NodeRole };

const say = defineMessages({
  "wlbs-role": (cluster: string) => `a host of cluster ${cluster}`,
  "mscs-role": (pair: string) => `a node of pair ${pair}`,
  "witness-role": (pair: string) => `the witness of pair ${pair}`,
  daemon: (tier: Service) =>
    `set up to run ${tier === "mscs" ? "Corosync or Pacemaker" : "the WLBS data plane"}`,

  "unused-pacemaker": unusedPacemakerFix,
  "remove-host": (at: NodeRole, rules: string[]) =>
    `Remove ${at.node} from ${hostPlaces(at, rules)}. To add a host, use another machine.`,
  "restore-host": (at: NodeRole, rules: string[], former: { name: string; dedicatedIp: string | null }) =>
    `Change ${at.node} back to ${former.name} in ${hostPlaces(at, rules)}${former.dedicatedIp === null ? "" : `, with dedicatedIp ${former.dedicatedIp}`}.`,
  "restore-member": (node: string, pair: string, former: string) =>
    `Change ${node} back to ${former} under mscs.${pair}.`,
  "remove-member": (node: string, pair: string) => `Remove ${node} from mscs.${pair}.`,
  "replace-member": (node: string, pair: string) =>
    `Replace ${node} with another machine under mscs.${pair}.`,
  "reset-witness": (pair: string, former: string | null) =>
    former === null
      ? `Set mscs.${pair}.witness to a machine that is neither a host nor a node of a pair.`
      : `Change mscs.${pair}.witness back to ${former}.`,
  "put-host-back": (node: string, cluster: string) => `Put ${node} back in wlbs.${cluster}.hosts.`,
  "put-member-back": (node: string, pair: string) => `Put ${node} back in mscs.${pair}.nodes.`,
});

const hostPlaces = ({ cluster }: NodeRole, rules: string[]): string =>
  formatList([`wlbs.${cluster}.hosts`, ...rules.map((name) => `rule ${name}`)]);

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
          role: say("daemon", tier),
          path: null,
          objects: [],
          isDaemon: true,
          ...(tier === "mscs" ? { alternative: say("unused-pacemaker", name) } : {}),
        }),
      ),
  );
  return [...declared, ...unmanaged];
}

function roleUse(at: NodeRole, deployed: Intent): RoleUse {
  const { node, role, cluster } = at;
  const tier = role === "wlbs" ? "wlbs" : "mscs";
  const remove = { wlbs: removeHost, mscs: removeMember, witness: removeWitness }[role];
  const keys = { wlbs: ["hosts", node], mscs: ["nodes", node], witness: ["witness"] }[role];
  return {
    at,
    subject: node,
    tier,
    role: say(`${role}-role`, cluster),
    path: [tier, cluster, ...keys],
    objects: [[`${tier}-cluster`, cluster]],
    ...(role === "witness" && { shares: "witness" }),
    undo: (draft) => remove(draft, deployed, at),
  };
}

function removeHost(draft: Intent, deployed: Intent, at: NodeRole): Message | null {
  const { node, cluster } = at;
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
  const rules = naming.map(([name]) => name);
  if (former === null || !formerHost) return say("remove-host", at, rules);
  const dedicatedIp = formerHost.dedicatedIp === host.dedicatedIp ? null : formerHost.dedicatedIp;
  return say("restore-host", at, rules, { name: former, dedicatedIp });
}

function removeMember(draft: Intent, deployed: Intent, { node, cluster }: NodeRole): Message | null {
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
  if (former !== null) return say("restore-member", node, cluster, former);
  return say(isExtra ? "remove-member" : "replace-member", node, cluster);
}

function removeWitness(draft: Intent, deployed: Intent, { cluster }: NodeRole): Message | null {
  const pair = getOwn(draft.mscs, cluster);
  if (!pair) return null;
  pair.witness = getOwn(deployed.mscs, cluster)?.witness ?? null;
  return say("reset-witness", cluster, pair.witness);
}

/** Returns null if the machine's place is gone or has been filled. */
function putBack(draft: Intent, deployed: Intent, { node, role, cluster }: NodeRole): Message | null {
  const [wlbs, pair] = [getOwn(draft.wlbs, cluster), getOwn(draft.mscs, cluster)];
  const host = getOwn(getOwn(deployed.wlbs, cluster)?.hosts, node);
  if (role === "wlbs" && wlbs && host && Object.values(wlbs.hosts).every(({ id }) => id !== host.id)) {
    wlbs.hosts[node] = host;
    return say("put-host-back", node, cluster);
  }
  if (role !== "mscs" || !pair || pair.nodes.length >= 2) return null;
  pair.nodes.push(node);
  return say("put-member-back", node, cluster);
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
