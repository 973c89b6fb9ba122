/** Names of the fleet file (core/fleet/names.ts): nodes are found whatever their capitals, and no two names differ in capitals only. */
import { findName, mapValues, type Refusal, repeatedNames } from "../fleet/index.ts";
import { refusal, warning } from "./refuse.ts";
import type { Intent, Inventory, MscsIntent, RuleIntent, WlbsIntent } from "./types.ts";

/** The intent with the names under which the nodes are enrolled: WEB-2 in the file is the node web-2. */
export function withEnrolledNames(intent: Intent, inventory: Inventory): Intent {
  const enrolled = inventory.nodes.map(({ name }) => name);
  const exact = new Set(enrolled);
  const named = (name: string) => (exact.has(name) ? name : (findName(enrolled, name) ?? name));
  return {
    wlbs: mapValues(intent.wlbs, (cluster) => withHosts(cluster, named)),
    mscs: mapValues(intent.mscs, (pair) => withMembers(pair, named)),
  };
}

type Named = (name: string) => string;

function withHosts(cluster: WlbsIntent, named: Named): WlbsIntent {
  const withNames = (rule: RuleIntent): RuleIntent => ({
    ...rule,
    weights: rule.weights && mapKeys(rule.weights, named),
    priorities: rule.priorities && mapKeys(rule.priorities, named),
  });
  return { ...cluster, hosts: mapKeys(cluster.hosts, named), rules: mapValues(cluster.rules, withNames) };
}

function withMembers(pair: MscsIntent, named: Named): MscsIntent {
  const { fencing, witness } = pair;
  return {
    ...pair,
    nodes: pair.nodes.map(named),
    witness: witness === null ? null : named(witness),
    fencing: fencing === null ? null : { ...fencing, nodes: mapKeys(fencing.nodes, named) },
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

/** Two keys for one node stay as they are: `checkSameNames` speaks of them. */
function mapKeys<T>(record: Record<string, T>, named: Named): Record<string, T> {
  const keys = Object.keys(record);
  const isTwice = new Set(keys.map(named)).size < keys.length;
  return isTwice
    ? record
    : Object.fromEntries(Object.entries(record).map(([key, value]) => [named(key), value]));
}

/** Names that stand side by side, and what they name. */
interface Scope {
  path: string;
  what: string;
  names: string[];
}

/** Intents of earlier plans lack the parts that came later. */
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

/** All names with the places where they stand, for example `wlbs.web`. */
export function namesIn(intent: Intent): string[] {
  return scopesOf(intent).flatMap(({ path, names }) => names.map((name) => `${path}.${name}`));
}

/** What is in force with such names goes on; commands then take the one that is written the same. */
export function checkSameNames(intent: Intent, inventory: Inventory): Refusal[] {
  const inForce = new Set(inventory.inForce?.names);
  return scopesOf(intent).flatMap(({ path, what, names }) =>
    repeatedNames(names).map(({ name, earlier }) => {
      const isInForce = [name, earlier].every((each) => inForce.has(`${path}.${each}`));
      return (isInForce ? warning : refusal)("B-name", [["fleet", `${path}.${name}`]], {
        message: `${earlier} and ${name} are the same name, given to two ${what}`,
        reason: "Names that differ only in capitals are too easy to confuse.",
        cure: `Give ${name} another name.`,
      });
    }),
  );
}

/** Commands name a host by its name or by its ID. */
export function checkNumberNames(intent: Intent): Refusal[] {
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
            message: `The name of host ${name} is the host ID of ${other[0]} in ${cluster}`,
            reason: `Commands name a host by its name or its ID, so ${cluster}:${name} would mean both.`,
            cure: `Give ${name} the ID ${name}, or ${other[0]} another one.`,
          },
        ),
      ];
    }),
  );
}
