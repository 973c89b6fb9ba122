/** Records the time of the last backup in the database, where every controller can read it. */
import { withClient } from "./connection/connect.ts";

/** Epoch milliseconds. */
export const lastBackupSetting = "backup.last";

export async function recordBackup(url: string, at: number): Promise<void> {
  await withClient(url, (client) =>
    client.query(`insert into "Setting" values ($1, $2) on conflict ("key") do update set "value" = $2`, [
      lastBackupSetting,
      String(at),
    ]),
  );
}
