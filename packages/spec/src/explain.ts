/** Turns schema errors into readable messages with a position, the offending value, and a fix. */
import { controlCharacterIn, sentence } from "@bulkhead/core/fleet";
import { type Document, isMap, isScalar, isSeq, type LineCounter, type YAMLMap } from "yaml";
import type { ZodError } from "zod";
import type { OmittedFields } from "./coercion.ts";
import { explainDuration } from "./durations.ts";
import { type ErrorText, lookalikeIn } from "./lookalike-characters.ts";
import { keyOffset, offsetOf, type Path, positionOf } from "./positions.ts";
import type { Problem } from "./problem.ts";
import { suggestField } from "./schema-fields.ts";
import { missingSpaceError } from "./syntax-errors.ts";
import { type Issue, innermostIssues } from "./unions.ts";

/** A longer list is not useful. The remaining errors appear on the next attempt. */
export const problemsMax = 100;

export interface ParseContext {
  document: Document;
  lines: LineCounter;
  leftOut: OmittedFields;
}

export function explain(error: Pick<ZodError, "issues">, read: ParseContext): Problem[] {
  const issues = innermostIssues(error.issues).map((issue) =>
    issue.code === "unrecognized_keys" ? { ...issue, keys: issue.keys.slice(0, problemsMax) } : issue,
  );
  // An unknown key is reported after the missing fields of its object, so look beyond the issues that are shown.
  const misspelled = new Set(issues.slice(0, 2 * problemsMax).flatMap(suggestedFields));
  return issues
    .slice(0, problemsMax)
    .filter((issue) => !isMissing(issue) || !misspelled.has(issue.path.join(".")))
    .flatMap((issue) => explainIssue(issue, read));
}

/** The fields that misspelled keys probably refer to. They are not also reported as missing. */
function suggestedFields(issue: Issue): string[] {
  if (issue.code !== "unrecognized_keys") return [];
  const path = issue.path.map((part) => (typeof part === "symbol" ? String(part) : part));
  const meant = issue.keys.map((key) => suggestField(path, key.split(":")[0] ?? key));
  return meant.flatMap((field) => (field === null ? [] : [[...path, field].join(".")]));
}

/** Zod identifies a missing value only in its message. */
function isMissing(issue: Issue): boolean {
  return (
    issue.code === "invalid_type" && issue.message.endsWith("received undefined") && issue.path.length > 0
  );
}

function explainIssue(issue: Issue, { document, lines, leftOut }: ParseContext): Problem[] {
  const path = issue.path.map((part) => (typeof part === "symbol" ? String(part) : part));
  const at = (offset: number, words: ErrorText, field: Path = path): Problem => ({
    path: field.join("."),
    ...positionOf(lines, offset),
    ...words,
  });
  const [parentPath, name] = [path.slice(0, -1), String(path.at(-1) ?? "")];
  if (issue.code === "unrecognized_keys") {
    const ends = issue.keys.filter((key) => !isSplitByComma(document, path, key));
    const commas = issue.keys.filter((key) => isSplitByComma(document, path, key)).slice(0, 1);
    return [
      ...ends.map((key) => at(keyOffset(document, path, key), explainUnknownKey(path, key))),
      ...commas.map((key) => at(keyOffset(document, path, key), explainComma(document, path, key))),
    ];
  }
  if (isSplitByComma(document, parentPath, name))
    return [at(keyOffset(document, parentPath, name), explainComma(document, parentPath, name))];
  if (issue.code === "invalid_key") {
    // The nested issue comes from the name check and explains what is wrong with the key.
    const [inKey = issue] = issue.issues;
    return [at(keyOffset(document, parentPath, name), { message: inKey.message, fix: fixFor(inKey) })];
  }
  const offset = leftOut.get(path.join(".")) ?? offsetOf(document, path);
  // List indexes mean nothing to the author, so use the nearest field name.
  const field = String(path.findLast((part) => typeof part === "string") ?? "");
  return [at(offset, explainValue(issue, document.getIn(path, true), field))];
}

