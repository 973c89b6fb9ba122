/**
 * Parses a fleet file. Never throws on bad input. All errors are returned at once, each with its line, column and a fix, so that
 * one round of editing is enough.
 */

import { type Refusal, readFields } from "@bulkhead/core/fleet";
import { fleetFields, type Intent } from "@bulkhead/core/plan";
import { type Document, isMap } from "yaml";
import { coerceValues, type OmittedFields } from "./coercion.ts";
import { issueKey, outdatedWarning } from "./deployed-values.ts";
import { readDocument } from "./document.ts";
import { emptyFieldWarnings } from "./empty-fields.ts";
import { explain, problemsMax } from "./explain.ts";
import { detectOtherFormat } from "./other-formats.ts";
import { type Problem, type PublishedProblem, publishProblem } from "./problem.ts";
import { fleetSchema } from "./schema.ts";
import { type Issue, innermostIssues } from "./unions.ts";

/** `warnings` covers input that leaves no trace in the intent. It is absent if there are none. */
export type ParseResult =
  | { ok: true; intent: Intent; problems: []; warnings?: Refusal[] }
  | { ok: false; problems: PublishedProblem[] };

/** Coercing one value can expose errors below it: in a section, then its cluster, a field, and its value. */
const roundsMax = 8;

/** An error that one of the `deployed` files has too is only a warning, because the version that deployed it accepted it. */
export function parseFleet(text: string, deployed: readonly string[] = []): ParseResult {
  const deployedLines = new Set(deployed.flatMap((file) => file.split(/\r?\n/)));
  const { document, lines, problems, outdated = [], isUsable } = readDocument(text, deployedLines);
  const otherFormat = problems.length > 0 || !isMap(document.contents) ? detectOtherFormat(text) : null;
  if (otherFormat !== null) return failed([{ line: 1, column: 1, path: "", ...otherFormat }]);
  if (!isUsable) return failed(problems);
  const { data, issues, leftOut } = validate(document);
  const known = new Set(issues.length > 0 ? deployed.flatMap((file) => issueKeys(file, deployedLines)) : []);
  const isKnown = (issue: Issue): boolean => known.size > 0 && known.has(issueKey(issue, data) ?? "");
  const context = { document, lines, leftOut };
  const errors = issues.filter((issue) => !isKnown(issue));
  if (problems.length > 0 || errors.length > 0)
    return failed([...problems, ...explain({ issues: errors }, context)]);
  const warnings = [
    ...emptyFieldWarnings(leftOut),
    ...[...outdated, ...explain({ issues }, context)].map(truncateProblem).map(outdatedWarning),
  ];
  return {
    ok: true,
    intent: readFields(fleetFields, data),
    problems: [],
    ...(warnings.length > 0 ? { warnings } : {}),
  };
}

/** Coerces the values in `document`. If there are issues, `data` is the file as it is written. */
function validate(document: Document): { data: object; issues: Issue[]; leftOut: OmittedFields } {
  const leftOut: OmittedFields = new Map();
  let parsed = fleetSchema.safeParse(document.toJS());
  for (let round = 0; round < roundsMax && !parsed.success; round++) {
    if (!coerceValues(document, parsed.error, leftOut)) break;
    parsed = fleetSchema.safeParse(document.toJS());
  }
  return {
    data: parsed.data ?? (document.toJS() as object),
    issues: innermostIssues(parsed.error?.issues ?? []),
    leftOut,
  };
}

function issueKeys(file: string, deployedLines: ReadonlySet<string>): string[] {
  const { document, isUsable } = readDocument(file, deployedLines);
  if (!isUsable) return [];
  const { data, issues } = validate(document);
  return issues.flatMap((issue) => issueKey(issue, data) ?? []);
}

function failed(problems: Problem[]): ParseResult {
  const inOrder = problems.sort((a, b) => a.line - b.line);
  return { ok: false, problems: inOrder.slice(0, problemsMax).map(truncateProblem).map(publishProblem) };
}

/** Problems quote the file, where a key or value can be a megabyte long. */
function truncateProblem({ path, message, fix, ...place }: Problem): Problem {
  const short = (text: string) => (text.length > 1_000 ? `${text.slice(0, 1_000)}...` : text);
  return { ...place, path: short(path), message: short(message), fix: short(fix) };
}
