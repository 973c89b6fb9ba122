/** Merges two edited copies of a fleet file. */
import { isSameJson, mergeLines } from "@bulkhead/core/fleet";
import { mergeIntents, type Versions } from "@bulkhead/core/plan";
import { formatFleet } from "./format.ts";
import { parseFleet } from "./parse.ts";

/** Assumes that there are no conflicts. Comments are preserved if a line-based merge gives the right result. */
export function mergeFleetFiles(texts: Record<keyof Versions, string>, versions: Versions): string {
  const intent = mergeIntents(versions);
  const text = mergeLines(texts.base, texts.inForce, texts.wanted);
  const parsed = text === null ? null : parseFleet(text, Object.values(texts));
  return text !== null && parsed?.ok && isSameJson(parsed.intent, intent) ? text : formatFleet(intent);
}
