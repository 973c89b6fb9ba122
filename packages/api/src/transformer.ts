/** The wire format is superjson. This keeps its cost bounded, because it runs on the event loop. */
import { TRPCError } from "@trpc/server";
import superjson, { type SuperJSONResult } from "superjson";

/** The longest valid input has about 500 values. Validation would report each wrong one. */
const inputValuesMax = 5_000;
/** Larger results are sent as the JSON API sends them. */
const annotatedValuesMax = 10_000;

export const transformer = {
  /** superjson takes about a second per few megabytes. Results are JSON data, so all it adds is fields that are undefined. */
  serialize(value: unknown): unknown {
    if (hasMoreValues(value, annotatedValuesMax) || isPlainJson(value)) return { json: value };
    try {
      return superjson.serialize(value);
    } catch {
      // It refuses the keys "constructor" and "prototype", which are valid names.
      return { json: value };
    }
  },
  deserialize(input: SuperJSONResult): unknown {
    refuseIfTooManyValues(input);
    return superjson.deserialize(input);
  },
};

export function refuseIfTooManyValues(input: unknown): void {
  if (hasMoreValues(input, inputValuesMax))
    throw new TRPCError({
      code: "BAD_REQUEST",
      message: `The request has more than ${inputValuesMax} values.`,
    });
}

function isPlainJson(value: unknown): boolean {
  if (typeof value === "number") return Number.isFinite(value);
  if (typeof value !== "object") return typeof value === "string" || typeof value === "boolean";
  if (value === null) return true;
  if (Array.isArray(value)) return value.every(isPlainJson);
  return Object.getPrototypeOf(value) === Object.prototype && Object.values(value).every(isPlainJson);
}

function hasMoreValues(input: unknown, max: number): boolean {
  const values = [input];
  for (const value of values) {
    const parts: unknown[] = typeof value === "object" && value !== null ? Object.values(value) : [];
    if (values.length + parts.length > max) return true;
    values.push(...parts);
  }
  return false;
}
