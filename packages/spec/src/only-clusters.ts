/** Takes single clusters out of a fleet file and leaves the rest of another one as it is, for teams with a file of their own. */
import { findName, isSameJson } from "@bulkhead/core/fleet";
import type { Intent } from "@bulkhead/core/plan";
import { isMap, isScalar, type Node, type Pair, parseDocument, type YAMLMap } from "yaml";
import { formatFleet } from "./format.ts";
import { parseFleet } from "./parse.ts";

const tiers = ["wlbs", "mscs"] as const;

interface Place {
  tier: (typeof tiers)[number];
  name: string;
}

export interface FilePart {
  text: string;
  intent: Intent;
  /** Clusters and pairs to take over, whatever their capitals. */
  names: readonly string[];
}

export type OnlyResult = { text: string } | { missing: string[]; known: string[] };

/** @param whole a fleet file that can be read, the one in force */
export function withOnly(whole: { text: string; intent: Intent }, part: FilePart): OnlyResult {
  const places = tiers.flatMap((tier) => Object.keys(part.intent[tier]).map((name) => ({ tier, name })));
  const known = places.map(({ name }) => name);
  const missing = part.names.filter((name) => findName(known, name) === null);
  if (missing.length > 0) return { missing, known };
  const names = new Set(part.names.map((name) => findName(known, name)));
  const chosen = places.filter(({ name }) => names.has(name));
  const wanted = { wlbs: { ...whole.intent.wlbs }, mscs: { ...whole.intent.mscs } };
  for (const { tier, name } of chosen) Object.assign(wanted[tier], { [name]: part.intent[tier][name] });
  const text = chosen.reduce<string | null>(
    (sum, place) => sum && spliced(sum, part.text, place),
    whole.text,
  );
  const read = text === null ? null : parseFleet(text);
  // Where the lines cannot be put in as they are, for example in a file in one line, it is written anew.
  return { text: text !== null && read?.ok && isSameJson(read.intent, wanted) ? text : formatFleet(wanted) };
}

/** The text with the lines of one cluster as they stand in the other one; null = one of the two is not in lines. */
function spliced(whole: string, part: string, { tier, name }: Place): string | null {
  const lines = linesIn(part, { tier, name });
  if (lines === null) return null;
  const present = linesIn(whole, { tier, name });
  if (present !== null) {
    const text = indented(lines.text, present.column - lines.column);
    return whole.slice(0, present.from) + text + whole.slice(present.to);
  }
  const last = blockOf(whole, tier)?.items.at(-1);
  if (last === undefined) return null;
  const { to, column } = rangeOf(whole, last);
  const head = whole.slice(0, to);
  const text = indented(lines.text, column - lines.column);
  return `${head}${head.endsWith("\n") ? "" : "\n"}${text}${whole.slice(to)}`;
}

function linesIn(text: string, { tier, name }: Place) {
  const pair = blockOf(text, tier)?.items.find(({ key }) => isScalar(key) && String(key.source) === name);
  if (pair === undefined) return null;
  const { from, to, column } = rangeOf(text, pair);
  const lines = text.slice(from, to);
  return { from, to, column, text: lines.endsWith("\n") ? lines : `${lines}\n` };
}

/** A tier that is written with one line or more for each cluster; null = it is missing, empty or in braces. */
function blockOf(text: string, tier: string): YAMLMap | null {
  const node = parseDocument(text).get(tier, true);
  return isMap(node) && node.flow !== true && node.items.length > 0 ? node : null;
}

/** From the beginning of the key's line to behind the line on which the value ends. */
function rangeOf(text: string, { key, value }: Pair): { from: number; to: number; column: number } {
  const start = (key as Node).range?.[0] ?? 0;
  const from = text.lastIndexOf("\n", start - 1) + 1;
  const end = text.slice(0, (value as Node | null)?.range?.[1] ?? start + 1).trimEnd().length;
  const to = text.indexOf("\n", end);
  return { from, to: to === -1 ? text.length : to + 1, column: start - from };
}

function indented(lines: string, by: number): string {
  if (by === 0) return lines;
  return lines.replace(/^ *(?=\S)/gm, (spaces) => " ".repeat(Math.max(0, spaces.length + by)));
}
