/** Converts between the text in a form field and its value in the fleet file. */

import type { Plain } from "@bulkhead/core/draft/plain-data";
import { mapValues, type Shape } from "@bulkhead/core/fleet";

/** Converts a scalar from the fleet file to field text. Anything else yields the fallback. */
export function toFieldText(value: unknown, fallback = ""): string {
  return typeof value === "string" || typeof value === "number" || typeof value === "boolean"
    ? String(value)
    : fallback;
}

export function parseFieldText(shape: Shape, text: string): Plain {
  const { kind, item, options = [] } = shape;
  if (item) return itemsOf(shape, text).map((each) => parseFieldText(item, each));
  if (isServerSettings(shape)) return mapValues(parseParameters(text), unquoted);
  if (kind === "parameters") return parseParameters(text);
  if (kind === "nodes" || kind === "names") return itemsOf(shape, text);
  const list = options.find((option) => option.item);
  if (list && itemsOf(list, text).length > 1) return parseFieldText(list, text);
  const isNumberOption = allowsNumber(shape) && /^(0|[1-9]\d*)$/.test(text);
  return kind === "port" || kind === "number" || isNumberOption ? Number(text) : text;
}

function allowsNumber({ kind, options = [] }: Shape): boolean {
  return kind === "number" || options.some(allowsNumber);
}

/** True for a list of free text, such as a program's arguments, whose items can contain spaces and commas. */
export function hasOneItemPerLine({ item }: Shape): boolean {
  return item?.kind === "text" && !item.check && !item.pattern;
}

export function itemsOf(list: Shape, text: string): string[] {
  return hasOneItemPerLine(list) ? splitLines(text) : text.split(/[\s,]+/).filter((item) => item !== "");
}

/** Parses lines such as "ip=10.0.0.1" into names and values. */
export function parseParameters(text: string): Record<string, string> {
  return Object.fromEntries(
    splitLines(text).map((line) => {
      const at = line.indexOf("=");
      return [line.slice(0, at).trim(), line.slice(at + 1).trim()];
    }),
  );
}

export function parametersText(parameters: Readonly<Record<string, unknown>>): string {
  return Object.entries(parameters)
    .map(([name, value]) => `${name}=${toFieldText(value)}`)
    .join("\n");
}

/** PostgreSQL's settings, which are typed as in postgresql.conf. */
export function isServerSettings(shape: Shape): boolean {
  return shape.kind === "parameters" && "name" in shape && shape.name === "settings";
}

function unquoted(text: string): string {
  return /^'((?:[^']|'')*)'$/.exec(text)?.[1]?.replaceAll("''", "'") ?? text;
}

export function serverSettingsText(settings: Readonly<Record<string, unknown>>): string {
  const quoted = (text: string): string => (/^[\w.]+$/.test(text) ? text : `'${text.replaceAll("'", "''")}'`);
  return Object.entries(settings)
    .map(([name, value]) => `${name} = ${quoted(toFieldText(value))}`)
    .join("\n");
}

export function splitLines(text: string): string[] {
  return text
    .split("\n")
    .map((line) => line.trim())
    .filter((line) => line !== "");
}
