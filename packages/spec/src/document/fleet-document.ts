/** Converts between a fleet file's text and its data. Writing changes only the text of the values that differ. */

import {
  isPlainMap,
  keysOfAll,
  mapAt,
  omitUndefined,
  type Path,
  type Plain,
  type PlainMap,
  plainAt,
  setAt,
  unlessEmpty,
} from "@bulkhead/core/draft/plain-data";
import { isSameJson } from "@bulkhead/core/fleet";
import { type Document, isMap, isScalar, isSeq, parseDocument, visit } from "yaml";
import { blockYaml, findPair, inlineYaml, withEntry, withoutEntry } from "./yaml-splice.ts";

export { inlineYaml };

interface Parsed {
  document: Document;
  data: PlainMap;
}

/** Throws a user-facing error if the text is not valid YAML. */
export function readFleetData(text: string): PlainMap {
  return parse(text).data;
}

/** Returns null if the text is not valid YAML. */
export function tryReadFleetData(text: string): PlainMap | null {
  return tryParse(text)?.data ?? null;
}

/** Changes the text until it describes `wanted`. Comments, order, quotes and line endings are preserved. */
export function withFleetData(original: string, wanted: PlainMap): string {
  const target = mapAt(omitUndefined(wanted));
  const newline = newlineOf(original);
  let text = original.replaceAll(newline, "\n").replace(/(?<=[^\n])$/, "\n");
  let parsed: Parsed | null = parse(text);
  if (isSameJson(parsed.data, target)) return original;
  if (!isMap(parsed.document.contents)) return text + blockYaml(target);
  // One change can cause another: an alias of a changed value has to be spelled out.
  const attempts = new Set<string>();
  for (let path = firstDifference(parsed.data, target); path; path = firstDifference(parsed.data, target)) {
    text = withChange(text, parsed.document, { path, target });
    const attempt: string = JSON.stringify([path, parsed.document.hasIn(path)]);
    parsed = attempts.has(attempt) ? null : tryParse(text);
    if (parsed === null)
      throw new Error(
        `${path.join(".")} cannot be changed automatically, probably because it uses YAML anchors. Change it in the editor.`,
      );
    attempts.add(attempt);
  }
  return text.replaceAll("\n", newline);
}

/** The controller also accepts a file with only carriage returns. */
export function newlineOf(text: string): string {
  return text.includes("\r\n") ? "\r\n" : text.includes("\r") && !text.includes("\n") ? "\r" : "\n";
}

/** A name in the value at `path`: a key of a map, an item of a list, or the value itself. */
export interface NameChange {
  path: Path;
  from: string;
  to: string;
}

/** Replaces names in place. Those that the text does not spell out, because it uses an alias, stay. */
export function withReplacedNames(text: string, changes: readonly NameChange[]): string {
  const { document } = parse(text);
  const edits = new Map<number, { end: number; to: string }>();
  for (const { path, from, to } of changes) {
    const node = path.reduce<unknown>(
      (map, key) => (isMap(map) ? findPair({ map, key })?.value : undefined),
      document.contents,
    );
    for (const item of isMap(node) ? node.items.map(({ key }) => key) : isSeq(node) ? node.items : [node])
      if (isScalar(item) && item.source === from && item.range)
        edits.set(item.range[0], { end: item.range[1], to: inQuotesOf(text.charAt(item.range[0]), to) });
  }
  return [...edits]
    .sort(([a], [b]) => b - a)
    .reduce((result, [start, { end, to }]) => result.slice(0, start) + to + result.slice(end), text);
}

/** A quoted name stays quoted, so that JSON stays JSON. Names need no escapes. */
function inQuotesOf(first: string, name: string): string {
  return first === '"' || first === "'" ? first + name + first : inlineYaml(name);
}

/** Returns the value at a path, or undefined. Throws if the text is not valid YAML. */
export function valueAt(text: string, path: Path): unknown {
  return plainAt(readFleetData(text), ...path);
}

