/** `bulkhead server backup` writes a backup from outside the controller's process, and records it for the doctor. */
import { recordBackup } from "@bulkhead/db";
import type { EncryptedFile } from "../../base/backup/content.ts";
import { writeBackup } from "../../base/backup/write-backup.ts";
import { connectForReading, type DatabaseOptions } from "../../server/database.ts";

export interface BackupOptions extends DatabaseOptions {
  publicUrl: string | null;
  /** The package's timer makes it, on this machine. */
  isNightly?: boolean;
  nowMs(): number;
}

/** Returns the number of nodes in the fleet. */
export async function backUp(options: BackupOptions, to: EncryptedFile): Promise<number> {
  const database = await connectForReading(options);
  try {
    const nowMs = options.nowMs();
    const { nodes } = await writeBackup({ ...options, databaseUrl: database.url, nowMs }, to);
    // A backup of a read-only or full database is still valid.
    await recordBackup(database.url, nowMs, options.isNightly).catch((error: unknown) =>
      options.log.warn(
        { problem: String(error) },
        "cannot record the backup, so bulkhead doctor will not count it",
      ),
    );
    return nodes;
  } finally {
    await database.stop();
  }
}
