/** Limits on size, nesting and counts in a fleet file (see `docs/reference/fleet-file.md`). */
import { fleetFileMax } from "@bulkhead/core/fleet";
import { CST, type Document, Lexer, visit } from "yaml";
import type { ErrorText } from "./lookalike-characters.ts";

/** The maximum nesting of brackets. A fleet file needs five levels. */
const depthMax = 32;
/** The maximum number of anchors, aliases, tags and directives. A fleet file needs none. */
const extrasMax = 1000;
/** The maximum number of entries in a map or list, including the clusters and pairs of a fleet. */
const entriesMax = 1000;

/** Control tokens that the lexer inserts. They do not correspond to any source text. */
const marks: ReadonlySet<string> = new Set([CST.DOCUMENT, CST.FLOW_END, CST.SCALAR]);

/** Uses only the lexer, so that an oversized file is cheap to reject. */
export function checkLimits(text: string) {
  if (text.length > fleetFileMax) return { line: 1, column: 1, ...tooLarge };
  let [depth, extras, offset] = [0, 0, 0];
  for (const lexeme of new Lexer().lex(text)) {
    const type = CST.tokenType(lexeme);
    if (type === "flow-map-start" || type === "flow-seq-start") depth += 1;
    if (type === "flow-map-end" || type === "flow-seq-end") depth -= 1;
    if (type === "anchor" || type === "alias" || type === "tag" || type === "directive-line") extras += 1;
    if (depth > depthMax || extras > extrasMax) {
      const [line, column] = positionIn(text, offset);
      return depth > depthMax ? { line, column, ...tooDeep } : { line, column, ...tooManyExtras };
    }
    if (!marks.has(lexeme)) offset += lexeme.length;
  }
  return null;
}

function positionIn(text: string, offset: number): [line: number, column: number] {
  const before = text.slice(0, offset).split("\n");
  return [before.length, (before.at(-1) ?? "").length + 1];
}

const tooLarge: ErrorText = {
  message: "the file is larger than 1 MB",
  fix: "Remove anything that the fleet file does not need, such as long comments.",
};
const tooDeep: ErrorText = {
  message: `brackets are nested more than ${depthMax} levels deep`,
  fix: "Close the open brackets. A fleet file needs only five levels.",
};

const tooManyExtras: ErrorText = {
  message: `the file has more than ${extrasMax} anchors, aliases, tags and directives`,
  fix: "Write the values out.",
};

export const tooLong: ErrorText = {
  message: `there are more than ${entriesMax} entries here`,
  fix: "Split the fleet. A controller supports at most 1000 clusters and 1000 pairs.",
};

/** The offset of the first collection with too many entries, or null. */
export function longCollection(document: Document): number | null {
  let offset: number | null = null;
  visit(document, {
    Collection(_key, { items, range }) {
      if (items.length <= entriesMax) return undefined;
      offset = range?.[0] ?? 0;
      return visit.BREAK;
    },
  });
  return offset;
}
