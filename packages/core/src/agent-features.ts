/**
 * What policies can say since version 0.1.0. Agents read a bundle strictly and refuse what they do not know, so each tells in its
 * inventory what it understands, and a plan that needs more of it is refused.
 */
import { type Field, laterFieldsIn } from "./fleet/index.ts";
import { groupFields, pairFields, resourceFields, restartFields } from "./mscs/fields.ts";
import { resourceType, resourceTypes } from "./mscs/resources/types.ts";
import { clusterFields, hostFields, probeFields, ruleFields } from "./wlbs/fields.ts";

export const httpsProbes = "health probes over HTTPS";
export const renumbering = "how to change the heartbeat addresses of a running pair";
export const namedSecrets = "named secrets";
export const portLists = "port rules with a list of ports";

const tables: readonly [string, readonly Field[]][] = [
  ["WLBS clusters", clusterFields],
  ["WLBS hosts", hostFields],
  ["port rules", ruleFields],
  ["probes", probeFields],
  ["pairs", pairFields],
  ["groups", groupFields],
  ["resources", resourceFields],
  ["restarts", restartFields],
  ...resourceTypes.map(({ type, fields }): [string, readonly Field[]] => [type, fields]),
];

/** In the words of a refusal: "the field failback of port rules". */
const feature = (of: string, { name }: Field) => `the field ${name} of ${of}`;

const typeFeature = (type: string) => `resources of type ${type}`;

/** All that this version understands. */
export const understood: readonly string[] = [
  httpsProbes,
  renumbering,
  portLists,
  namedSecrets,
  ...resourceTypes.filter(({ later }) => later).map(({ type }) => typeFeature(type)),
  ...tables.flatMap(([of, fields]) => fields.filter(({ later }) => later).map((field) => feature(of, field))),
];

export function neededForType(name: string): string[] {
  const { type, later } = resourceType(name);
  return later ? [typeFeature(type)] : [];
}

/** What an agent must understand for these values. */
export function neededFor(fields: readonly Field[], values: object): string[] {
  const of = tables.find(([, table]) => table === fields)?.[0] ?? "the policy";
  return laterFieldsIn(fields, values).map((field) => feature(of, field));
}
