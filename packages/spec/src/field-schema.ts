/** What core's tables of fields let a file say, for zod: type, range, default and description. */
import type { Field, OwnName, ValuesOf } from "@bulkhead/core/fleet";
import * as z from "zod";
import { absolutePath, cidr, hostName, networkInterface, nodeName, objectName } from "./schema-parts.ts";

/** As they are read: defaults are filled in, and what has none is missing. */
type Shape<Fields extends readonly Field[]> = {
  [K in keyof ValuesOf<Fields>]-?: null extends ValuesOf<Fields>[K]
    ? z.ZodOptional<z.ZodType<NonNullable<ValuesOf<Fields>[K]>>>
    : z.ZodType<Exclude<ValuesOf<Fields>[K], undefined>>;
};

/** Fields of kind `own` are left to the schema that this is put into. */
export function shapeOf<const Fields extends readonly Field[]>(fields: Fields): Shape<Fields> {
  const plain = fields.filter(({ kind }) => kind !== "own");
  return Object.fromEntries(plain.map((field) => [field.name, fieldSchema(field)])) as Shape<Fields>;
}

/** Schemas of the fields of kind `own`, every one, with their descriptions. */
export function own<const Fields extends readonly Field[], Own extends Record<OwnName<Fields>, z.ZodType>>(
  fields: Fields,
  schemas: Own,
): Own {
  const helps = new Map(fields.map(({ name, help }) => [name, help]));
  return Object.fromEntries(
    Object.entries<z.ZodType>(schemas).map(([name, schema]) => [
      name,
      schema.describe(helps.get(name) ?? ""),
    ]),
  ) as Own;
}

/** What may be left out has its default here, or stays out where the default is "nothing". */
function fieldSchema(field: Field): z.ZodType {
  const schema = valueSchema(field);
  if (field.isRequired) return schema.describe(field.help);
  const read = field.fallback === null ? schema.optional() : schema.default(field.fallback);
  return read.describe(field.help);
}

function valueSchema(field: Field): z.ZodType {
  switch (field.kind) {
    case "text":
      return textOf(field);
    case "path":
      return absolutePath;
    case "cidr":
      return cidr;
    case "interface":
      return networkInterface;
    case "hostName":
      return hostName;
    case "port":
      return z.int().min(1).max(65_535);
    case "number":
      return z
        .int()
        .min(field.range?.[0] ?? 0)
        .max(field.range?.[1] ?? Number.MAX_SAFE_INTEGER);
    case "flag":
      return z.boolean();
    case "choice":
      return z.enum([...(field.choices ?? [])]);
    case "resource":
      return objectName;
    case "parameters":
      return parameters;
    case "nodes":
      return z.array(nodeName).default([]);
    case "names":
      return z.array(objectName).default([]);
    case "own":
      throw new Error(`${field.name} has a schema of its own`);
  }
}

function textOf({ pattern }: Field) {
  const text = z.string().max(4096);
  return pattern === undefined ? text : text.regex(new RegExp(pattern.source), pattern.says);
}

/** Parameters of agents: names as OCF and fence agents have them. Values are texts; numbers and flags may be written bare. */
export const parameters = z.record(
  z
    .string()
    .regex(
      /^[A-Za-z_][A-Za-z0-9_.-]{0,63}$/,
      "a parameter's name has letters, digits, dots, dashes and underscores",
    ),
  z.union([z.string().max(4096), z.number(), z.boolean()], {
    error: "write a text, a number, true or false",
  }),
);
