/** Derives the zod schema that validates a fleet file from core's fields. */
import { type Field, fieldErrors, type Shape, writtenDefault } from "@bulkhead/core/fleet";
import * as z from "zod";
import { absolutePath, cidr, hostName, names, networkInterface, parameters } from "./schema-parts.ts";

export function shapeOf(fields: readonly Field[]): Record<string, z.ZodType> {
  return Object.fromEntries(
    fields.map((field) => [
      field.name,
      fieldSchema(field).meta({ title: field.title, description: field.help }),
    ]),
  );
}

/** Defaults are filled in here too, for the checks and for the JSON Schema. */
function fieldSchema(field: Field): z.ZodType {
  const schema = valueSchema(field);
  if (field.isRequired) return schema;
  const fallback = writtenDefault(field);
  return fallback === null ? schema.optional() : schema.default(fallback);
}

function valueSchema(shape: Shape): z.ZodType {
  const schema = shape.check
    ? typeSchema(shape).superRefine((written, context) => {
        // A copy, because zod prepends to the path, which two errors may share.
        for (const { message, fix, about, path = [] } of fieldErrors(shape, written))
          context.addIssue({ code: "custom", message, path: [...path], params: { fix, about } });
      })
    : typeSchema(shape);
  return shape.isNullable ? schema.nullable() : schema;
}

function typeSchema(shape: Shape): z.ZodType {
  const { choices = [], range, length, belowMin, error } = shape;
  const item = shape.item ? valueSchema(shape.item) : z.never();
  const options = (shape.options ?? []).map(valueSchema);
  switch (shape.kind) {
    case "text":
      return textSchema(shape);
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
      return range ? z.int().min(range[0], belowMin).max(range[1]) : z.int();
    case "flag":
      return z.boolean();
    case "choice":
      return choices.length === 1 ? z.literal(choices) : z.enum([...choices], error);
    case "node":
      return names.node;
    case "resource":
      return names.pacemakerId;
    case "parameters":
      return parameters;
    case "nodes":
      return z.array(names.node);
    case "names":
      return z.array(names[shape.key ?? "object"]);
    case "list":
      return length ? z.array(item).min(length[0], belowMin).max(length[1]) : z.array(item);
    case "pair":
      return z.tuple([item, item], error);
    case "map":
      return z.record(names[shape.key ?? "object"], item);
    case "object":
      return z.strictObject(shapeOf(shape.fields ?? []));
    case "either":
      return z.union(options, error);
    case "variants":
      return z.discriminatedUnion("type", options as [z.ZodObject], {
        error: ({ code }) => (code === "invalid_union" ? error : undefined),
      });
    case "never":
      return z.never(error);
  }
}

/** A pattern gives a better message for an empty string than a minimum length does. With neither, only the shape's check applies. */
function textSchema({ pattern, length }: Shape): z.ZodString {
  if (pattern)
    return z
      .string()
      .regex(new RegExp(pattern.source), pattern.says)
      .max(length?.[1] ?? 4096);
  return length ? z.string().min(length[0]).max(length[1]) : z.string();
}
