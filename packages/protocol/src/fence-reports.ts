/** Parses the results of `mscs.fence` and `mscs.wiring`, which are untrusted input. */
import { type FenceReport, type FenceWiring, fenceReport, fenceWiring } from "@bulkhead/core/schema";
import type { Parsed } from "./parsed.ts";
import { readValue } from "./read.ts";

export const readFenceReport = (data: unknown): Parsed<FenceReport> =>
  readValue(data, fenceReport, "fence report");

export const readFenceWiring = (data: unknown): Parsed<FenceWiring> =>
  readValue(data, fenceWiring, "list of fence targets");
