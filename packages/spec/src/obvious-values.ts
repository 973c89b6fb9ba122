/**
 * Accepts what can mean one thing only, after the schema refused it as it stands: a single value where a list is meant, a section that
 * is empty, a number in quotes, a word in other capitals, and a text that YAML takes for a number.
 */
import { resourceTypes } from "@bulkhead/core/mscs";
import { type Document, isCollection, isMap, isScalar, type Scalar } from "yaml";
import type { ZodError } from "zod";
import type { Path } from "./places.ts";
import { fieldsAt } from "./schema-fields.ts";
import { keepText } from "./typed-text.ts";

type Issue = ZodError["issues"][number];

/** Where fields stood that are read as left out, by their path. */
export type LeftOut = Map<string, number>;

/** True if something was accepted: then the document is to be read again. */
export function acceptObvious(document: Document, error: ZodError, leftOut: LeftOut): boolean {
  return error.issues.map((issue) => accept(document, issue, leftOut)).includes(true);
}

function accept(document: Document, issue: Issue, leftOut: LeftOut): boolean {
  const path = issue.path.filter((part) => typeof part !== "symbol");
  const node: unknown = document.getIn(path, true);
  if (node === undefined || (isScalar(node) && node.value === null))
    return acceptEmpty(document, { path, issue, leftOut });
  if (!isScalar(node)) return false;
  if (issue.code === "invalid_union" && path.at(-1) === "type")
    return acceptSpelling(
      node,
      resourceTypes.map(({ type }) => type),
    );
  if (issue.code === "invalid_value") return acceptSpelling(node, issue.values);
  // A number or a word: `retryAfterS: "3600"`.
  if (issue.code === "invalid_union") return acceptDigits(node);
  if (issue.code !== "invalid_type") return false;
  switch (issue.expected) {
    case "string":
      return keepText(node);
    case "array":
      // "db-1, db-2" is a list to people, and a text to YAML: that is left to the author.
      if (/[\s,]/.test(String(node.value))) return false;
      document.setIn(path, placed(document.createNode([node]), node));
      return true;
    case "number":
    case "int":
      return acceptDigits(node);
    default:
      return false;
  }
}

/** `mscs:` with nothing below it is an empty map, and so is a word alone in `{ tcp }`; any other field is as if it were left out. */
function acceptEmpty(
  document: Document,
  { path, issue, leftOut }: { path: Path; issue: Issue; leftOut: LeftOut },
): boolean {
  const [parentPath, name] = [path.slice(0, -1), path.at(-1)];
  const parent: unknown = parentPath.length === 0 ? document.contents : document.getIn(parentPath, true);
  const pair = isMap(parent)
    ? parent.items.find(({ key }) => isScalar(key) && key.value === name)
    : undefined;
  // Without rules there is one for all ports, with `rules: {}` none: nobody can tell which is meant.
  if (!isMap(parent) || pair === undefined || !isScalar(pair.key) || name === "rules") return false;
  const expected = issue.code === "invalid_type" ? issue.expected : null;
  if (expected === "object" || expected === "record" || expected === "array") {
    pair.value = placed(document.createNode(expected === "array" ? [] : {}), pair.key);
    return true;
  }
  // Where the author gives the names, such as those of hosts with their weights, nothing is left out.
  if (pair.value === null || !fieldsAt(parentPath).includes(String(name))) return false;
  leftOut.set(path.join("."), pair.key.range?.[0] ?? 0);
  parent.items.splice(parent.items.indexOf(pair), 1);
  return true;
}

function acceptDigits(node: Scalar): boolean {
  if (typeof node.value !== "string" || !/^\d{1,15}$/.test(node.value)) return false;
  node.value = Number(node.value);
  return true;
}

function acceptSpelling(node: Scalar, values: readonly unknown[]): boolean {
  const same = values.find((value) => String(value).toLowerCase() === String(node.value).toLowerCase());
  if (same === undefined || same === node.value) return false;
  node.value = same;
  return true;
}

function placed<T>(node: T, at: Scalar): T {
  if (isCollection(node)) node.range = at.range ?? null;
  return node;
}
