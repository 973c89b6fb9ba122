/** Reads files that may be missing, and replaces files atomically. */
import { chmod, chown, mkdir, open, readFile, rename, rm, writeFile } from "node:fs/promises";
import { dirname } from "node:path";

export async function readTextOrEmpty(path: string): Promise<string> {
  return readFile(path, "utf8").catch(() => "");
}

/** Returns null if the file does not exist. */
export async function readOrNull(path: string): Promise<Buffer | null> {
  return readFile(path).catch((error: NodeJS.ErrnoException) => {
    if (error.code === "ENOENT") return null;
    throw error;
  });
}

/** Returns true if the file was written, and false if it already had this content. */
export async function writeIfChanged(path: string, content: string | Buffer, mode: number): Promise<boolean> {
  const wanted = Buffer.from(content);
  const present = await readOrNull(path);
  if (present !== null && present.equals(wanted)) {
    await chmod(path, mode);
    return false;
  }
  await replaceFile(path, wanted, { mode, isDurable: true });
  return true;
}

/** A durable file survives a reset of the machine, but takes longer to write. */
export async function replaceFile(
  path: string,
  content: string | Buffer,
  { mode, isDurable, owner }: { mode: number; isDurable: boolean; owner?: { uid: number; gid: number } },
): Promise<void> {
  await makeDirectory(dirname(path));
  const temporary = `${path}.bulkhead`;
  await rm(temporary, { force: true });
  await writeFile(temporary, content, { mode, flag: "wx", flush: isDurable });
  await chmod(temporary, mode);
  if (owner) await chown(temporary, owner.uid, owner.gid);
  await rename(temporary, path);
  if (!isDurable) return;
  const directory = await open(dirname(path), "r");
  try {
    await directory.sync();
  } finally {
    await directory.close();
  }
}

/**
 * Creates a directory and its parents with mode 755, because the agent's umask would lock out other users.
 * Returns false if it already existed.
 */
export async function makeDirectory(path: string): Promise<boolean> {
  const first = await mkdir(path, { recursive: true });
  if (first === undefined) return false;
  for (let made = path; made.length >= first.length; made = dirname(made)) await chmod(made, 0o755);
  return true;
}
