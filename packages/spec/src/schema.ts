/**
 * The fleet file as zod sees it. Strict: an unknown key is an error, because a misspelt
 * key that is silently ignored is a deployment that does something else than its author believes.
 */
import { fleetFields } from "@bulkhead/core/plan";
import * as z from "zod";
import { shapeOf } from "./field-schema.ts";

export const fleetSchema = z.strictObject({
  version: z.literal(1, "this version reads fleet files with version: 1"),
  ...shapeOf(fleetFields),
});

/** JSON Schema (2020-12) of what may be written, for editors; what needs more than one field is checked by `parseFleet`. */
export function fleetJsonSchema(): Record<string, unknown> {
  return { ...z.toJSONSchema(fleetSchema, { io: "input" }) };
}