/** Returns the value at a path as a YAML snippet with its key, or null if it is missing. */
export function yamlSnippetAt(text: string, path: Path): string | null {
  const value = plainAt(readFleetData(text), ...path);
  return value === undefined ? null : blockYaml({ [path.at(-1) ?? ""]: value });
}

/** Merges the pairs from an adoption proposal into the fleet file. */
export function mergePairs(text: string, part: string): string {
  const pairs = mapAt(readFleetData(part), "mscs");
  if (!unlessEmpty(pairs))
    throw new Error("The proposal contains no pair, so there is nothing to add to the fleet file.");
  const data = readFleetData(text);
  return withFleetData(text, setAt(data, ["mscs"], { ...mapAt(data, "mscs"), ...pairs }));
}

/** Adds the clusters of an import to the fleet file, with their comments if the file's layout allows it. */
export function addClusters(text: string, part: string): string {
  const data = readFleetData(text);
  const wlbs = { ...mapAt(data, "wlbs"), ...mapAt(readFleetData(part), "wlbs") };
  const wanted = setAt({ version: 1, ...data }, ["wlbs"], wlbs);
  const lines = part.slice(part.search(/^wlbs:\n/m) + "wlbs:\n".length);
  const open = text.replace(/^wlbs: \{\}$/m, "wlbs:").replace(/(?<=[^\n])$/, "\n");
  const spliced = /^wlbs:/m.test(open)
    ? open.replace(/^wlbs:.*\n(\n*[ #].*\n)*/m, (section) => section + lines)
    : `${open}wlbs:\n${lines}`;
  const isSpliced = isSameJson(plainAt(tryReadFleetData(spliced) ?? {}, "wlbs"), wlbs);
  return withFleetData(isSpliced ? spliced : text, wanted);
}

function parse(text: string): Parsed {
  const document = parseDocument(newlineOf(text) === "\r" ? text.replaceAll("\r", "\n") : text, {
    merge: true,
  });
  const [problem] = document.errors;
  if (problem) {
    const [summary] = problem.message.split(/:?\n/);
    throw new Error(`The fleet file has an error: ${summary}. Fix it in the editor first.`);
  }
  preserveScalars(document);
  const data = document.toJS({ maxAliasCount: 10_000 }) as Plain;
  if (data !== null && !isPlainMap(data))
    throw new Error("The fleet file does not consist of keys and values. Fix it in the editor first.");
  return { document, data: data ?? {} };
}

function tryParse(text: string): Parsed | null {
  try {
    return parse(text);
  } catch {
    return null;
  }
}

/** Keeps scalars as they were typed. YAML would otherwise turn 1.10 into the number 1.1. */
function preserveScalars(document: Document): void {
  visit(document, {
    Scalar(_key, scalar) {
      const { source, value } = scalar;
      if (typeof value === "number" && source !== undefined && source !== String(value))
        scalar.value = source;
    },
  });
}

/** Additions come before removals, so that a map is never empty in between. */
function firstDifference(now: Plain | undefined, target: Plain | undefined): Path | null {
  if (isSameJson(now, target)) return null;
  if (!isPlainMap(now) || !isPlainMap(target) || !unlessEmpty(now) || !unlessEmpty(target)) return [];
  for (const key of keysOfAll(target, now)) {
    const rest = firstDifference(plainAt(now, key), plainAt(target, key));
    if (rest) return [key, ...rest];
  }
  return null;
}

/** Writes the target's value into the deepest map on the path that the text spells out. */
function withChange(
  text: string,
  document: Document,
  { path, target }: { path: Path; target: PlainMap },
): string {
  let map: unknown = document.contents;
  for (const [depth, key] of path.entries()) {
    if (!isMap(map)) break;
    const child = findPair({ map, key })?.value;
    if (isMap(child) && depth < path.length - 1) {
      map = child;
      continue;
    }
    const value = plainAt(target, ...path.slice(0, depth + 1));
    if (value !== undefined) return withEntry(text, { map, key }, value);
    if (findPair({ map, key })) return withoutEntry(text, { map, key });
    // The key is inherited through `<<`, so its map is spelled out without it.
    return withChange(text, document, { path: path.slice(0, depth), target });
  }
  return blockYaml(target);
}
