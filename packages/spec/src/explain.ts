/** What the schema refuses, in the words of the person who typed it: the place, what stands there, and what to write instead. */
import { controlCharacterIn, sentence } from "@bulkhead/core/fleet";
import { type Document, isMap, isScalar, isSeq, type LineCounter, type YAMLMap } from "yaml";
import type { ZodError } from "zod";
import { durationWords } from "./durations.ts";
import { slipIn, type Words } from "./lookalike-characters.ts";
import type { LeftOut } from "./obvious-values.ts";
import { keyOffset, offsetOf, type Path, placeOf } from "./places.ts";
import type { Problem } from "./problem.ts";
import { likelyField } from "./schema-fields.ts";
import { joinedWords } from "./syntax-words.ts";

/** More are not read by anybody; the rest comes with the next try. */
export const problemsMax = 100;

type Issue = ZodError["issues"][number];

export interface Read {
  document: Document;
  lines: LineCounter;
  leftOut: LeftOut;
}

export function explain(error: ZodError, read: Read): Problem[] {
  const issues = error.issues.map((issue) =>
    issue.code === "unrecognized_keys" ? { ...issue, keys: issue.keys.slice(0, problemsMax) } : issue,
  );
  // An unknown key is reported after the missing fields of its object, so look beyond the issues that are shown.
  const misspelt = new Set(issues.slice(0, 2 * problemsMax).flatMap(meantFields));
  return issues
    .slice(0, problemsMax)
    .filter((issue) => !isMissing(issue) || !misspelt.has(issue.path.join(".")))
    .flatMap((issue) => explainIssue(issue, read));
}

/** The fields that are meant by misspelt ones: they are not missing, too. */
function meantFields(issue: Issue): string[] {
  if (issue.code !== "unrecognized_keys") return [];
  const path = issue.path.map((part) => (typeof part === "symbol" ? String(part) : part));
  const meant = issue.keys.map((key) => likelyField(path, key.split(":")[0] ?? key));
  return meant.flatMap((field) => (field === null ? [] : [[...path, field].join(".")]));
}

/** Zod tells a value that is not there by its own word for it only. */
function isMissing(issue: Issue): boolean {
  return (
    issue.code === "invalid_type" && issue.message.endsWith("received undefined") && issue.path.length > 0
  );
}

function explainIssue(issue: Issue, { document, lines, leftOut }: Read): Problem[] {
  const path = issue.path.map((part) => (typeof part === "symbol" ? String(part) : part));
  const at = (offset: number, words: Words, field: Path = path): Problem => ({
    path: field.join("."),
    ...placeOf(lines, offset),
    ...words,
  });
  const [parentPath, name] = [path.slice(0, -1), String(path.at(-1) ?? "")];
  if (issue.code === "unrecognized_keys") {
    const ends = issue.keys.filter((key) => !isCommaRest(document, path, key));
    const commas = issue.keys.filter((key) => isCommaRest(document, path, key)).slice(0, 1);
    return [
      ...ends.map((key) => at(keyOffset(document, path, key), unknownWords(path, key))),
      ...commas.map((key) => at(keyOffset(document, path, key), commaWords(document, path, key))),
    ];
  }
  if (isCommaRest(document, parentPath, name))
    return [at(keyOffset(document, parentPath, name), commaWords(document, parentPath, name))];
  if (issue.code === "invalid_key") {
    // What is wrong with a key is said by the rule for names.
    const [inKey = issue] = issue.issues;
    return [at(keyOffset(document, parentPath, name), { message: inKey.message, cure: cureOf(inKey) })];
  }
  const offset = leftOut.get(path.join(".")) ?? offsetOf(document, path);
  // The entries of a list have numbers, which say nothing to its author.
  const field = String(path.findLast((part) => typeof part === "string") ?? "");
  return [at(offset, valueWords(issue, document.getIn(path, true), field))];
}

function unknownWords(path: Path, key: string): Words {
  const [, field, value] = /^([\w-]+):(\S.*)$/.exec(key) ?? [];
  if (field !== undefined && value !== undefined) return joinedWords(field, value);
  const likely = likelyField(path, key);
  return {
    message: `unknown field ${key}`,
    cure:
      likely === null
        ? "Remove it, or correct its spelling; the fields are listed in docs/fields.md."
        : `Write ${likely}.`,
  };
}

/** In `{ ports: 80,443 }` the comma ends the value, and 443 is a field without one. */
function isCommaRest(document: Document, path: Path, key: string): boolean {
  const map: unknown = path.length === 0 ? document.contents : document.getIn(path, true);
  if (!isMap(map) || !map.flow) return false;
  const index = indexOf(map, key);
  return index > 0 && map.items[index]?.value === null && !key.includes(":");
}

function commaWords(document: Document, path: Path, key: string): Words {
  const map = document.getIn(path, true) as YAMLMap;
  let first = indexOf(map, key);
  while (first > 0 && map.items[first]?.value === null) first -= 1;
  const rest = map.items.slice(first + 1);
  const end = rest.findIndex(({ value }) => value !== null);
  const { key: field, value } = map.items[first] ?? {};
  if (!isScalar(value) || typeof value.value === "number")
    return { message: `${key} has no value`, cure: `Write ${key}: and its value.` };
  const texts = [
    value.source ?? String(value.value),
    ...rest.slice(0, end < 0 ? rest.length : end).map(({ key }) => String(key)),
  ];
  return {
    message: `inside { } the comma ends the value of ${String(field)}, and ${key} stands alone`,
    cure: `Write ${String(field)}: "${texts.join(",")}" in quotes.`,
  };
}

