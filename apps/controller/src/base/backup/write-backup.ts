/** Writes the database and the keys to one encrypted file while the controller keeps running. */
import { readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { readControllerIdentity, readCopy } from "@bulkhead/db";
import { type BackupHeader, type BackupPart, type EncryptedFile, writeParts } from "./content.ts";

/** Database passwords belong to this PostgreSQL server and are not backed up. */
const databasePasswordFile = /^pg(-app)?\.password$/;

interface BackupSource {
  /** The owner's URL. */
  databaseUrl: string;
  dataDir: string;
  publicUrl: string | null;
  nowMs: number;
}

export async function writeBackup(
  { databaseUrl, dataDir, publicUrl, nowMs }: BackupSource,
  to: EncryptedFile,
): Promise<BackupHeader> {
  const { nodes } = await readControllerIdentity(databaseUrl);
  const { migrations, rows } = await readCopy(databaseUrl);
  // Only a generator that has started closes its connection when it is abandoned.
  const first = await rows.next();
  // The keys are read after the database snapshot is taken, so they are never older than the rows.
  async function* parts(): AsyncGenerator<BackupPart> {
    yield* secretsOf(join(dataDir, "secrets"));
    if (!first.done) yield first.value;
    yield* rows;
  }
  const at = new Date(nowMs).toISOString();
  const head: BackupHeader = { format: "bulkhead-backup", version: 1, at, publicUrl, nodes, migrations };
  await writeParts(head, parts(), to).finally(() => rows.return(undefined));
  return head;
}

async function* secretsOf(directory: string): AsyncGenerator<BackupPart> {
  const entries = await readdir(directory, { recursive: true, withFileTypes: true });
  for (const entry of entries) {
    if (!entry.isFile() || databasePasswordFile.test(entry.name) || entry.name.endsWith(".tmp")) continue;
    const path = join(entry.parentPath, entry.name);
    yield { file: path.slice(directory.length + 1), content: await readFile(path, "utf8") };
  }
}
