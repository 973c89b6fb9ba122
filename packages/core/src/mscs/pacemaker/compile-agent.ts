/** Selects the resource agent and its parameters from the resource's type descriptor (`resources/`). */
import type { AgentMapping, Parameters } from "../resources/descriptor.ts";
import { resourceType } from "../resources/types.ts";
import type { MscsGroup, MscsPolicy, MscsResource } from "../types.ts";
import type { CibPrimitive } from "./cib-model.ts";

export type Agent = Pick<CibPrimitive, "agent" | "attributes">;

/**
 * The resource's group and the pair's origin. An adopted pair keeps the resource agents that it already uses.
 */
export interface AgentContext {
  group: MscsGroup;
  engine: MscsPolicy["engine"];
}

export function agentOf(resource: MscsResource, context: AgentContext): Agent {
  if (resource.type === "genericService") {
    const type = resource.unit.replace(/\.service$/, "");
    return { agent: { class: resource.manager ?? "systemd", provider: null, type }, attributes: {} };
  }
  if (resource.type === "ocf") {
    const [, provider = "", type = ""] = resource.agent.split(":");
    return { agent: { class: "ocf", provider, type }, attributes: { ...resource.parameters } };
  }
  const mapping = mappingOf(resource, context.engine);
  if (mapping === null) throw new Error(`No resource agent is defined for type ${resource.type}`);
  const values = new Map<string, unknown>(Object.entries(resource));
  const mapped = Object.entries(mapping.parameters).flatMap(([field, parameter]): [string, string][] => {
    const text = parameterText(values.get(field));
    return text === "" || parameter === undefined ? [] : [[parameter, text]];
  });
  const more = mapping.write?.(resource, groupLookups(resource.name, context.group)) ?? {};
  const { provider, type, order = [] } = mapping;
  const all: Parameters = { ...Object.fromEntries(mapped), ...more };
  const first = order.flatMap((name): [string, string][] =>
    all[name] === undefined ? [] : [[name, all[name]]],
  );
  return { agent: { class: "ocf", provider, type }, attributes: { ...Object.fromEntries(first), ...all } };
}

function mappingOf(resource: MscsResource, engine: MscsPolicy["engine"]): AgentMapping<object> | null {
  const { agent, stockAgent, optionalAgent } = resourceType(resource.type);
  if (optionalAgent && Reflect.get(resource, optionalAgent.flag) === true) return optionalAgent;
  return (engine === "adopted" ? stockAgent : undefined) ?? agent;
}

/** Lookups in the resource's group that an agent mapping can use. */
export function groupLookups(
  resource: string,
  { name: group, resources }: Pick<MscsGroup, "name" | "resources">,
) {
  const addresses = resources.flatMap((item) => (item.type === "ipAddress" ? [item] : []));
  return {
    group,
    resource,
    addressOf: (name: string) => addresses.find((item) => item.name === name)?.address ?? null,
    resourceWith: (address: string) => addresses.find((item) => item.address === address)?.name ?? null,
  };
}

function parameterText(value: unknown): Parameters[string] {
  if (typeof value === "boolean") return value ? "yes" : "no";
  return typeof value === "string" || typeof value === "number" ? String(value) : "";
}