function indexOf(map: YAMLMap, name: string): number {
  return map.items.findIndex(({ key }) => String(isScalar(key) ? key.value : key) === name);
}

function controlWords(name: string, value: string): Words | null {
  const found = controlCharacterIn(value);
  return found && { message: `${name} contains ${found.name}`, cure: `${found.reason} ${found.cure}` };
}

function valueWords(issue: Issue, node: unknown, name: string): Words {
  if (issue.code === "invalid_value" && node === undefined)
    return { message: `the field ${name} is missing`, cure: `Write ${name}: ${issue.values.join(" or ")}.` };
  if (isMissing(issue))
    return { message: `the field ${name} is missing`, cure: `Write ${name}: and its value here.` };
  const isEmpty = isScalar(node) && node.value === null;
  // A key written with "?" is found by zod and not by its path.
  if (issue.code !== "custom" && (isEmpty || (node === undefined && issue.message.startsWith("Invalid"))))
    return emptyWords(name);
  if (isScalar(node) && typeof node.value === "string") {
    const words = controlWords(name, node.value) ?? slipIn(node.value) ?? durationWords(name, node.value);
    if (words !== null) return words;
  }
  if (isSeq(node) && name !== "ports" && isOneValue(issue)) return listWords(node.items.map(textOf), name);
  // A message of the schema's own says more than the kind of value.
  if (issue.code === "invalid_type" && issue.message.startsWith("Invalid"))
    return kindWords(issue.expected, node, name);
  const [message, cure] = [messageOf(issue, node, name), cureOf(issue)];
  // The schema's own messages say what to write.
  if (cure !== seeExample || !/^(write|name) /.test(message)) return { message, cure };
  const fault = node === undefined ? `the field ${name} is missing` : `${name} cannot be ${textOf(node)}`;
  return { message: fault, cure: sentence(message) };
}

/** Zod's own messages speak of types; those of the schema are for people. */
function messageOf(issue: Issue, node: unknown, name: string): string {
  const text = textOf(node);
  if (issue.code === "invalid_value" && issue.message.startsWith("Invalid"))
    return `${name} must be one of ${issue.values.map(String).join(", ")}, not ${text}`;
  if ((issue.code !== "too_big" && issue.code !== "too_small") || !issue.message.startsWith("Too "))
    return issue.message;
  const limit = issue.code === "too_big" ? `at most ${issue.maximum}` : `at least ${issue.minimum}`;
  if (issue.origin === "string")
    return `${name} takes ${limit} characters, not ${(isScalar(node) ? String(node.value) : text).length}`;
  if (isSeq(node)) return `${name} takes ${limit} values, not ${node.items.length}`;
  return `${name} must be ${limit}, not ${text}`;
}

function emptyWords(name: string): Words {
  if (name === "rules")
    return {
      message: "there are no rules below this line",
      cure: "Leave the line out for one rule for all ports, or write rules: {} for none.",
    };
  return { message: `${name} has no value`, cure: `Write the value of ${name}, or remove it.` };
}

function isOneValue(issue: Issue): boolean {
  if (issue.code === "invalid_type") return /^(string|number|int|boolean)$/.test(issue.expected);
  return issue.code === "invalid_value" || issue.code === "invalid_union";
}

function listWords(items: string[], name: string): Words {
  const [only, ...others] = items;
  return {
    message: `${name} takes one value, not a list`,
    cure:
      only === undefined || others.length > 0
        ? "Write one of them, without brackets."
        : `Write ${name}: ${only}.`,
  };
}

/** `expected` is zod's word for what the field takes. */
function kindWords(expected: string, node: unknown, name: string): Words {
  const text = textOf(node);
  switch (expected) {
    case "boolean":
      return { message: `${name} must be true or false, not ${text}`, cure: truthOf(text) };
    case "int":
    case "number":
      return {
        message: `${name} takes a whole number, not ${text}`,
        cure: "Write a whole number.",
      };
    case "array":
      return {
        message: `${name} takes a list, not ${text}`,
        cure: isScalar(node) ? `Write [${text.split(/[\s,;]+/).join(", ")}].` : "Write the values in [ ].",
      };
    case "object":
    case "record":
      return {
        message: `${name === "" ? "a fleet file" : name} takes fields of its own, not ${text}`,
        cure: isSeq(node)
          ? "Write each with its name, a colon and its fields, without the dashes."
          : name === ""
            ? "Begin with a line: version: 1"
            : "Write its fields on the lines below, each indented by two more spaces.",
      };
    default:
      return {
        message: `${name} takes a text, not ${text}`,
        cure: "Write a text, in quotes if it has brackets.",
      };
  }
}

function truthOf(text: string): string {
  if (/^(yes|y|on|1)$/i.test(text)) return "Write true.";
  return /^(no|n|off|0)$/i.test(text) ? "Write false." : "Write true or false.";
}

/** What stands there, short enough for a sentence. */
function textOf(node: unknown): string {
  if (isSeq(node)) return "a list";
  if (isMap(node)) return "a group of fields";
  const text = isScalar(node) ? (node.source ?? String(node.value)) : String(node);
  return text.length > 60 ? `${text.slice(0, 60)}...` : text;
}

const seeExample = "Correct the value of this field; docs/fleet-file.md has an example.";

/** What to write instead, as far as the schema knows it. */
function cureOf(issue: Issue): string {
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
      if (typeof issue.params?.["cure"] === "string") return issue.params["cure"];
      return seeExample;
    default:
      return seeExample;
  }
}
