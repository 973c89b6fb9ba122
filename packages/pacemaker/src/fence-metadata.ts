/** The metadata of a fence agent. */

import { stat } from "node:fs/promises";
import type { Execute } from "@bulkhead/runtime/machine";
import { child, childrenNamed, parseXml } from "./xml.ts";

export interface FenceAgent {
  name: string;
  /** Default values, by parameter. */
  defaults: Record<string, string>;
  /** A node must run `on` for itself before it may use the disks. */
  needsUnfencing: boolean;
}

/** Cached by path and modification time, because most agents start Python and are queried every minute. */
const known = new Map<string, FenceAgent>();

/** Returns null if the agent is not installed or has no valid metadata. */
export async function describeFenceAgent(run: Execute, name: string): Promise<FenceAgent | null> {
  const path = `/usr/sbin/${name}`;
  try {
    const key = `${path} ${(await stat(path)).mtimeMs}`;
    const agent =
      known.get(key) ?? readMetadata(name, (await run(path, [], { stdin: "action=metadata\n" })).stdout);
    known.set(key, agent);
    return agent;
  } catch {
    return null;
  }
}

function readMetadata(name: string, text: string): FenceAgent {
  const root = parseXml(text, "resource-agent");
  const defaults = childrenNamed(child(root, "parameters"), "parameter").flatMap(
    (parameter): [string, string][] => {
      const value = child(parameter, "content")?.attributes["default"];
      return value === undefined ? [] : [[parameter.attributes["name"] ?? "", value]];
    },
  );
  const on = childrenNamed(child(root, "actions"), "action").find(
    ({ attributes }) => attributes["name"] === "on",
  );
  const needsUnfencing = on?.attributes["on_target"] === "1" && on.attributes["automatic"] === "1";
  return { name, defaults: Object.fromEntries(defaults), needsUnfencing };
}
