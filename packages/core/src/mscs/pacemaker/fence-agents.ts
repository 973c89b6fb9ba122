/** Fence agent input and output formats, and the agents that a pair cannot use. */
import { getOwn } from "../../fleet/records.ts";

/**
 * These agents register a key on the disk when a node is unfenced. Without that step, fencing has no effect.
 */
export function needsUnfencing(agent: string): boolean {
  return agent === "fence_scsi" || agent === "fence_mpath";
}

/** These agents disable a switch port, which stays disabled after the node reboots. */
export function isFabricAgent(agent: string): boolean {
  return ["fence_brocade", "fence_cisco_mds", "fence_ifmib", "fence_sanbox2"].includes(agent);
}

export function unfencingText(agent: string): string {
  return `${agent} works only if nodes are unfenced before they start, which Bulkhead does not set up`;
}

export const powerFencingFix =
  "Use a power fencing agent: fence_ipmilan, or the agent for your hypervisor or PDU";

/**
 * The parameter that names the node, if the configuration sets one. Pacemaker adds the node's name as `port`
 * up to 3.0.0 and as `plug` since 3.0.1, and agents take both for the same option, so the added one can
 * override the configured one.
 */
export function configuredHostArgument(parameters: Readonly<Record<string, string>>): string | null {
  return parameters["pcmk_host_argument"] ?? ["plug", "port"].find((name) => name in parameters) ?? null;
}

/** The input that Pacemaker sends to a fence agent to query the power state of `node`. */
export function statusInput(parameters: Readonly<Record<string, string>>, node: string): string {
  const argument = configuredHostArgument(parameters) ?? "port";
  const isAdded = argument !== "none" && (getOwn(parameters, argument) ?? "dynamic") === "dynamic";
  const input = {
    nodename: node,
    ...Object.fromEntries(Object.entries(parameters).filter(([name]) => !name.startsWith("pcmk_"))),
    ...(isAdded ? { [argument]: mappedHost(parameters["pcmk_host_map"] ?? "", node) } : {}),
    action: parameters["pcmk_status_action"] ?? "status",
  };
  return Object.entries(input)
    .map(([name, value]) => `${name}=${value}\n`)
    .join("");
}

/**
 * `map` has the form `db-1:1;db-2:2,3`. A backslash escapes the next character, and names are
 * case-insensitive.
 */
export function mappedHost(map: string, node: string): string {
  const entries = [...map.matchAll(/([^\s;:=]+)[:=]((?:\\.|[^\s;])*)/g)];
  const found = entries.findLast(([, name = ""]) => name.toLowerCase() === node.toLowerCase());
  return found?.[2]?.replaceAll("\\", "") ?? node;
}

const logPrefix = /^(?:\d{4}-\d\d-\d\d [\d:,]+ )?(ERROR|WARNING|INFO|DEBUG):(?:root:)? */;

/**
 * Extracts the error from a fence agent's output, without usage hints and Python warnings. Empty if there is
 * none.
 */
export function fenceAgentError(output: string): string {
  const lines = output
    .split("\n")
    .filter((line) => /^\S/.test(line) && !/Please use '-h'|\w+Warning: /.test(line));
  if (lines.some((line) => line.startsWith("Traceback"))) return lines.at(-1) ?? "";
  const errors = lines.filter((line) => logPrefix.exec(line)?.[1] === "ERROR");
  const messages = (errors.length > 0 ? errors : lines).map((line) => line.replace(logPrefix, "").trim());
  return [...new Set(messages)].slice(0, 3).join("; ").slice(0, 500);
}
