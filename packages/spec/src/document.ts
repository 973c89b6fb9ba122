/** Parses a fleet file into a plain YAML document, within the limits listed in `docs/reference/fleet-file.md`. */
import { type Document, isMap, isNode, isPair, isScalar, LineCounter, parseDocument, visit } from "yaml";
import { expandAliases } from "./aliases.ts";
import { checkLimits, longCollection, tooLong } from "./limits.ts";
import { type ErrorText, lookalikeAtEnds, trimLookalikes } from "./lookalike-characters.ts";
import { findLostCharacter } from "./lost-characters.ts";
import { joinPortLists } from "./port-list.ts";
import { positionOf } from "./positions.ts";
import { isParameter, preserveStrings } from "./preserve-strings.ts";
import type { Problem } from "./problem.ts";
import { syntaxProblem } from "./syntax-errors.ts";

export interface ReadDocument {
  document: Document;
  lines: LineCounter;
  /** Non-empty if the text is not a fleet file, or would not be parsed the way it looks. */
  problems: Problem[];
  /** Problems with characters that are accepted, because their lines are already deployed. */
  outdated?: Problem[];
  /** False if the document is too broken to validate further. */
  isUsable: boolean;
}

export function readDocument(given: string, deployedLines: ReadonlySet<string> = new Set()): ReadDocument {
  // Classic Mac OS line endings, which some spreadsheets still write.
  const text = given.includes("\n") ? given : given.replaceAll("\r", "\n");
  const lines = new LineCounter();
  const at = (offset: number, words: ErrorText): Problem => ({
    ...positionOf(lines, offset),
    path: "",
    ...words,
  });
  const rows = deployedLines.size > 0 ? text.split(/\r?\n/) : [];
  const anyFault = findLostCharacter(text);
  const newText = (): string =>
    rows.map((row) => (deployedLines.has(row) ? " ".repeat(row.length) : row)).join("\n");
  const fault = anyFault !== null && rows.length > 0 ? findLostCharacter(newText()) : anyFault;
  const limit = fault === null ? checkLimits(text) : null;
  // Duplicate keys are checked below, because the library's check is quadratic.
  const options = { lineCounter: lines, uniqueKeys: false, prettyErrors: false, version: "1.2" } as const;
  const document = withoutStackTraces(() =>
    parseDocument(fault === null && limit === null ? text : "", options),
  );
  const broken = (problems: Problem[]): ReadDocument => ({ document, lines, problems, isUsable: false });
  if (fault !== null) return broken([fault]);
  if (limit !== null) return broken([{ ...limit, path: "" }]);
  // Report only the first error, since one mistake causes many follow-on errors.
  const [error] = [...document.errors, ...document.warnings].sort((a, b) => a.pos[0] - b.pos[0]);
  if (error !== undefined) return broken([syntaxProblem(text, error, positionOf(lines, error.pos[0]))]);
  const alias = expandAliases(document);
  if (alias !== null) return broken([at(alias.offset, alias)]);
  preserveStrings(document);
  joinPortLists(document);
  const long = longCollection(document);
  if (long !== null) return broken([at(long, tooLong)]);
  const keys = keyErrors(document).map(({ offset, words }) => at(offset, words));
  if (keys.length > 0) return broken(keys);
  const problems: Problem[] = [];
  const outdated: Problem[] = anyFault ? [anyFault] : [];
  for (const { offset, words, strip } of findLookalikes(document)) {
    const problem = at(offset, words);
    const isDeployed = deployedLines.has(rows[problem.line - 1] ?? "\n");
    (isDeployed ? outdated : problems).push(problem);
    // Stripping lets the same pass find the remaining errors.
    if (!isDeployed) strip();
  }
  return { document, lines, problems, outdated, isUsable: true };
}

/** Runs `work` without collecting stack traces. A file that is not YAML can cause 100,000 errors. */
function withoutStackTraces<T>(work: () => T): T {
  const usual = Error.stackTraceLimit;
  Error.stackTraceLimit = 0;
  try {
    return work();
  } finally {
    Error.stackTraceLimit = usual;
  }
}

interface LocatedError {
  offset: number;
  words: ErrorText;
}

/** Finds duplicate keys, and collections used as keys, such as an unfilled `{{ vip }}` from a template. */
function keyErrors(document: Document): LocatedError[] {
  const faults: LocatedError[] = [];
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
        const words = { message: `${name} appears twice`, fix: "Remove the duplicate." };
        if (seen.has(name)) faults.push({ offset, words });
        seen.add(name);
      }
    },
  });
  return faults;
}

const placeholder: ErrorText = {
  message: "this looks like a template whose {{ placeholders }} were not filled in",
  fix: "Replace the placeholder with its value, or render the template first.",
};

const noName: ErrorText = {
  message: "expected a field name, but found a list",
  fix: "Write the field as name: value.",
};

interface Lookalike extends LocatedError {
  strip(): void;
}

function findLookalikes(document: Document): Lookalike[] {
  const slips: Lookalike[] = [];
  visit(document, {
    Scalar(key, scalar, path) {
      if (scalar.type !== "PLAIN" || typeof scalar.value !== "string") return;
      if (key !== "key" && isFreeText(path)) return;
      const words = lookalikeAtEnds(scalar.value);
      if (words === null) return;
      const strip = (): void => {
        scalar.value = trimLookalikes(String(scalar.value));
      };
      slips.push({ offset: scalar.range?.[0] ?? 0, words, strip });
    },
  });
  return slips;
}

/** Any character may be intentional in free text. For example, a probed page can contain typographic quotes. */
function isFreeText(path: readonly unknown[]): boolean {
  const field = path.findLast((step) => isPair(step));
  const name = isPair(field) && isScalar(field.key) ? field.key.value : null;
  return name === "contains" || name === "args" || isParameter(path);
}
