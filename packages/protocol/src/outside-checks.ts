/** Parses the argument and the result of `outside.check`, which are untrusted input. */
import type { CheckResult, OutsideCheck } from "@bulkhead/core/outside";
import { checkResults, outsideChecks } from "@bulkhead/core/schema";
import type { Parsed } from "./parsed.ts";
import { readText, readValue } from "./read.ts";

export const parseOutsideChecks = (text: string): Parsed<OutsideCheck[]> =>
  readText(text, outsideChecks, { what: "list of checks" });

export const readCheckResults = (data: unknown): Parsed<CheckResult[]> =>
  readValue(data, checkResults, "list of results");
