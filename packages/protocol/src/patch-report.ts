/** A node's answer to `patch.status`, which is untrusted input. */

import type { ProgramOutput } from "@bulkhead/core/fleet";
import type { UpdateReport } from "@bulkhead/core/patching";
import { name, sentence } from "@bulkhead/core/schema";
import * as z from "zod";
import type { Parsed } from "./parsed.ts";
import { readValue } from "./read.ts";

/** An answer has at most the last this many bytes of an update's output. */
export const patchOutputBytesMax = 64 * 1024;

export interface PatchReport extends UpdateReport {
  output: ProgramOutput;
}

const patchReport: z.ZodType<PatchReport> = z.object({
  bootId: name,
  state: z.enum(["absent", "running", "done", "failed", "interrupted"]),
  failure: sentence.nullable(),
  isUnchanged: z.boolean().exactOptional(),
  warnings: z.array(sentence).max(16).exactOptional(),
  reboot: z.object({
    state: z.enum(["required", "none", "unknown"]),
    reason: sentence.nullable().exactOptional(),
  }),
  // Masking a secret can make the text longer.
  output: z.string().transform((text) => text.slice(-2 * patchOutputBytesMax)),
});

export function readPatchReport(data: unknown): Parsed<PatchReport> {
  return readValue(data, patchReport, "patch status");
}
