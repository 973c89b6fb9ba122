/** Client-side validation for form fields. The planner does the authoritative validation. */

import { isPlainMap, mapAt, omitUndefined, type Plain } from "@bulkhead/core/draft/plain-data";
import {
  type Field,
  fieldErrors,
  inSentence,
  isSameName,
  type NameKind,
  nameProblem,
  parseCidr,
  type Shape,
  sentence,
  writtenDefault,
} from "@bulkhead/core/fleet";
import { hasOneItemPerLine, isServerSettings, itemsOf, parseFieldText, splitLines } from "./field-text.ts";
import { isSecretOnly } from "./secrets/secret-text.ts";

export type ValidationResult = true | string;

/** @param taken The names already in use. */
export function validateName(kind: NameKind, text: string, taken: readonly string[]): ValidationResult {
  const problem = nameProblem(kind, text);
  if (problem) return sentence(`${problem.message}. ${problem.fix}`);
  const existing = taken.find((name) => isSameName(name, text));
  return existing === undefined
    ? true
    : `${existing} already exists. Choose another name, or edit the existing one.`;
}

/** Validates a whole number in a range. An empty value is allowed. */
export function validateNumber(text: string, [min, max]: readonly [number, number]): ValidationResult {
  if (text.trim() === "") return true;
  const value = Number(text);
  return Number.isInteger(value) && value >= min && value <= max
    ? true
    : `Enter a whole number from ${min} to ${max}.`;
}

export function validateSubnet(text: string): ValidationResult {
  return parseCidr(text.trim()) ? true : "Enter a network with its prefix length, such as 10.77.0.0/24.";
}

/** Validates lines of NAME=VALUE. */
export function validateParameters(text: string): ValidationResult {
  const invalid = splitLines(text).find((line) => !/^[A-Za-z_][A-Za-z0-9_.-]{0,63}[ \t]*=/.test(line));
  return invalid === undefined ? true : `Enter one NAME=VALUE per line. Invalid line: ${invalid}`;
}

/** Finds the mistakes that are lost when the lines become a map. */
function validateServerSettings(text: string): ValidationResult {
  const result = validateParameters(text);
  if (result !== true) return result;
  const lines = splitLines(text);
  const names = lines.map((line) => line.split("=")[0]?.trim());
  const repeated = names.find((name, index) => names.indexOf(name) < index);
  if (repeated !== undefined) return `${repeated} is set twice. Keep one of them.`;
  const commented = lines.find((line) => line.replace(/'(?:[^']|'')*'/, "").includes("#"));
  return commented === undefined || `Remove the comment, or put the value in single quotes: ${commented}`;
}

/** Validates a field against the fleet file schema. */
export function validateField(field: Field, text: string): ValidationResult {
  const value = text.trim();
  if (value === "" && !field.isRequired) return true;
  if (isSecretOnly(field))
    return validateValue(field, value) === true || "Click Use a secret. The fleet file has only its name.";
  return value === "" ? `Enter the ${inSentence(field.title)}.` : validateValue(field, value);
}

/** Runs the schema's checks that involve several fields of an object, such as what a probe sends and expects. */
export function validateObject(shape: Shape, written: Plain | undefined): ValidationResult {
  const { fields, item } = shape;
  if (item && Array.isArray(written))
    return written.map((each: Plain) => validateObject(item, each)).find((result) => result !== true) ?? true;
  if (!fields || !isPlainMap(written)) return true;
  const nested = fields
    .map((field) => validateObject(field, written[field.name]))
    .find((result) => result !== true);
  const defaults = Object.fromEntries(
    fields.map((field) => [field.name, writtenDefault(field) ?? undefined]),
  );
  return nested ?? firstError(shape, { ...defaults, ...mapAt(omitUndefined(written)) });
}

function firstError(shape: Shape, written: unknown): ValidationResult {
  const [error] = fieldErrors(shape, written);
  if (!error) return true;
  const [index] = error.path ?? [];
  const line = hasOneItemPerLine(shape) && typeof index === "number" ? `Line ${index + 1}: ` : "";
  return `${sentence(`${line}${error.message}`)} ${error.fix ?? ""}`.trim();
}

function validateValue(shape: Shape, value: string): ValidationResult {
  const result = validateType(shape, value);
  return result === true ? firstError(shape, parseFieldText(shape, value)) : result;
}

function validateType(shape: Shape, value: string): ValidationResult {
  const { item, pattern, options = [] } = shape;
  if (pattern && !new RegExp(pattern.source).test(value)) return sentence(pattern.says);
  const most = shape.length?.[1] ?? Number.POSITIVE_INFINITY;
  if (item && itemsOf(shape, value).length > most) return `Enter at most ${most}.`;
  if (item)
    return (
      itemsOf(shape, value)
        .map((each) => validateValue(item, each))
        .find((verdict) => verdict !== true) ?? true
    );
  switch (shape.kind) {
    case "either":
      return (
        options.some((option) => option.choices?.includes(value) ?? validateValue(option, value) === true) ||
        sentence(shape.error ?? "this value is not allowed")
      );
    case "path":
      return value.startsWith("/") ? true : "Enter an absolute path, such as /srv/sql.";
    case "cidr":
      return parseCidr(value) ? true : "Enter an address with its prefix length, such as 10.77.0.50/24.";
    case "interface":
      return /^[a-zA-Z0-9_.@-]{1,15}$/.test(value) ? true : "Enter an interface name, such as eth0.";
    case "port":
      return validateNumber(value, [1, 65_535]);
    case "number":
      return validateNumber(value, shape.range ?? [0, Number.MAX_SAFE_INTEGER]);
    case "parameters":
      return isServerSettings(shape) ? validateServerSettings(value) : validateParameters(value);
    default:
      return true;
  }
}
