/** Describes invalid input in Bulkhead's words. A schema's own message is kept, and zod's defaults are replaced. */
import { formatList, getOwn } from "@bulkhead/core/fleet";
import { count, plural } from "@bulkhead/core/format";
import * as z from "zod";

export interface InputIssue {
  /** The field, such as `order.verb`. Empty for the whole input. */
  path: string;
  message: string;
}

type Issue = z.core.$ZodIssue;

const types = {
  string: "Enter a string.",
  number: "Enter a number.",
  int: "Enter a whole number.",
  boolean: "Enter true or false.",
  array: "Enter a list.",
  object: "Enter an object.",
  record: "Enter an object.",
};
const formats = {
  email: "Enter an email address, such as ann@example.org.",
  ipv4: "Enter an IPv4 address.",
  ipv6: "Enter an IPv6 address.",
};
const required = "This field is required.";
const notAllowed = "This value is not allowed.";

/** The first issue of each field. The others follow from it, as when an empty name also fails its pattern. */
export function inputIssues(error: z.core.$ZodError, input: unknown): InputIssue[] {
  const byField = Map.groupBy(error.issues, ({ path }) => path.join("."));
  return [...byField].flatMap(([path, [issue]]) => (issue ? { path, message: textOf(issue, input) } : []));
}

export function issueLines(issues: readonly InputIssue[]): string {
  return issues.map(({ path, message }) => (path === "" ? message : `${path}: ${message}`)).join("\n");
}

function textOf(issue: Issue, input: unknown): string {
  const value = issue.path.reduce<unknown>((parent, key) => Reflect.get(Object(parent), key), input);
  // Zod doesn't mark its defaults, and the fleet file's parser in the same process needs them unchanged.
  const byDefault = z.config().localeError?.({ ...issue, input: value } as z.core.$ZodRawIssue);
  if (issue.message !== byDefault) return issue.message;
  return value === undefined ? required : ownText(issue);
}

function ownText(issue: Issue): string {
  switch (issue.code) {
    case "invalid_type":
      return getOwn(types, issue.expected) ?? notAllowed;
    case "too_small":
      if (issue.origin === "string" && issue.minimum === 1) return required;
      return `Enter at least ${amount(Number(issue.minimum), issue.origin)}.`;
    case "too_big":
      return `Enter at most ${amount(Number(issue.maximum), issue.origin)}.`;
    case "invalid_format":
      return getOwn(formats, issue.format) ?? notAllowed;
    case "invalid_value":
      return `Choose one of: ${issue.values.join(", ")}.`;
    case "unrecognized_keys":
      return `Unknown ${issue.keys.length === 1 ? "field" : "fields"} ${formatList(issue.keys)}.`;
    default:
      return notAllowed;
  }
}

function amount(limit: number, origin: string): string {
  if (origin === "string") return plural(limit, "character");
  return origin === "array" ? plural(limit, "item") : count(limit);
}
