/** Compares the ranges, lengths and patterns of two versions of an input. */
import type { Schema, Variant } from "./schema.ts";

const lowerBounds = ["minimum", "exclusiveMinimum", "minLength", "minItems"] as const;
const upperBounds = ["maximum", "exclusiveMaximum", "maxLength", "maxItems"] as const;
const rules = ["format", "multipleOf", "uniqueItems"] as const;

/** Every changed pattern counts as tighter. List one that is wider in `accepted-changes.ts`. */
export function tighterLimits(released: Variant, current: Variant): string[] {
  const old = { ...impliedBounds(released), ...released };
  const keys = [
    ...lowerBounds.filter((key) => (current[key] ?? -Infinity) > (old[key] ?? -Infinity)),
    ...upperBounds.filter((key) => (current[key] ?? Infinity) < (old[key] ?? Infinity)),
    ...rules.filter((key) => current[key] !== undefined && current[key] !== old[key]),
  ];
  const patterns = patternsOf(current).filter((pattern) =>
    typeof old.const === "string" ? !new RegExp(pattern).test(old.const) : !patternsOf(old).includes(pattern),
  );
  return [
    ...keys.map((key) => `${key} changed from ${old[key] ?? "none"} to ${current[key]}`),
    ...patterns.map((pattern) => `must now match ${pattern}`),
  ];
}

function impliedBounds({ const: value }: Variant): Schema {
  if (typeof value === "number") return { minimum: value, maximum: value };
  if (typeof value === "string") return { minLength: value.length, maxLength: value.length };
  return { minLength: 0, minItems: 0 };
}

const patternsOf = (schema: Schema): string[] =>
  [schema, ...(schema.allOf ?? [])].flatMap(({ pattern }) => pattern ?? []);
