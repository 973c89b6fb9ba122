/** The part of JSON Schema that Bulkhead's generators produce. */
export interface Schema {
  $ref?: string;
  anyOf?: Schema[];
  oneOf?: Schema[];
  allOf?: Schema[];
  not?: Schema;
  type?: string | string[];
  const?: unknown;
  enum?: unknown[];
  default?: unknown;
  properties?: Record<string, Schema>;
  required?: string[];
  additionalProperties?: Schema | boolean;
  propertyNames?: Schema;
  /** A tuple has a list here in draft 7, and in `prefixItems` in later drafts. */
  items?: Schema | Schema[] | boolean;
  prefixItems?: Schema[];
  uniqueItems?: boolean;
  pattern?: string;
  format?: string;
  multipleOf?: number;
  minimum?: number;
  maximum?: number;
  exclusiveMinimum?: number;
  exclusiveMaximum?: number;
  minLength?: number;
  maxLength?: number;
  minItems?: number;
  maxItems?: number;
}

/** A schema without references or unions, which has at most one type and one value. */
export interface Variant extends Schema {
  type?: string;
  /** The name of the type that it was reached through. */
  name?: string;
}

/** Splits a schema into its alternatives. `types` holds the targets of references. */
export function variantsOf(schema: Schema, types: Record<string, Schema>): Variant[] {
  const { $ref, anyOf, oneOf, enum: values, type, ...rest } = schema;
  if ($ref !== undefined) {
    const name = $ref.slice($ref.lastIndexOf("/") + 1);
    if (!types[name]) throw new Error(`The type ${name} is not defined.`);
    return variantsOf({ ...types[name], ...rest }, types).map((variant) => ({ name, ...variant }));
  }
  // The generators use `not` only for a schema that allows nothing.
  if (schema.not) return [];
  const options = anyOf ?? oneOf;
  if (options) return options.flatMap((option) => variantsOf({ ...rest, ...option }, types));
  if (schema.allOf?.some((part) => Object.keys(part).some((key) => key !== "pattern" && key !== "type")))
    throw new Error(`allOf is supported only for patterns: ${JSON.stringify(schema)}`);
  const typed: Variant[] = type === undefined ? [rest] : [type].flat().map((one) => ({ ...rest, type: one }));
  return values ? typed.flatMap((variant) => values.map((value) => ({ ...variant, const: value }))) : typed;
}
