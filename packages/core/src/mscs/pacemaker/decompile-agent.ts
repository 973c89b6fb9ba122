/**
 * Maps a primitive back to a resource type; the inverse of `compile-agent.ts`. A type matches only if it
 * compiles to exactly the same agent and parameters. Everything else becomes a resource of type `ocf`, so
 * nothing is lost.
 */

import { type Cidr, type Field, parseCidr, textPatterns, valueIn, valuesOf } from "../../fleet/index.ts";
import { resourceFields } from "../resource-fields.ts";
import type { Runs } from "../resources/descriptor.ts";
import { type ResourceSettings, resourceType, resourceTypes } from "../resources/types.ts";
import type { MscsGroup, MscsResource, ResourceCommon } from "../types.ts";
import type { CibPrimitive } from "./cib-model.ts";
import { type AgentContext, agentOf, groupLookups } from "./compile-agent.ts";
import { agentName, unguardedAgent } from "./guarded-agents.ts";

interface SettingsContext extends AgentContext {
  runs: Runs;
  /** An admin wrote the primitive, so its group may lack what a type requires. */
  isKept: boolean;
}

/**
 * Returns the settings that compile to this primitive, or null if its agent is unsupported. `group` contains
 * the preceding resources.
 */
export function settingsOf(
  found: CibPrimitive,
  name: string,
  context: SettingsContext,
): ResourceSettings | null {
  const primitive = { ...found, agent: unguardedAgent(found.agent) };
  const { agent, attributes } = primitive;
  const guess = guessSettings(primitive, context.group);
  const isUsable = guess !== null && fits(guess, context);
  // Pacemaker passes no parameters to a service, so a kept one loses nothing.
  if (isUsable && guess.type === "genericService" && context.isKept) return guess;
  if (isUsable && compilesTo(primitive, { ...placeholderFields, name, ...guess }, context)) return guess;
  const other: ResourceSettings = {
    type: "ocf",
    agent: agentName(agent),
    parameters: { ...attributes },
    holdsSharedDisk:
      context.runs === "one" &&
      sharedDiskAgents.has(agent.type) &&
      !networkFileSystem.test(attributes["fstype"] ?? ""),
  };
  return fits(other, context) ? other : null;
}

/** True if a fleet file accepts these settings. */
function fits(settings: ResourceSettings, { runs, isKept }: SettingsContext): boolean {
  const type = resourceType(settings.type);
  const mayRun = type.runs === undefined ? ["one", ...(type.mayRun ?? [])] : [type.runs];
  // These types restrict the order of a group, or come with their own operations and rules.
  if (isKept && (type.requires.length > 0 || type.runs !== undefined)) return false;
  return mayRun.includes(runs) && type.fields.every((field) => isValid(field, valueIn(field, settings)));
}

function isValid({ kind, choices = [], pattern, range, isRequired }: Field, value: unknown): boolean {
  if (value === null) return !isRequired;
  if (kind === "cidr") {
    const { address, prefixLength } = value as Cidr;
    return parseCidr(`${address}/${prefixLength}`)?.address === address;
  }
  if (typeof value === "number") {
    const [min, max] = range ?? [1, 65_535];
    return Number.isInteger(value) && value >= min && value <= max;
  }
  if (typeof value !== "string") return true;
  if (kind === "choice") return choices.includes(value);
  return (pattern ? new RegExp(pattern.source) : textPatterns[kind])?.test(value) ?? true;
}

const networkFileSystem = /^(nfs4?|cifs|smbfs|glusterfs|ceph|tmpfs)$/;

/** Placeholder values. Of the common fields, only the name affects the agent and its parameters. */
const placeholderFields: Omit<ResourceCommon, "name"> = valuesOf(resourceFields, { retryAfterS: null });

/** Agents whose resource must never run on two nodes. */
const sharedDiskAgents: ReadonlySet<string> = new Set([
  "disk",
  "Filesystem",
  "LVM-activate",
  "LVM",
  "Raid1",
  "ZFS",
]);

function compilesTo(
  primitive: CibPrimitive,
  resource: MscsResource,
  { group, engine }: AgentContext,
): boolean {
  const whole = { ...group, resources: [...group.resources, resource] };
  const { agent, attributes } = agentOf(resource, { group: whole, engine });
  const sorted = (record: object) =>
    JSON.stringify(Object.entries(record).sort(([a], [b]) => (a < b ? -1 : 1)));
  return sorted(agent) === sorted(primitive.agent) && sorted(attributes) === sorted(primitive.attributes);
}

function guessSettings({ agent, attributes }: CibPrimitive, group: MscsGroup): ResourceSettings | null {
  if (agent.class === "systemd") return { type: "genericService", unit: agent.type };
  if (agent.class === "lsb" || agent.class === "service")
    return { type: "genericService", unit: agent.type, manager: agent.class };
  for (const { type, fields, agent: usual, stockAgent, optionalAgent } of resourceTypes) {
    const mapping = [usual, stockAgent, optionalAgent].find(
      (each) => each?.provider === agent.provider && each?.type === agent.type,
    );
    if (!mapping) continue;
    const read = Object.entries(mapping.parameters).map(([name, parameter = ""]) => {
      const field = fields.find((each) => each.name === name);
      return [name, valueOf(field, attributes[parameter])];
    });
    if (mapping === optionalAgent) read.push([optionalAgent.flag, true]);
    const mapped = Object.fromEntries(read.filter(([, value]) => value !== undefined)) as object;
    return { type, ...mapped, ...mapping.read?.(attributes, groupLookups("", group)) } as ResourceSettings;
  }
  return null;
}

/** `field` is undefined for the prefix length of an address. */
function valueOf(field: Field | undefined, text: string | undefined): unknown {
  if (text === undefined && field?.isSparse) return undefined;
  if (field?.kind === "flag") return text === "yes";
  if (field === undefined || field.kind === "port" || field.kind === "number")
    return Number(text ?? Number.NaN);
  if (text !== undefined) return text;
  return field.fallback === null ? null : "";
}
