/** Parses the request of `node.database`, and its answers. */
import type { DatabaseAnswer, DatabaseRequest } from "@bulkhead/core/mscs";
import { databaseAnswers, databaseRequest } from "@bulkhead/core/schema";
import type * as z from "zod";
import type { Parsed } from "./parsed.ts";
import { readText, readValue } from "./read.ts";
import { shortenToSchema } from "./shorten.ts";

export function parseDatabaseRequest(text: string): Parsed<DatabaseRequest> {
  return readText(text, databaseRequest, { what: "request" });
}

export function readDatabaseAnswer<Ask extends DatabaseRequest["ask"]>(
  ask: Ask,
  data: unknown,
): Parsed<DatabaseAnswer<Ask>> {
  const schema: z.ZodType = databaseAnswers[ask];
  shortenToSchema(data, schema);
  return readValue(data, schema, "answer") as Parsed<DatabaseAnswer<Ask>>;
}
