/** `bulkhead server backup` writes the database and the keys to one encrypted file while the controller keeps running. */
import { readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { readControllerIdentity, readCopy, recordBackup } from "@bulkhead/db";
import { connectForReading, type DatabaseOptions } from "../../server/database.ts";
import { type BackupPart, type EncryptedFile, writeParts } from "./content.ts";

/** Database passwords belong to this PostgreSQL server and are not backed up. */
const databasePasswordFile = /^pg(-app)?\.password$/;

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
    const { nodes } = await readControllerIdentity(database.url);
    const at = new Date(options.nowMs()).toISOString();
    const { migrations, rows } = await readCopy(database.url);
    // The keys are read after the database snapshot is taken, so they are never older than the rows.
    async function* parts(): AsyncGenerator<BackupPart> {
      yield* secretsOf(join(options.dataDir, "secrets"));
      yield* rows;
    }
    const { publicUrl } = options;
    await writeParts(
      { format: "bulkhead-backup", version: 1, at, publicUrl, nodes, migrations },
      parts(),
      to,
    );
    // A backup of a read-only or full database is still valid.
    await recordBackup(database.url, Date.parse(at), options.isNightly).catch((error: unknown) =>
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

async function* secretsOf(directory: string): AsyncGenerator<BackupPart> {
  const entries = await readdir(directory, { recursive: true, withFileTypes: true });
  for (const entry of entries) {
    if (!entry.isFile() || databasePasswordFile.test(entry.name) || entry.name.endsWith(".tmp")) continue;
    const path = join(entry.parentPath, entry.name);
    yield { file: path.slice(directory.length + 1), content: await readFile(path, "utf8") };
  }
}
