/** Name checks for the fleet file (see fleet/names.ts). Nodes are matched case-insensitively, and no two names may differ only in case. */

import { duplicateNames, findName, mapValues, type Refusal } from "../fleet/index.ts";
import { mapFenceNodes } from "../mscs/index.ts";
import { refusal, warning } from "./refusals.ts";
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
  return { ...cluster, hosts: mapKeys(cluster.hosts, named), rules: mapValues(cluster.rules, withNames) };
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

/** A set of names that must be unique, and the kind of object that they name. */
interface Scope {
  path: string;
  what: string;
  names: string[];
}

/** Intents from older plans may lack sections that were added later. */
function scopesOf({ wlbs, mscs }: Intent): Scope[] {
  const scope = (path: string, what: string, record: object | undefined) => ({
    path,
    what,
    names: Object.keys(record ?? {}),
  });
  return [
    scope("wlbs", "WLBS clusters", wlbs),
    scope("mscs", "MSCS pairs", mscs),
    ...Object.entries(wlbs).flatMap(([name, cluster]) => [
      scope(`wlbs.${name}.hosts`, `hosts of ${name}`, cluster.hosts),
      scope(`wlbs.${name}.rules`, `port rules of ${name}`, cluster.rules),
    ]),
    ...Object.entries(mscs).flatMap(([name, pair]) => [
      scope(`mscs.${name}.networks`, `networks of ${name}`, pair.networks),
      scope(`mscs.${name}.groups`, `groups of ${name}`, pair.groups),
      ...Object.entries(pair.groups).map(([group, { resources }]) => ({
        path: `mscs.${name}.groups.${group}.resources`,
        what: `resources of group ${group}`,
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
export function checkSameNames(intent: Intent, inventory: Inventory): Refusal[] {
  const deployed = new Set(inventory.inForce?.names);
  return scopesOf(intent).flatMap(({ path, what, names }) =>
    duplicateNames(names).map(({ name, earlier }) => {
      const isDeployed = [name, earlier].every((each) => deployed.has(`${path}.${each}`));
      return (isDeployed ? warning : refusal)("B-name", [["fleet", `${path}.${name}`]], {
        about: [earlier],
        message: `Two ${what} have the same name: ${earlier} and ${name}`,
        reason: "Names that differ only in case are too easy to confuse.",
        cure: "Rename the one that you added. Renaming a deployed one removes it and creates a new one.",
      });
    }),
  );
}

/** Commands accept a host's name or its ID, so a name must not equal another host's ID. */
export function checkNumericNames(intent: Intent): Refusal[] {
  return Object.entries(intent.wlbs).flatMap(([cluster, { hosts }]) =>
    Object.keys(hosts).flatMap((name) => {
      const other = Object.entries(hosts).find(([node, { id }]) => node !== name && String(id) === name);
      if (other === undefined) return [];
      return [
        refusal(
          "B-name",
          [
            ["wlbs-cluster", cluster],
            ["wlbs-host", name],
          ],
          {
            about: [other[0]],
            message: `The name of host ${name} is the host ID of ${other[0]} in ${cluster}`,
            reason: `Commands accept a host's name or its ID, so ${cluster}:${name} would be ambiguous.`,
            cure: `Give ${name} the ID ${name}, or give ${other[0]} a different ID.`,
          },
        ),
      ];
    }),
  );
}
