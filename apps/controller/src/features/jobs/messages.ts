/** The messages that several kinds of job share. */
import { defineMessages } from "@bulkhead/core/fleet";
import { heldFix } from "@bulkhead/core/problems";
import { jobLabel, type LockHolder } from "./job-kind.ts";

export const jobMessage = defineMessages({
  held: (id: string) => `The job is held, because it was restored from a backup. ${heldFix(id).fix}`,
  queued: (holder: LockHolder) => `Queued behind ${jobLabel(holder)}.`,
  canceled: (by: string | null) => `Canceled by ${by}.`,
});