function explainUnknownKey(path: Path, key: string): ErrorText {
  const [, field, value] = /^([\w-]+):(\S.*)$/.exec(key) ?? [];
  if (field !== undefined && value !== undefined) return missingSpaceError(field, value);
  const likely = suggestField(path, key);
  return {
    message: `unknown field ${key}`,
    fix:
      likely === null
        ? "Remove it or correct its spelling. See docs/reference/fields.md for the valid fields."
        : `Write ${likely}.`,
  };
}

/** In `{ ports: 80,443 }`, the comma terminates the value, and 443 becomes a key without a value. */
function isSplitByComma(document: Document, path: Path, key: string): boolean {
  const map: unknown = path.length === 0 ? document.contents : document.getIn(path, true);
  if (!isMap(map) || !map.flow) return false;
  const index = indexOf(map, key);
  return index > 0 && map.items[index]?.value === null && !key.includes(":");
}

function explainComma(document: Document, path: Path, key: string): ErrorText {
  const map = document.getIn(path, true) as YAMLMap;
  let first = indexOf(map, key);
  while (first > 0 && map.items[first]?.value === null) first -= 1;
  const rest = map.items.slice(first + 1);
  const end = rest.findIndex(({ value }) => value !== null);
  const { key: field, value } = map.items[first] ?? {};
  if (!isScalar(value) || typeof value.value === "number")
    return { message: `${key} has no value`, fix: `Add a value for ${key}.` };
  const texts = [
    value.source ?? String(value.value),
    ...rest.slice(0, end < 0 ? rest.length : end).map(({ key }) => String(key)),
  ];
  return {
    message: `inside { }, a comma ends the value of ${String(field)}, so ${key} is read as a separate field`,
    fix: `Write ${String(field)}: "${texts.join(",")}" in quotes.`,
  };
}

function indexOf(map: YAMLMap, name: string): number {
  return map.items.findIndex(({ key }) => String(isScalar(key) ? key.value : key) === name);
}

function explainControlCharacter(name: string, value: string): ErrorText | null {
  const found = controlCharacterIn(value);
  return found && { message: `${name} contains ${found.name}`, fix: `${found.reason} ${found.fix}` };
}

function explainValue(issue: Issue, node: unknown, name: string): ErrorText {
  if (issue.code === "invalid_value" && node === undefined)
    return { message: `the field ${name} is missing`, fix: `Write ${name}: ${issue.values.join(" or ")}.` };
  if (isMissing(issue)) return { message: `the field ${name} is missing`, fix: `Add ${name} here.` };
  const isEmpty = isScalar(node) && node.value === null;
  // Zod sees a key written with "?", but a lookup by path does not find it.
  if (issue.code !== "custom" && (isEmpty || (node === undefined && issue.message.startsWith("Invalid"))))
    return explainEmpty(name);
  // A check with `about` depends on other values too, so this one's spelling is not the mistake.
  const isAboutOthers = issue.code === "custom" && issue.params?.["about"] !== undefined;
  if (isScalar(node) && typeof node.value === "string" && !isAboutOthers) {
    const words =
      explainControlCharacter(name, node.value) ??
      lookalikeIn(node.value) ??
      explainDuration(name, node.value);
    if (words !== null) return words;
  }
  if (isSeq(node) && name !== "ports" && isOneValue(issue)) return explainList(node.items.map(textOf), name);
  if (
    isMap(node) &&
    isOneValue(issue) &&
    (issue.code !== "invalid_union" || issue.message.startsWith("Invalid"))
  )
    return {
      message: `${name} takes one value, not a map`,
      fix: `Write the value directly after "${name}:".`,
    };
  // A custom message from the schema is more specific than a type error, so replace only zod's default.
  if (issue.code === "invalid_type" && issue.message.startsWith("Invalid"))
    return explainType(issue.expected, node, name);
  const [message, fix] = [messageOf(issue, node, name), fixFor(issue)];
  // A custom message that describes the valid values is used as the fix.
  if (fix !== seeExample || !/^(write|set|expected) /.test(message)) return { message, fix };
  const fault = node === undefined ? `the field ${name} is missing` : `${name} cannot be ${textOf(node)}`;
  return { message: fault, fix: sentence(message) };
}

