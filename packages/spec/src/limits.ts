/** Nesting and number in a fleet file, as `docs/fleet-file.md` states them. Its size is that of any text: `fleetFileMax` in core. */
import { CST, type Document, Lexer, visit } from "yaml";
import type { Words } from "./lookalike-characters.ts";

/** Brackets in brackets. A fleet file needs five levels. */
const depthMax = 32;
/** Anchors, aliases, tags and directives, of which a fleet file needs none. */
const extrasMax = 1000;
/** Fields of one thing, values of one list, and clusters and pairs of a fleet. */
const entriesMax = 1000;

/** Of the lexer's own; they stand for no text. */
const marks: ReadonlySet<string> = new Set([CST.DOCUMENT, CST.FLOW_END, CST.SCALAR]);

/** Looks at the words of the file only, so that it costs little to refuse it. */
export function overLimit(text: string) {
  let [depth, extras, offset] = [0, 0, 0];
  for (const lexeme of new Lexer().lex(text)) {
    const type = CST.tokenType(lexeme);
    if (type === "flow-map-start" || type === "flow-seq-start") depth += 1;
    if (type === "flow-map-end" || type === "flow-seq-end") depth -= 1;
    if (type === "anchor" || type === "alias" || type === "tag" || type === "directive-line") extras += 1;
    if (depth > depthMax || extras > extrasMax) {
      const [line, column] = placeIn(text, offset);
      return depth > depthMax ? { line, column, ...tooDeep } : { line, column, ...tooManyExtras };
    }
    if (!marks.has(lexeme)) offset += lexeme.length;
  }
  return null;
}

function placeIn(text: string, offset: number): [line: number, column: number] {
  const before = text.slice(0, offset).split("\n");
  return [before.length, (before.at(-1) ?? "").length + 1];
}

const tooDeep: Words = {
  message: `more than ${depthMax} brackets are open here`,
  cure: "Close the brackets; a fleet file has five levels.",
};

const tooManyExtras: Words = {
  message: `this is the ${extrasMax + 1}st anchor, alias, tag or directive of the file, and ${extrasMax} are the most`,
  cure: "Write the values out.",
};

export const tooLong: Words = {
  message: `there are more than ${entriesMax} entries here`,
  cure: "Divide the fleet: a controller has at most 1000 clusters, and as many pairs.",
};

/** Offset of the first one; null = none. */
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
