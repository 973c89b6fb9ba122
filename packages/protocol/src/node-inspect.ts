/** Parses the argument and the response of `node.inspect`. */
import { type MachineQuery, type MachineReport, machineQuery, machineReport } from "@bulkhead/core/schema";
import type { Parsed } from "./parsed.ts";
import { readText } from "./read.ts";

export function parseMachineQuery(text: string): Parsed<MachineQuery> {
  return readText(text, machineQuery, { what: "query" });
}

export function parseMachineReport(data: unknown): Parsed<MachineReport> {
  return readText(JSON.stringify(data ?? null), machineReport, { what: "report" });
}
