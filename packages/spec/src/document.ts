/** From the text of a fleet file to one plain YAML document, within the limits that `docs/fleet-file.md` states. */
import { textFault } from "@bulkhead/core/fleet";
import { type Document, isMap, isNode, isPair, isScalar, LineCounter, parseDocument, visit } from "yaml";
import { writeAliasesOut } from "./aliases.ts";
import { longCollection, overLimit, tooLong } from "./limits.ts";
import { slipAround, type Words, withoutSlips } from "./lookalike-characters.ts";
import { placeOf } from "./places.ts";
import { joinPortLists } from "./port-list.ts";
import type { Problem } from "./problem.ts";
import { syntaxProblem } from "./syntax-words.ts";
import { isParameter, keepTexts } from "./typed-text.ts";

export interface ReadDocument {
  document: Document;
  lines: LineCounter;
  /** Not empty: the document is not a fleet file, or not what its author sees. */
  problems: Problem[];
  /** False: the rest is not worth looking at. */
  isWhole: boolean;
}

export function readDocument(given: string): ReadDocument {
  // Lines of old Macs, and of some spreadsheets still.
  const text = given.includes("\n") ? given : given.replaceAll("\r", "\n");
  const lines = new LineCounter();
  const at = (offset: number, words: Words): Problem => ({ ...placeOf(lines, offset), path: "", ...words });
  const fault = textFault(text);
  const limit = fault === null ? overLimit(text) : null;
  // Keys are compared below: the library does it one by one with all.
  const options = { lineCounter: lines, uniqueKeys: false, prettyErrors: false, version: "1.2" } as const;
  const document = quickly(() => parseDocument(fault === null && limit === null ? text : "", options));
  const broken = (problems: Problem[]): ReadDocument => ({ document, lines, problems, isWhole: false });
  if (fault !== null) return broken([{ ...fault, path: "" }]);
  if (limit !== null) return broken([{ ...limit, path: "" }]);
  // The first alone: one mistake makes errors of what follows.
  const [error] = [...document.errors, ...document.warnings].sort((a, b) => a.pos[0] - b.pos[0]);
  if (error !== undefined) return broken([syntaxProblem(text, error, placeOf(lines, error.pos[0]))]);
  const alias = writeAliasesOut(document);
  if (alias !== null) return broken([at(alias.offset, alias)]);
  keepTexts(document);
  joinPortLists(document);
  const long = longCollection(document);
  if (long !== null) return broken([at(long, tooLong)]);
  const keys = keyFaults(document).map(({ offset, words }) => at(offset, words));
  if (keys.length > 0) return broken(keys);
  const slips = takeSlipsOut(document).map(({ offset, words }) => at(offset, words));
  return { document, lines, problems: slips, isWhole: true };
}

/** Without the stacks of its errors, of which a file that is no YAML has a hundred thousand. */
function quickly<T>(work: () => T): T {
  const usual = Error.stackTraceLimit;
  Error.stackTraceLimit = 0;
  try {
    return work();
  } finally {
    Error.stackTraceLimit = usual;
  }
}

interface Fault {
  offset: number;
  words: Words;
}

/** Names that stand twice, and brackets where a name is meant: `{{ vip }}` of a template is such. */
function keyFaults(document: Document): Fault[] {
  const faults: Fault[] = [];
  visit(document, {
    Map(_key, { items }) {
      const seen = new Set<string>();
      for (const { key } of items) {
        const offset = isNode(key) ? (key.range?.[0] ?? 0) : 0;
        if (!isScalar(key)) {
          faults.push({ offset, words: isMap(key) ? placeholder : noName });
          continue;
        }
        const name = String(key.value);
        const words = { message: `${name} appears twice`, cure: "Keep one of the two." };
        if (seen.has(name)) faults.push({ offset, words });
        seen.add(name);
      }
    },
  });
  return faults;
}

const placeholder: Words = {
  message: "there are braces in braces, as in a template whose {{ placeholders }} were not filled in",
  cure: "Write the value itself, or let the template's own program make the file.",
};

const noName: Words = {
  message: "there is a list where the name of a field is expected",
  cure: "Write the name of the field, a colon, a space and the value.",
};

/** The rest is then read as it was meant, and its own mistakes are found in the same round. */
function takeSlipsOut(document: Document): Fault[] {
  const slips: Fault[] = [];
  visit(document, {
    Scalar(key, scalar, path) {
      if (scalar.type !== "PLAIN" || typeof scalar.value !== "string") return;
      if (key !== "key" && isFreeText(path)) return;
      const words = slipAround(scalar.value);
      if (words === null) return;
      slips.push({ offset: scalar.range?.[0] ?? 0, words });
      scalar.value = withoutSlips(scalar.value);
    },
  });
  return slips;
}

/** Any letter may be meant there: a page that a probe looks at can have typographic quotes. */
function isFreeText(path: readonly unknown[]): boolean {
  const field = path.findLast((step) => isPair(step));
  const name = isPair(field) && isScalar(field.key) ? field.key.value : null;
  return name === "contains" || name === "args" || isParameter(path);
}
