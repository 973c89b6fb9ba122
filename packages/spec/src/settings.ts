/** Parses a flat file of name-value settings, with the same input checks as a fleet file. */
import { isMap, isNode, isScalar, isSeq } from "yaml";
import { readDocument } from "./document.ts";
import { positionOf } from "./positions.ts";
import type { Problem } from "./problem.ts";

export interface Setting {
  name: string;
  /** The value exactly as typed, or a list of such values. Null if the name has no value. */
  value: string | string[] | null;
  line: number;
}

const notFlat = {
  message: "expected a name and a value",
  fix: "Write the setting as name: value.",
};

export function readSettings(text: string): { settings: Setting[]; problems: Problem[] } {
  const { document, lines, problems, isUsable: isWhole } = readDocument(text);
  if (!isWhole || problems.length > 0 || document.contents === null) return { settings: [], problems };
  const problemAt = (node: unknown): Problem => {
    const offset = isNode(node) ? (node.range?.[0] ?? 0) : 0;
    return { ...positionOf(lines, offset), path: "", ...notFlat };
  };
  const { contents } = document;
  if (!isMap(contents)) return { settings: [], problems: [problemAt(contents)] };
  const settings: Setting[] = [];
  for (const { key, value } of contents.items) {
    const typed = typedValue(value);
    if (typed === undefined) problems.push(problemAt(value));
    else settings.push({ name: String(key), value: typed, line: problemAt(key).line });
  }
  return { settings, problems };
}

/** Returns undefined for anything other than a scalar or a list of scalars. */
function typedValue(node: unknown): Setting["value"] | undefined {
  if (node === null) return null;
  if (isScalar(node)) {
    if (node.value === null) return null;
    return typeof node.value === "string" ? node.value.trim() : (node.source ?? "");
  }
  if (!isSeq(node)) return undefined;
  const items = node.items.map(typedValue);
  return items.every((item) => typeof item === "string") ? items : undefined;
}