/** Rewrites zod's default messages, and keeps the schema's custom ones. */
function messageOf(issue: Issue, node: unknown, name: string): string {
  const text = textOf(node);
  if (issue.code === "invalid_value" && issue.message.startsWith("Invalid"))
    return `${name} must be one of ${issue.values.map(String).join(", ")}, not ${text}`;
  if ((issue.code !== "too_big" && issue.code !== "too_small") || !issue.message.startsWith("Too "))
    return issue.message;
  const limit = issue.code === "too_big" ? `at most ${issue.maximum}` : `at least ${issue.minimum}`;
  if (issue.origin === "string")
    return `${name} must have ${limit} characters, not ${(isScalar(node) ? String(node.value) : text).length}`;
  if (isSeq(node)) return `${name} must have ${limit} values, not ${node.items.length}`;
  return `${name} must be ${limit}, not ${text}`;
}

function explainEmpty(name: string): ErrorText {
  if (name === "rules")
    return {
      message: "rules is empty",
      fix: "Remove the line to get the default rule for all ports, or write rules: {} for no rules.",
    };
  return { message: `${name} has no value`, fix: `Add a value for ${name}, or remove the field.` };
}

function isOneValue(issue: Issue): boolean {
  if (issue.code === "invalid_type") return /^(string|number|int|boolean)$/.test(issue.expected);
  return issue.code === "invalid_value" || issue.code === "invalid_union";
}

function explainList(items: string[], name: string): ErrorText {
  const [only, ...others] = items;
  return {
    message: `${name} takes one value, not a list`,
    fix:
      only === undefined || others.length > 0
        ? "Write a single value, without brackets."
        : `Write ${name}: ${only}.`,
  };
}

/** `expected` is zod's name for the type of the field. */
function explainType(expected: string, node: unknown, name: string): ErrorText {
  const text = textOf(node);
  switch (expected) {
    case "boolean":
      return { message: `${name} must be true or false, not ${text}`, fix: booleanFix(text) };
    case "int":
    case "number":
      return {
        message: `${name} takes a whole number, not ${text}`,
        fix: "Write a whole number.",
      };
    case "array":
      return {
        message: `${name} takes a list, not ${text}`,
        fix: isScalar(node) ? `Write [${text.split(/[\s,;]+/).join(", ")}].` : "Write the values in [ ].",
      };
    case "object":
    case "record":
      if (name === "probe" && isSeq(node))
        return { message: "probe takes one probe, not a list", fix: "Write probes instead of probe." };
      return {
        message: `${name === "" ? "a fleet file" : name} must be a map of fields, not ${text}`,
        fix: isSeq(node)
          ? "Remove the dashes, and write each entry as a name and a colon, followed by its fields."
          : name === ""
            ? "Start the file with version: 1"
            : "Write its fields on the lines below, each indented by two more spaces.",
      };
    default:
      return {
        message: `${name} takes a string, not ${text}`,
        fix: "Write a string, and quote it if it contains brackets.",
      };
  }
}

function booleanFix(text: string): string {
  if (/^(yes|y|on|1)$/i.test(text)) return "Write true.";
  return /^(no|n|off|0)$/i.test(text) ? "Write false." : "Write true or false.";
}

/** Describes a value briefly enough to quote in a message. */
function textOf(node: unknown): string {
  if (isSeq(node)) return "a list";
  if (isMap(node)) return "a map";
  const text = isScalar(node) ? (node.source ?? String(node.value)) : String(node);
  if (text === "") return "empty";
  return text.length > 60 ? `${text.slice(0, 60)}...` : text;
}

const seeExample = "Correct the value of this field. See docs/reference/fleet-file.md for an example.";

/** The most specific fix that can be derived from the schema. */
function fixFor(issue: Issue): string {
  switch (issue.code) {
    case "invalid_value":
      return issue.values.length === 1
        ? `Write ${String(issue.values[0])}.`
        : `Write one of: ${issue.values.map(String).join(", ")}.`;
    case "too_small":
      return `Write at least ${String(issue.minimum)}.`;
    case "too_big":
      return `Write at most ${String(issue.maximum)}.`;
    case "custom":
      if (typeof issue.params?.["fix"] === "string") return issue.params["fix"];
      return seeExample;
    default:
      return seeExample;
  }
}
