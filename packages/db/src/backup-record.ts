/** Records the time of the last backup in the database, where every controller can read it. */
import { withClient } from "./connection/connect.ts";

/** Epoch milliseconds. */
export const lastBackupSetting = "backup.last";

/** The same for the package's nightly backup, which stays on the controller's machine. */
export const lastNightlyBackupSetting = "backup.last-nightly";

export async function recordBackup(url: string, at: number, isNightly = false): Promise<void> {
  await withClient(url, (client) =>
    client.query(`insert into "Setting" values ($1, $2) on conflict ("key") do update set "value" = $2`, [
      isNightly ? lastNightlyBackupSetting : lastBackupSetting,
      String(at),
    ]),
  );
}
