/** The response of `node.usage`. */
import { count, longValue, sentence } from "@bulkhead/core/schema";
import * as z from "zod";
import type { Parsed } from "./parsed.ts";
import { readText } from "./read.ts";

const pendingUpdates = z.discriminatedUnion("state", [
  z.object({ state: z.literal("counted"), count, security: count.nullable(), listsAgeMs: count }),
  z.object({ state: z.literal("counting") }),
  z.object({ state: z.literal("unknown"), reason: sentence }),
]);
export type PendingUpdates = z.infer<typeof pendingUpdates>;

const usageReport = z.object({
  cpu: z.object({ percent: count.max(100), cores: z.number().positive() }),
  memory: z.object({ usedBytes: count, totalBytes: count }),
  disks: z.array(z.object({ path: longValue, usedBytes: count, totalBytes: count })).max(64),
  updates: pendingUpdates,
});
export type UsageReport = z.infer<typeof usageReport>;

export function parseUsageReport(data: unknown): Parsed<UsageReport> {
  return readText(JSON.stringify(data ?? null), usageReport, { what: "usage report" });
}
