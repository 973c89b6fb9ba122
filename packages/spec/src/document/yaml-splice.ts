/** Replaces, inserts or removes one key in YAML text, in the style of the text around it. */

import { isPlainMap, type Plain, unlessEmpty } from "@bulkhead/core/draft/plain-data";
import {
  Document,
  isCollection,
  isMap,
  isNode,
  isScalar,
  isSeq,
  type Pair,
  visit,
  type YAMLMap,
  type YAMLSeq,
} from "yaml";

const style = { lineWidth: 0, blockQuote: false, aliasDuplicateObjects: false } as const;
const inlineWidthMax = 110;

/** A key of a map in the parsed text. The map may not have it yet. */
export interface Entry {
  map: YAMLMap;
  key: string;
}

export function findPair({ map, key }: Entry): Pair | undefined {
  return map.items.find((pair) => isScalar(pair.key) && (pair.key.source ?? String(pair.key.value)) === key);
}

/** Serializes a value with one key per line and inline lists. */
export function blockYaml(value: Plain): string {
  const document = new Document(value, style);
  visit(document, {
    Seq(_key, list) {
      list.flow = true;
    },
  });
  return document.toString({ ...style, flowCollectionPadding: false });
}

export function inlineYaml(value: Plain): string {
  if (Array.isArray(value)) return `[${value.map(inlineYaml).join(", ")}]`;
  // Inside a list, the serializer quotes every string that would be ambiguous in flow style.
  if (!isPlainMap(value)) return blockYaml([value]).trim().slice(1, -1).trim();
  const pairs = Object.entries(value).map(([key, each]) => inlinePair(key, each ?? null));
  return pairs.length === 0 ? "{}" : `{ ${pairs.join(", ")} }`;
}

const inlinePair = (key: string, value: Plain) => `${inlineYaml(key)}: ${inlineYaml(value)}`;

export function withEntry(text: string, entry: Entry, value: Plain): string {
  const pair = findPair(entry);
  if (!pair) return inserted(text, entry, value);
  const old = pair.value;
  if (isSeq(old) && !old.flow && Array.isArray(value) && value.length > 0) return withItems(text, old, value);
  const afterColon = text.indexOf(":", endOf(text, pair.key)) + 1;
  const end = Math.max(afterColon, endOf(text, old));
  if (entry.map.flow || !isPlainMap(value) || !unlessEmpty(value)) {
    const isInline = end > afterColon && !(isCollection(old) && !old.flow);
    return isInline
      ? splice(text, [startOf(old), end], inlineYaml(value))
      : splice(text, [afterColon, end], ` ${inlineYaml(value)}`);
  }
  const lineEnd = endOfLine(text, end);
  const comment = text.slice(end, lineEnd);
  return splice(text, [afterColon, lineEnd], comment + indented(blockYaml(value), columnOf(text, pair) + 2));
}

export function withoutEntry(text: string, { map, key }: Entry): string {
  const pair = findPair({ map, key });
  if (!pair) return text;
  const [start, end] = [startOf(pair.key), endOfPair(text, pair)];
  const lineStart = start - columnOf(text, pair);
  const hasOwnLines =
    text.slice(lineStart, start).trim() === "" && /^\s*,?\s*(#.*)?\n$/.test(restOfLine(text, end));
  if (!map.flow || hasOwnLines) return splice(text, [lineStart, endOfLine(text, end)], "");
  const at = map.items.indexOf(pair);
  const [previous, next] = [map.items[at - 1], map.items[at + 1]];
  if (next) return splice(text, [start, startOf(next.key)], "");
  return splice(text, [previous ? endOfPair(text, previous) : start, end], "");
}

function inserted(text: string, { map, key }: Entry, value: Plain): string {
  const last = map.items.at(-1);
  if (!last) return splice(text, [startOf(map), endOf(text, map)], inlineYaml({ [key]: value }));
  const end = endOfPair(text, last);
  const line = inlinePair(key, value);
  if (map.flow) return splice(text, [end, end], `, ${line}`);
  const column = columnOf(text, last);
  const hasInlineSiblings = map.items.every(
    (pair) => isMap(pair.value) && pair.value.flow && pair.value.items.length > 0,
  );
  const isInline = hasInlineSiblings && column + line.length <= inlineWidthMax;
  const at = endOfLine(text, end);
  return splice(text, [at, at], indented(isInline ? `${line}\n` : blockYaml({ [key]: value }), column));
}

/** Rewrites a list that has one item per line. Items that stay keep their comments. */
function withItems(text: string, list: YAMLSeq, values: readonly Plain[]): string {
  const start = text.lastIndexOf("\n", startOf(list)) + 1;
  const lines = new Map<string, string>();
  let end = start;
  for (const item of list.items) {
    const from = end;
    end = endOfLine(text, endOf(text, item));
    if (isScalar(item)) lines.set(JSON.stringify(item.value), text.slice(from, end));
  }
  const dash = `${" ".repeat(startOf(list) - start)}- `;
  const items = values.map((value) => lines.get(JSON.stringify(value)) ?? `${dash}${inlineYaml(value)}\n`);
  return splice(text, [start, end], items.join(""));
}

function splice(text: string, [from, to]: readonly [number, number], replacement: string): string {
  return text.slice(0, from) + replacement + text.slice(to);
}

const indented = (lines: string, column: number) => lines.replace(/^(?=.)/gm, " ".repeat(column));
const startOf = (node: unknown) => (isNode(node) ? (node.range?.[0] ?? 0) : 0);
const endOfLine = (text: string, at: number) => text.indexOf("\n", at) + 1 || text.length;
const restOfLine = (text: string, at: number) => text.slice(at, endOfLine(text, at));
const endOfPair = (text: string, { key, value }: Pair) => Math.max(endOf(text, key), endOf(text, value));

function columnOf(text: string, { key }: Pair): number {
  return startOf(key) - (text.slice(0, startOf(key)).lastIndexOf("\n") + 1);
}

/** The offset after a node's last character. The range of a block collection can include the comments that follow it. */
function endOf(text: string, node: unknown): number {
  if (isMap(node) && !node.flow)
    return Math.max(0, ...node.items.slice(-1).map((pair) => endOfPair(text, pair)));
  if (isSeq(node) && !node.flow) return endOf(text, node.items.at(-1));
  return text.slice(0, isNode(node) ? (node.range?.[1] ?? 0) : 0).trimEnd().length;
}
