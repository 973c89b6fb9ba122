/** Uses the schema to convert between the written form of a fleet file and the values in the intent. */

import { isSameJson } from "../canonical.ts";
import { parseCidr } from "../network/addresses.ts";
import { isRecord, mapValues } from "../records.ts";
import { type Field, type IntentOf, policyFields, type Shape, type ValuesOf } from "./field.ts";

type Values = Record<string, unknown>;

/** Converts a validated part of the file into intent, filling in defaults and expanding short forms. */
export function readFields<const Fields extends readonly Field[]>(
  fields: Fields,
  written: object,
): IntentOf<Fields> {
  const values: Values = {};
  for (const field of fields) {
    const given = (written as Values)[field.name] ?? null;
    store(field, given === null ? defaultOf(field, values) : read(field, given, values), values);
  }
  return values as IntentOf<Fields>;
}

/** Converts values back into their written form. Fields that have their default are undefined. */
export function writeFields(fields: readonly Field[], values: object): Values {
  return Object.fromEntries(
    fields.map((field) => [
      field.name,
      isWritten(field, values) ? write(field, valueIn(field, values), values) : undefined,
    ]),
  );
}

/** The values that intent and policy share, with defaults for missing ones. */
export function valuesOf<const Fields extends readonly Field[]>(
  fields: Fields,
  source: object,
): ValuesOf<Fields> {
  const values: Values = {};
  for (const field of policyFields(fields)) store(field, valueIn(field, source), values);
  return values as ValuesOf<Fields>;
}

/** Falls back to the default, because intents and policies from earlier versions lack newer fields. */
export function valueIn(field: Field, parent: object): unknown {
  const values = parent as Values;
  if (field.storedAs)
    return Object.fromEntries(field.storedAs.flatMap((key) => (key in values ? [[key, values[key]]] : [])));
  const value = values[field.name];
  // A codec may use null as a value: `retryAfterS: never`.
  return value === undefined || (value === null && !field.codec) ? defaultOf(field, parent) : value;
}

/** The default in its written form, or null if there is none. */
export function writtenDefault({ kind, fallback }: Field): unknown {
  if (kind === "parameters") return {};
  return kind === "nodes" || kind === "names" ? [] : fallback;
}

export function defaultOf(field: Field, parent: object): unknown {
  const written = field.usual?.(parent) ?? writtenDefault(field);
  return written === null ? null : read(field, written, parent);
}

export function hasDefault(field: Field, parent: object): boolean {
  return isSameJson(valueIn(field, parent), defaultOf(field, parent));
}

export function isWritten(field: Field, parent: object): boolean {
  return field.isRequired || field.isAlwaysWritten === true || !hasDefault(field, parent);
}

/** The option of an `either` or of `variants` that a written value belongs to. */
export function optionFor({ kind, options = [] }: Shape, written: unknown): Shape | undefined {
  if (kind === "variants")
    return options.find(({ fields }) => isRecord(written) && fields?.[0]?.choices?.[0] === written["type"]);
  if (Array.isArray(written)) return options.find((option) => option.kind === "list");
  return isRecord(written) ? options.find((option) => option.kind === "object") : undefined;
}

/** The highest `minAgentLevel` among the parts of the schema that a value uses, or 0. `parent` is the object that contains the value. */
export function agentLevelFor(shape: Shape, value: unknown, parent: object = {}): number {
  const { item, fields = [], codec, minAgentLevel = 0 } = shape;
  const inner = codec && value !== null ? codec.write(value, parent) : value;
  if (typeof inner !== "object" || inner === null) return minAgentLevel;
  const option = optionFor(shape, inner);
  return Math.max(
    minAgentLevel,
    ...(item ? Object.values(inner).map((each) => agentLevelFor(item, each, parent)) : []),
    option ? agentLevelFor(option, inner, parent) : 0,
    ...fields
      .filter((field) => !field.isSparse || !hasDefault(field, inner))
      .map((field) => agentLevelFor(field, valueIn(field, inner), inner)),
  );
}

function store(field: Field, value: unknown, values: Values): void {
  if (value === undefined || (field.isSparse && isSameJson(value, defaultOf(field, values)))) return;
  if (field.storedAs) Object.assign(values, value);
  else values[field.name] = value;
}

function read(shape: Shape, written: unknown, parent: object): unknown {
  const value = shape.fields
    ? readFields(shape.fields, written as object)
    : mapParts(shape, normalized(shape, written), (part, given) => read(part, given, parent));
  return shape.codec ? shape.codec.read(value, parent) : value;
}

function write(shape: Shape, value: unknown, parent: object): unknown {
  const written = shape.codec ? shape.codec.write(value, parent) : value;
  if (written === null) return undefined;
  return shape.fields
    ? writeFields(shape.fields, written as object)
    : mapParts(shape, written, (part, each) => write(part, each, parent));
}

/** Converts the items of a collection, or the chosen option. Returns any other value as it is. */
function mapParts(shape: Shape, value: unknown, convert: (part: Shape, value: unknown) => unknown): unknown {
  const { item } = shape;
  if (item && Array.isArray(value)) return value.map((each) => convert(item, each));
  if (item && isRecord(value)) return mapValues(value, (each) => convert(item, each));
  const option = optionFor(shape, value);
  return option ? convert(option, value) : value;
}

function normalized({ kind }: Shape, written: unknown): unknown {
  if (kind === "parameters") return mapValues(written as Values, String);
  const cidr = kind === "cidr" ? parseCidr(written as string) : null;
  return cidr ? `${cidr.address}/${cidr.prefixLength}` : written;
}
