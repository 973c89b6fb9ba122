/** A state file whose content must match a schema. */
import { parsed, unreadable } from "@bulkhead/protocol";
import { createStateFile, type StateFile } from "@bulkhead/runtime";
import type * as z from "zod";

/** `problem` describes content that does not match. */
export function schemaFile<T>(path: string, schema: z.ZodType<T>, problem: string): StateFile<T> {
  return createStateFile(path, (plain) => {
    const outcome = schema.safeParse(plain);
    return outcome.success ? parsed(outcome.data) : unreadable(problem);
  });
}
