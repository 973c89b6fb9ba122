/** Converts schema fields to and from form values. Defaults are not written. */

import { mapAt, type Plain, type PlainMap, unlessEmpty } from "@bulkhead/core/draft/plain-data";
import { type Field, isRecord, type Shape, writtenDefault } from "@bulkhead/core/fleet";
import {
  hasOneItemPerLine,
  isServerSettings,
  parametersText,
  parseFieldText,
  serverSettingsText,
  toFieldText,
} from "./field-text.ts";

/** Values by field name: a boolean, the typed text, or the settings of a nested object. */
export type Settings = Record<string, string | boolean | object>;

/** The choice that reveals the custom fields of a field with presets. */
export const custom = "custom";

/** The two forms of a field that is either a preset or an object, such as `heartbeat`. Null for other fields. */
export function presetsOf({
  options = [],
}: Shape): { choices: readonly string[]; fields: readonly Field[] } | null {
  const choices = options.find((option) => option.choices)?.choices;
  const fields = options.find((option) => option.fields)?.fields;
  return choices && fields ? { choices, fields } : null;
}

/** True for an object that can be left out as a whole, but otherwise has required members. */
export function isOptionalObject({ fields = [], isRequired, fallback }: Field): boolean {
  return !isRequired && fallback === null && fields.some((member) => member.isRequired);
}

export function toFormValues(fields: readonly Field[], file: PlainMap): Settings {
  return Object.fromEntries(fields.map((field) => [field.name, toFormValue(field, file[field.name])]));
}

/** Converts form values to fleet file keys, with undefined for omitted keys. */
export function toFileValues(fields: readonly Field[], settings: Settings): PlainMap {
  return Object.fromEntries(fields.map((field) => [field.name, toFileValue(field, settings[field.name])]));
}

function toFormValue(field: Field, fileValue: Plain | undefined): Settings[string] {
  const value = fileValue ?? (writtenDefault(field) as Plain);
  const presets = presetsOf(field);
  if (presets) return { ...toFormValues(presets.fields, mapAt(value)), choice: toFieldText(value, custom) };
  if (field.fields) return toFormValues(field.fields, mapAt(value));
  if (field.kind === "flag") return value === true;
  if (isServerSettings(field)) return serverSettingsText(mapAt(value));
  if (field.kind === "parameters") return parametersText(mapAt(value));
  if (!Array.isArray(value)) return toFieldText(value);
  return value.map((item) => toFieldText(item)).join(hasOneItemPerLine(field) ? "\n" : ", ");
}

function toFileValue(field: Field, value: Settings[string] | undefined): Plain | undefined {
  if (value === undefined) return undefined;
  if (typeof value === "boolean") return value === field.fallback ? undefined : value;
  if (typeof value === "object") {
    const presets = presetsOf(field);
    const choice = presets && isRecord(value) ? toFieldText(value["choice"]) : custom;
    if (choice !== custom) return toFileValue(field, choice);
    return unlessEmpty(toFileValues(presets?.fields ?? field.fields ?? [], value as Settings));
  }
  const text = value.trim();
  if (text === "") return undefined;
  const plain = parseFieldText(field, text);
  return !field.isRequired && plain === field.fallback ? undefined : plain;
}
