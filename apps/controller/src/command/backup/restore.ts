/** `bulkhead server restore` makes this machine the controller of a backed-up fleet. */
import { mkdir } from "node:fs/promises";
import { dirname, join, normalize } from "node:path";
import { type CopiedRows, writeCopy } from "@bulkhead/db";
import {
  type BackupHeader,
  type BackupPart,
  type EncryptedFile,
  readParts,
} from "../../base/backup/content.ts";
import { writeSecret } from "../../base/secret-files.ts";
import { StartupError } from "../../base/startup-error.ts";
import { type DatabaseOptions, takeDatabase } from "../../server/database.ts";

/** The whole backup is read before anything is changed. A database that has nodes is never touched. */
export async function restore(options: DatabaseOptions, from: EncryptedFile): Promise<BackupHeader> {
  const { head, parts: all } = await readParts(from);
  const files: { file: string; content: string }[] = [];
  for await (const part of all) if ("file" in part) files.push(part);
  const database = await takeDatabase(options);
  try {
    if (database.ties.nodes > 0)
      throw new StartupError(
        `This controller already has a fleet of ${database.ties.nodes} nodes. Restore to another machine, or use an empty database and a different data directory.`,
      );
    const { parts } = await readParts(from);
    await writeCopy(database.url, head.migrations, rowsOf(parts));
    for (const { file, content } of files) {
      const path = join(options.dataDir, "secrets", normalize(`/${file}`));
      await mkdir(dirname(path), { recursive: true, mode: 0o700 });
      await writeSecret(path, content);
    }
    return head;
  } finally {
    await database.close();
  }
}

async function* rowsOf(parts: AsyncIterable<BackupPart>): AsyncGenerator<CopiedRows> {
  for await (const part of parts) if ("table" in part) yield part;
}
