/** Three-way merges of fleet files as they are written. Unlike the controller's merge of intents, they keep the text. */

import {
  isPlainMap,
  keysOfAll,
  mapAt,
  type Path,
  type Plain,
  plainAt,
} from "@bulkhead/core/draft/plain-data";
import { isSameJson, mergeLines } from "@bulkhead/core/fleet";
import { newlineOf, readFleetData, tryReadFleetData, withFleetData } from "@bulkhead/spec/document";
import { Lexer } from "yaml";

export interface Versions<Value> {
  base: Value;
  theirs: Value;
  mine: Value;
}

export type Side = "theirs" | "mine";

/** A value that both sides changed differently. Undefined means that the side removed it. */
export interface Conflict {
  path: Path;
  theirs: Plain | undefined;
  mine: Plain | undefined;
}

/** Maps that mean the same whether they are missing or empty, so both sides can add their first entry. */
const collections = ["wlbs", "mscs", "weights"];

export function mergeData(
  { base, theirs, mine }: Versions<Plain | undefined>,
  winner: Side,
  path: Path = [],
): { value: Plain | undefined; conflicts: Conflict[] } {
  if (isSameJson(base, theirs)) return { value: mine, conflicts: [] };
  if (isSameJson(base, mine) || isSameJson(theirs, mine)) return { value: theirs, conflicts: [] };
  const isCollection = collections.includes(path.at(-1) ?? "");
  if (![base, theirs, mine].every((each) => isPlainMap(each) || (isCollection && !each)))
    return { value: { theirs, mine }[winner], conflicts: [{ path, theirs, mine }] };
  const parts = keysOfAll(theirs, mine).map((key) => {
    const versions = { base: plainAt(base, key), theirs: plainAt(theirs, key), mine: plainAt(mine, key) };
    return { key, ...mergeData(versions, winner, [...path, key]) };
  });
  return {
    value: Object.fromEntries(parts.flatMap(({ key, value }) => (value === undefined ? [] : [[key, value]]))),
    conflicts: parts.flatMap(({ conflicts }) => conflicts),
  };
}

/** Keeps the comments that either side added. Throws if a merge is needed and one of the texts is not valid YAML. */
export function mergeFiles(texts: Versions<string>, winner: Side): { yaml: string; conflicts: Conflict[] } {
  const { base, theirs, mine } = texts;
  if (base === theirs || theirs === mine) return { yaml: mine, conflicts: [] };
  const { value, conflicts } = mergeData(
    { base: readFleetData(base), theirs: readFleetData(theirs), mine: readFleetData(mine) },
    winner,
  );
  const byLines = mergeLines(base, theirs, mine);
  if (byLines !== null && isSameJson(tryReadFleetData(byLines), value))
    return { yaml: byLines.replaceAll("\n", newlineOf(theirs)), conflicts };
  const [theirComments, myComments] = [commentsAdded(base, theirs), commentsAdded(base, mine)];
  const yaml = withFleetData(myComments.length > theirComments.length ? mine : theirs, mapAt(value));
  // The other side's comments have no known position in this text, so they go to its end.
  const kept = commentsOf(yaml);
  const displaced = [...theirComments, ...myComments].filter((comment) => !kept.includes(comment));
  return {
    yaml: displaced.length === 0 ? yaml : [yaml.trimEnd(), ...displaced, ""].join(newlineOf(yaml)),
    conflicts,
  };
}

function commentsAdded(before: string, after: string): string[] {
  const old = commentsOf(before);
  return commentsOf(after).filter((comment) => !old.includes(comment));
}

function commentsOf(text: string): string[] {
  return [...new Lexer().lex(text.replaceAll("\r", "\n"))]
    .filter((token) => token.startsWith("#"))
    .map((token) => token.trimEnd());
}
