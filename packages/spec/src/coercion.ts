/**
 * Coerces values that the schema rejected but whose meaning is unambiguous: a single value instead of a list, an empty section, a
 * quoted number or boolean, a keyword in the wrong case, and a string that YAML parses as a number.
 */
import { resourceTypes } from "@bulkhead/core/mscs";
import { type Document, isMap, isScalar, type Scalar } from "yaml";
import type { ZodError } from "zod";
import { type Path, withRangeOf } from "./positions.ts";
import { preserveString } from "./preserve-strings.ts";
import { fieldsAt } from "./schema-fields.ts";
import { type Issue, innermostIssues } from "./unions.ts";

/** The offsets of empty fields that are treated as omitted, by path. */
export type OmittedFields = Map<string, number>;

/** Returns true if a value was coerced, in which case the document must be validated again. */
export function coerceValues(document: Document, error: ZodError, leftOut: OmittedFields): boolean {
  return innermostIssues(error.issues)
    .map((issue) => coerceValue(document, issue, leftOut))
    .includes(true);
}

function coerceValue(document: Document, issue: Issue, leftOut: OmittedFields): boolean {
  const path = issue.path.filter((part) => typeof part !== "symbol");
  const node: unknown = document.getIn(path, true);
  if (node === undefined || (isScalar(node) && node.value === null))
    return coerceEmpty(document, { path, issue, leftOut });
  if (!isScalar(node)) return false;
  if (issue.code === "invalid_union" && path.at(-1) === "type")
    return coerceCase(
      node,
      resourceTypes.map(({ type }) => type),
    );
  if (issue.code === "invalid_value") return coerceCase(node, issue.values);
  // A field that takes several forms, as in `retryAfterS: "3600"` or `pgbouncer: "true"`.
  if (issue.code === "invalid_union") {
    const takesFlag = issue.errors
      .flat()
      .some((one) => one.code === "invalid_type" && one.expected === "boolean");
    return coerceNumber(node) || (takesFlag && coerceCase(node, [true, false]));
  }
  if (issue.code !== "invalid_type") return false;
  switch (issue.expected) {
    case "string":
      return preserveString(node);
    case "array":
      // "db-1, db-2" looks like a list but is a string in YAML. Let the author fix it.
      if (/[\s,]/.test(String(node.value))) return false;
      document.setIn(path, withRangeOf(document.createNode([node]), node));
      return true;
    case "boolean":
      return coerceCase(node, [true, false]);
    case "number":
    case "int":
      return coerceNumber(node);
    default:
      return false;
  }
}

/** An empty section such as `mscs:`, or a bare key as in `{ tcp }`, becomes an empty map. Any other empty field is treated as omitted. */
function coerceEmpty(
  document: Document,
  { path, issue, leftOut }: { path: Path; issue: Issue; leftOut: OmittedFields },
): boolean {
  const [parentPath, name] = [path.slice(0, -1), path.at(-1)];
  const parent: unknown = parentPath.length === 0 ? document.contents : document.getIn(parentPath, true);
  const pair = isMap(parent)
    ? parent.items.find(({ key }) => isScalar(key) && key.value === name)
    : undefined;
  // An empty `rules:` is ambiguous: omitting it gives one rule for all ports, while `rules: {}` gives none.
  if (!isMap(parent) || pair === undefined || !isScalar(pair.key) || name === "rules") return false;
  const expected = issue.code === "invalid_type" ? issue.expected : null;
  if (expected === "object" || expected === "record" || expected === "array") {
    pair.value = withRangeOf(document.createNode(expected === "array" ? [] : {}), pair.key);
    return true;
  }
  // Never drop keys that the author chose, such as the host names under `weights`.
  if (pair.value === null || !fieldsAt(parentPath).includes(String(name))) return false;
  leftOut.set(path.join("."), pair.key.range?.[0] ?? 0);
  parent.items.splice(parent.items.indexOf(pair), 1);
  return true;
}

function coerceNumber(node: Scalar): boolean {
  if (typeof node.value !== "string" || !/^\d{1,15}$/.test(node.value)) return false;
  node.value = Number(node.value);
  return true;
}

function coerceCase(node: Scalar, values: readonly unknown[]): boolean {
  const same = values.find((value) => String(value).toLowerCase() === String(node.value).toLowerCase());
  if (same === undefined || same === node.value) return false;
  node.value = same;
  return true;
}
