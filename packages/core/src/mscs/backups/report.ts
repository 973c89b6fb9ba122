/** The response of `mscs.backup`. */
import * as z from "zod";
import { count, sentence } from "../../fleet/schema-parts.ts";

export const backupReport = z.object({
  /** `unconfigured`: no source is known. `foreign`: the stanza belongs to another database. `unreadable`: the source gave no answer. */
  result: z.enum(["ok", "unconfigured", "none", "failed", "wal-gap", "foreign", "unreadable"]),
  /** When the last backup finished. */
  at: count.max(8.64e15).nullable(),
  /** The details, such as a program's error or the missing segment. */
  text: sentence,
  /** With `wal-gap`: the repository could not be read, but the primary has dropped WAL. */
  isUnreachable: z.boolean().optional(),
  /** With `foreign`: this database is the stanza's own, after a major upgrade. */
  isUpgraded: z.boolean().optional(),
});
export type BackupReport = z.infer<typeof backupReport>;
