/** Describes the fencing of an adopted pair for its fleet file. Bulkhead shows it, and never writes it. */

import { getOwn } from "../../fleet/records.ts";
import type { CibModel, CibPrimitive } from "../pacemaker/cib-model.ts";
import { isTrue } from "../pacemaker/decompile-clone.ts";
import { isWithheld } from "../pacemaker/decompile-kept.ts";
import type { Fencing } from "../types.ts";

export function isFencingEnabled({ properties }: CibModel): boolean {
  return isTrue(properties["fencing-enabled"] ?? properties["stonith-enabled"] ?? "true");
}

/** The most that a fleet file can list. */
const devicesMax = 8;

/** Null if nothing would fence a node. `hasWatchdog` is true if Pacemaker waits for a lost node to reset itself. */
export function fencingOf(model: CibModel, nodes: readonly string[], hasWatchdog: boolean): Fencing | null {
  const byNode = nodes.map((node) => ({ node, devices: devicesFor(node, model, nodes) }));
  const [longest = []] = byNode.map(({ devices }) => devices).sort((a, b) => b.length - a.length);
  const [first, ...fallbacks] = longest.slice(0, devicesMax).map((device, index) => ({
    ...agentOf(device),
    nodes: Object.fromEntries(
      byNode.flatMap(({ node, devices: { [index]: own } }) => (own ? [[node, openParameters(own)]] : [])),
    ),
  }));
  if (!isFencingEnabled(model) || (first === undefined && !hasWatchdog)) return null;
  return {
    ...(first ?? { agent: null, parameters: {}, nodes: {} }),
    ...(fallbacks.length > 0 && { fallbacks }),
    ...(hasWatchdog && { watchdog: true }),
  };
}

/** The first device of each of the node's levels, or else the first device that can fence it. */
function devicesFor(node: string, model: CibModel, nodes: readonly string[]): CibPrimitive[] {
  const { fencing, fenceLevels = [] } = model;
  const levels = fenceLevels.filter(({ target }) => target === node).sort((a, b) => a.index - b.index);
  if (levels.length > 0)
    return [
      ...new Set(levels.flatMap(({ device }) => fencing.filter(({ id }) => id === device.split(",")[0]))),
    ];
  const able = fencing.filter((item) => targetsOf(item, model, nodes).includes(node));
  return able.slice(0, 1);
}

/** Pacemaker runs the plugins of cluster-glue, such as external/ipmi, through fence_legacy. */
function agentOf({ agent: { type } }: CibPrimitive): { agent: string; parameters: Record<string, string> } {
  return /^fence_[a-z0-9_]+$/.test(type)
    ? { agent: type, parameters: {} }
    : { agent: "fence_legacy", parameters: { plugin: type } };
}

/** The nodes in the device's host list, or else the node that may not run it, or else all. */
function targetsOf(
  { id, attributes }: CibPrimitive,
  { locations }: CibModel,
  nodes: readonly string[],
): readonly string[] {
  const listed = ["pcmk_host_list", "pcmk_host_map", "hostlist", "hostname"].flatMap(
    (name) => getOwn(attributes, name)?.split(/[\s,;:=]+/) ?? [],
  );
  const banned = locations
    .filter(({ resource, score }) => resource === id && score === "-INFINITY")
    .map(({ node }) => node);
  return (
    [listed, banned]
      .map((names) => nodes.filter((node) => names.includes(node)))
      .find(({ length }) => length > 0) ?? nodes
  );
}

/** Fleet files are widely read, so anything that may be a secret is omitted. */
function openParameters({ attributes }: CibPrimitive): Record<string, string> {
  const isOmitted = (name: string) =>
    /pass|secret|key|token|community|_kg$|pcmk_host_(list|check)/i.test(name);
  return Object.fromEntries(
    Object.entries(attributes).filter(([name, value]) => !isOmitted(name) && !isWithheld(name, value)),
  );
}
