/**
 * The wire format of the schema's fields. It is more permissive than the fleet file, because a policy was already validated when it
 * was planned, and policies from earlier versions must stay readable.
 */
import * as z from "zod";
import { name, port, rows } from "../schema-parts.ts";
import { type Field, policyFields, type Shape, type ValuesOf } from "./field.ts";
import { writtenDefault } from "./values.ts";

/** The wire type of a field with a codec can be derived only from `stored`. */
type Derived<Fields extends readonly Field[]> = ValuesOf<
  (Exclude<Fields[number], { codec: object }> | Extract<Fields[number], { stored: object }>)[]
>;

type WireShape<Values> = {
  [K in keyof Values]-?: undefined extends Values[K]
    ? z.ZodExactOptional<z.ZodType<Exclude<Values[K], undefined>>>
    : z.ZodType<Values[K]>;
};

/** The caller adds compiled fields, and those with a codec but no `stored`. */
export function wireShape<const Fields extends readonly Field[]>(fields: Fields): WireShape<Derived<Fields>> {
  const derived = policyFields<Field>(fields).filter(({ codec, stored }) => !codec || stored);
  const entries = derived.map((field) => [field.name, fieldSchema(field)]);
  return Object.fromEntries(entries) as WireShape<Derived<Fields>>;
}

function fieldSchema(field: Field): z.ZodType {
  const schema = valueSchema(field);
  if (field.isSparse) return schema.exactOptional();
  const hasNoDefault = !field.isRequired && !field.usual && writtenDefault(field) === null;
  return hasNoDefault || field.stored?.isNullable ? schema.nullable() : schema;
}

function valueSchema(shape: Shape): z.ZodType {
  if (shape.stored) return valueSchema(shape.stored);
  const { kind, choices = [], range = [0, Number.MAX_SAFE_INTEGER], length = [0, 4096] } = shape;
  const item = shape.item ? valueSchema(shape.item) : z.never();
  switch (kind) {
    case "flag":
      return z.boolean();
    case "choice":
      return z.enum([...choices]);
    case "port":
      return port;
    case "number":
      return (shape.hasFractions ? z.number() : z.number().int()).min(range[0]).max(range[1]);
    case "parameters":
      return z.record(name, z.string().max(4096));
    case "nodes":
    case "names":
      return rows(name);
    case "list":
      return z.array(item).min(length[0]).max(length[1]);
    case "pair":
      return z.tuple([item, item]);
    case "map":
      return z.record(name, item);
    case "object":
      return z.strictObject(wireShape(shape.fields ?? []));
    case "either":
    case "variants":
      return z.union((shape.options ?? []).map(valueSchema));
    default:
      return z.string().min(length[0]).max(length[1]);
  }
}
