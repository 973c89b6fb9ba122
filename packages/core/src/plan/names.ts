/** Name checks for the fleet file (see fleet/names.ts). Nodes are matched case-insensitively, and no two names may differ only in case. */

import {
  defineMessages,
  duplicateNames,
  findName,
  type Message,
  mapValues,
  render,
  type Service,
} from "../fleet/index.ts";
import { mapFenceNodes } from "../mscs/index.ts";
import { eachCluster, hostObjects } from "./checks/iteration.ts";
import { type RefusalMessage, refusal, warnIf } from "./refusals.ts";
import type { Intent, Inventory, MscsIntent, RuleIntent, WlbsIntent } from "./types.ts";

/** Replaces node names with their enrolled spelling: WEB-2 in the file becomes web-2. */
export function withEnrolledNames(intent: Intent, inventory: Inventory): Intent {
  const enrolled = inventory.nodes.map(({ name }) => name);
  const exact = new Set(enrolled);
  const named = (name: string) => (exact.has(name) ? name : (findName(enrolled, name) ?? name));
  return {
    wlbs: mapValues(intent.wlbs, (cluster) => withHosts(cluster, named)),
    mscs: mapValues(intent.mscs, (pair) => withMembers(pair, named)),
  };
}

type NameResolver = (name: string) => string;

function withHosts(cluster: WlbsIntent, named: NameResolver): WlbsIntent {
  const withNames = (rule: RuleIntent): RuleIntent => ({
    ...rule,
    weights: rule.weights && mapKeys(rule.weights, named),
    priorities: rule.priorities && mapKeys(rule.priorities, named),
  });
  const workers =
    cluster.workers &&
    mapValues(cluster.workers, (worker) => ({
      ...worker,
      priorities: worker.priorities && mapKeys(worker.priorities, named),
    }));
  return {
    ...cluster,
    hosts: mapKeys(cluster.hosts, named),
    rules: mapValues(cluster.rules, withNames),
    ...(workers && { workers }),
  };
}

function withMembers(pair: MscsIntent, named: NameResolver): MscsIntent {
  const { fencing, witness } = pair;
  return {
    ...pair,
    nodes: pair.nodes.map(named),
    witness: witness === null ? null : named(witness),
    fencing: fencing === null ? null : mapFenceNodes(fencing, (own) => mapKeys(own, named)),
    groups: mapValues(pair.groups, (group) => ({
      ...group,
      preferredOwners: group.preferredOwners.map(named),
      ...(group.backup?.machine && { backup: { ...group.backup, machine: named(group.backup.machine) } }),
      resources: group.resources.map((resource) => ({
        ...resource,
        possibleOwners: resource.possibleOwners.map(named),
      })),
    })),
  };
}

/** Leaves the record unchanged if two keys refer to the same node, so that `checkSameNames` reports them. */
function mapKeys<T>(record: Record<string, T>, named: NameResolver): Record<string, T> {
  const keys = Object.keys(record);
  const isTwice = new Set(keys.map(named)).size < keys.length;
  return isTwice
    ? record
    : Object.fromEntries(Object.entries(record).map(([key, value]) => [named(key), value]));
}

/** A set of names that must be unique. */
interface Scope {
  path: string;
  what: Message;
  names: string[];
}

const scopeName = defineMessages({
  tier: (tier: Service) => (tier === "wlbs" ? "WLBS clusters" : "MSCS pairs"),
  hosts: (cluster: string) => `hosts of ${cluster}`,
  rules: (cluster: string) => `port rules of ${cluster}`,
  workers: (cluster: string) => `port rules or workers of ${cluster}`,
  networks: (pair: string) => `networks of ${pair}`,
  groups: (pair: string) => `groups of ${pair}`,
  resources: (group: string) => `resources of group ${group}`,
});

const say = defineMessages({
  "same-name": ({ path, what }: Scope, name: string, earlier: string) =>
    refusal("B-name", [["fleet", `${path}.${name}`]], {
      about: [earlier],
      message: `Two ${render(what)} have the same name: ${earlier} and ${name}`,
      reason: "Names that differ only in case are too easy to confuse.",
      fix: "Rename the one that you added. Renaming a deployed one removes it and creates a new one.",
    }),
  "name-is-host-id": (cluster: string, name: string, other: string) =>
    refusal("B-name", hostObjects(cluster, name), {
      about: [other],
      message: `The name of host ${name} is the host ID of ${other} in ${cluster}`,
      reason: `Commands accept a host's name or its ID, so ${cluster}:${name} would be ambiguous.`,
      fix: `Give ${name} the ID ${name}, or give ${other} a different ID.`,
    }),
});

/** Intents from older plans may lack sections that were added later. */
function scopesOf({ wlbs, mscs }: Intent): Scope[] {
  const scope = (path: string, what: Message, record: object | undefined) => ({
    path,
    what,
    names: Object.keys(record ?? {}),
  });
  return [
    scope("wlbs", scopeName("tier", "wlbs"), wlbs),
    scope("mscs", scopeName("tier", "mscs"), mscs),
    ...Object.entries(wlbs).flatMap(([name, cluster]) => [
      scope(`wlbs.${name}.hosts`, scopeName("hosts", name), cluster.hosts),
      scope(`wlbs.${name}.rules`, scopeName("rules", name), cluster.rules),
      ...(Object.keys(cluster.workers ?? {}).length === 0
        ? []
        : [
            {
              path: `wlbs.${name}.workers`,
              what: scopeName("workers", name),
              names: [...Object.keys(cluster.rules), ...Object.keys(cluster.workers ?? {})],
            },
          ]),
    ]),
    ...Object.entries(mscs).flatMap(([name, pair]) => [
      scope(`mscs.${name}.networks`, scopeName("networks", name), pair.networks),
      scope(`mscs.${name}.groups`, scopeName("groups", name), pair.groups),
      ...Object.entries(pair.groups).map(([group, { resources }]) => ({
        path: `mscs.${name}.groups.${group}.resources`,
        what: scopeName("resources", group),
        names: resources.map((resource) => resource.name),
      })),
    ]),
  ];
}

/** The full paths of all names, for example `wlbs.web`. */
export function namesIn(intent: Intent): string[] {
  return scopesOf(intent).flatMap(({ path, names }) => names.map((name) => `${path}.${name}`));
}

/** Names that are already deployed only get a warning. Commands then select the exact match. */
export function checkSameNames(intent: Intent, inventory: Inventory): RefusalMessage[] {
  const deployed = new Set(inventory.inForce?.names);
  return scopesOf(intent).flatMap((scope) =>
    duplicateNames(scope.names).map(({ name, earlier }) => {
      const isDeployed = [name, earlier].every((each) => deployed.has(`${scope.path}.${each}`));
      return warnIf(isDeployed, say("same-name", scope, name, earlier));
    }),
  );
}

/** Commands accept a host's name or its ID, so a name must not equal another host's ID. */
export function checkNumericNames(intent: Intent): RefusalMessage[] {
  return eachCluster(intent, (cluster, { hosts }) =>
    Object.keys(hosts).flatMap((name) => {
      const other = Object.entries(hosts).find(([node, { id }]) => node !== name && String(id) === name);
      return other ? say("name-is-host-id", cluster, name, other[0]) : [];
    }),
  );
}
