/** Parses the messages with which the controller pauses PgBouncer. */
import type { HandoverStops, PoolReport, PoolRequest } from "@bulkhead/core/pools";
import { handoverStops, poolReport, poolRequest } from "@bulkhead/core/schema";
import type { Parsed } from "./parsed.ts";
import { readText, readValue } from "./read.ts";

export function parsePoolRequest(text: string): Parsed<PoolRequest> {
  return readText(text, poolRequest, { what: "request" });
}

export function readPoolReport(data: unknown): Parsed<PoolReport> {
  return readValue(data, poolReport, "pool report");
}

export function readHandoverStops(data: unknown): Parsed<HandoverStops> {
  return readValue(data ?? null, handoverStops, "handover");
}
