/** Copies selected clusters from one fleet file into another and leaves the rest unchanged, for teams that keep their own file. */
import { findName, getOwn, isSameJson } from "@bulkhead/core/fleet";
import type { Intent } from "@bulkhead/core/plan";
import { type Document, isMap, isScalar, type Node, type Pair, parseDocument, type YAMLMap } from "yaml";
import { formatFleet } from "./format.ts";
import { parseFleet } from "./parse.ts";

const tiers = ["wlbs", "mscs"] as const;

interface ClusterRef {
  tier: (typeof tiers)[number];
  name: string;
}

export interface FilePart {
  text: string;
  intent: Intent;
  /** The clusters and pairs to copy, matched case-insensitively. */
  names: readonly string[];
}

export type OnlyResult = { text: string } | { missing: string[]; known: string[] };

/** @param whole the deployed fleet file, which must be valid */
export function replaceClusters(whole: { text: string; intent: Intent }, part: FilePart): OnlyResult {
  const clusters = tiers.flatMap((tier) => Object.keys(part.intent[tier]).map((name) => ({ tier, name })));
  const known = clusters.map(({ name }) => name);
  const missing = part.names.filter((name) => findName(known, name) === null);
  if (missing.length > 0) return { missing, known };
  const names = new Set(part.names.map((name) => findName(known, name)));
  const chosen = clusters.filter(({ name }) => names.has(name));
  const wanted = { wlbs: { ...whole.intent.wlbs }, mscs: { ...whole.intent.mscs } };
  for (const { tier, name } of chosen)
    Object.assign(wanted[tier], { [name]: getOwn<unknown>(part.intent[tier], name) });
  const text = spliced(sourceOf(whole.text), sourceOf(part.text), chosen);
  const read = text === null ? null : parseFleet(text, [whole.text, part.text]);
  // If the lines cannot be spliced in, for example into a one-line file, reformat the whole file.
  return { text: text !== null && read?.ok && isSameJson(read.intent, wanted) ? text : formatFleet(wanted) };
}

interface Source {
  text: string;
  document: Document;
}

// Both files are known to be valid, and the library would compare each key with all others.
const sourceOf = (text: string): Source => ({ text, document: parseDocument(text, { uniqueKeys: false }) });

/** Splices the lines of these clusters into the whole file. Returns null if a tier is not in block style. */
function spliced(whole: Source, part: Source, clusters: readonly ClusterRef[]): string | null {
  const edits = clusters.map((place) => editFor(whole, part, place));
  if (!edits.every((edit) => edit !== null)) return null;
  let [text, at] = ["", 0];
  for (const edit of edits.toSorted((a, b) => a.from - b.from)) {
    text += whole.text.slice(at, edit.from);
    text += `${text.endsWith("\n") ? "" : "\n"}${edit.text}`;
    at = edit.to;
  }
  return text + whole.text.slice(at);
}

/** Replaces the cluster, or adds it at the end of its tier. */
function editFor(
  whole: Source,
  part: Source,
  place: ClusterRef,
): { from: number; to: number; text: string } | null {
  const lines = linesIn(part, place);
  const last = blockOf(whole, place.tier)?.items.at(-1);
  if (lines === null || last === undefined) return null;
  const end = rangeOf(whole.text, last);
  const { from, to, column } = linesIn(whole, place) ?? { ...end, from: end.to };
  return { from, to, text: indented(lines.text, column - lines.column) };
}

function linesIn(source: Source, { tier, name }: ClusterRef) {
  const pair = blockOf(source, tier)?.items.find(({ key }) => isScalar(key) && String(key.source) === name);
  if (pair === undefined) return null;
  const { from, to, column } = rangeOf(source.text, pair);
  const lines = source.text.slice(from, to);
  return { from, to, column, text: lines.endsWith("\n") ? lines : `${lines}\n` };
}

/** Returns a tier that is written in block style, or null if it is missing, empty or in flow style. */
function blockOf({ document }: Source, tier: string): YAMLMap | null {
  const node = document.get(tier, true);
  return isMap(node) && node.flow !== true && node.items.length > 0 ? node : null;
}

/** The range from the start of the key's line through the end of the value's last line. */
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
