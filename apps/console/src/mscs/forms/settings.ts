/** The fields of core's tables as values of a form, and back to the fleet file. What is at its default is not written. Pure. */
import { defaultOf, type Field } from "@bulkhead/core/fleet";
import type { Plain } from "../../fleet-file/plain-data.ts";
import { parametersOf, parametersText, textOf } from "./field-checks.ts";

/** By field: flags, and texts as they are typed. */
export type Settings = Record<string, string | boolean>;

export function settingsOf(fields: readonly Field[], file: Readonly<Record<string, unknown>>): Settings {
  return Object.fromEntries(
    fields.filter(isPlain).map((field) => [field.name, settingOf(field, file[field.name])]),
  );
}

/** What the fleet file is to say, key by key; undefined = not said. */
export function settingsFile(
  fields: readonly Field[],
  settings: Settings,
): Record<string, Plain | undefined> {
  return Object.fromEntries(
    fields.filter(isPlain).map((field) => [field.name, written(field, settings[field.name])]),
  );
}

const isPlain = ({ kind }: Field) => kind !== "own";

function settingOf(field: Field, said: unknown): string | boolean {
  const value = said ?? defaultOf(field);
  if (field.kind === "flag") return value === true;
  if (field.kind === "parameters") return parametersText(value as Record<string, unknown>);
  return Array.isArray(value) ? value.join(", ") : textOf(value);
}

function written(field: Field, value: string | boolean | undefined): Plain | undefined {
  if (value === undefined) return undefined;
  if (typeof value === "boolean") return value === field.fallback ? undefined : value;
  const text = value.trim();
  if (text === "") return undefined;
  if (field.kind === "parameters") return parametersOf(text);
  if (field.kind === "nodes" || field.kind === "names")
    return text.split(/[\s,]+/).filter((name) => name !== "");
  const plain = field.kind === "port" || field.kind === "number" ? Number(text) : text;
  return !field.isRequired && plain === field.fallback ? undefined : plain;
}
