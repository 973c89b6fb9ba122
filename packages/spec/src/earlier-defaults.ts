/**
 * Up to version 0.6, a file without timers got the shortest ones. A stored file is read again for rollbacks, replaced machines and exports,
 * and must still mean what was deployed. So it is given the timers that it left to those defaults.
 */
import { isSameJson } from "@bulkhead/core/fleet";
import type { Intent } from "@bulkhead/core/plan";
import { heartbeatPresets } from "@bulkhead/core/wlbs";
import { isMap, isScalar, parseDocument, type YAMLMap } from "yaml";
import { newlineOf } from "./document/fleet-document.ts";
import { formatFleet } from "./format.ts";

const remark = " # the default of an earlier version; delete this line for today's";

/** A value that an omitted field had. `keys` are the fields that can state it. */
interface EarlierDefault {
  path: readonly [tier: string, name: string];
  keys: readonly [string, ...string[]];
  value: string | number;
}

export function earlierDefaultsIn({ wlbs, mscs }: Intent): EarlierDefault[] {
  return [
    ...Object.entries(wlbs)
      .filter(([, { heartbeat }]) => isSameJson(heartbeat, heartbeatPresets.metal))
      .map(([name]): EarlierDefault => ({ path: ["wlbs", name], keys: ["heartbeat"], value: "metal" })),
    ...Object.entries(mscs)
      .filter(([, { tokenMs }]) => tokenMs === 1000)
      .map(([name]): EarlierDefault => ({ path: ["mscs", name], keys: ["tokenMs", "timing"], value: 1000 })),
  ];
}

/** `intent` is what `text` meant when it was stored. Everything else in the text is preserved. */
export function withEarlierDefaults(text: string, intent: Intent): string {
  const newline = newlineOf(text);
  const source = newline === "\r" ? text.replaceAll("\r", "\n") : text;
  const { contents } = parseDocument(source, { uniqueKeys: false });
  const edits: { at: number; entry: string }[] = [];
  for (const { path, keys, value } of earlierDefaultsIn(intent)) {
    const map = path.reduce<unknown>((parent, key) => entryOf(parent, key)?.value, contents);
    if (keys.some((key) => isStated(entryOf(map, key)?.value))) continue;
    const at = isMap(map) && !keys.some((key) => entryOf(map, key)) ? firstKeyOffset(map) : null;
    if (!isMap(map) || at === null) return formatFleet(intent);
    const indent = source.slice(source.lastIndexOf("\n", at) + 1, at);
    if (map.flow) edits.push({ at, entry: `${JSON.stringify(keys[0])}: ${JSON.stringify(value)}, ` });
    else if (indent.trim() !== "") return formatFleet(intent);
    else edits.push({ at, entry: `${keys[0]}: ${value}${remark}${newline}${indent}` });
  }
  return edits
    .sort((a, b) => b.at - a.at)
    .reduce((result, { at, entry }) => result.slice(0, at) + entry + result.slice(at), text);
}

/** The text as it was stored. */
export function withoutEarlierDefaults(text: string): string {
  return text.replaceAll(new RegExp(`(?:heartbeat: metal|tokenMs: 1000)${remark}[\\r\\n]+ *`, "g"), "");
}

function entryOf(map: unknown, name: string): { value: unknown } | undefined {
  return isMap(map) ? map.items.find(({ key }) => isScalar(key) && key.source === name) : undefined;
}

const isStated = (node: unknown): boolean => Boolean(node) && !(isScalar(node) && node.value === null);

/** Null if something that belongs to the key precedes it. */
function firstKeyOffset({ items: [first] }: YAMLMap): number | null {
  return isScalar(first?.key) && !first.key.anchor && !first.key.tag ? (first.key.range?.[0] ?? null) : null;
}
