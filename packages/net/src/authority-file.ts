/** Reads the CA file of an HTTPS check. A fleet file names it, so it may be any path on this machine. */
import { open, stat } from "node:fs/promises";
import { errorText } from "@bulkhead/core/fleet";

export type AuthorityFile = { ca: string } | { why: string };

/** A system's whole trust store has less than 1 MB. */
const bytesMax = 2_000_000;

/** The checks of one round share a read. */
const reads = new Map<string, Promise<AuthorityFile>>();

/** Rereads the file each time, because it may be replaced while the agent runs. Never rejects. */
export function readAuthorityFile(file: string): Promise<AuthorityFile> {
  const read = reads.get(file) ?? readOnce(file).finally(() => reads.delete(file));
  reads.set(file, read);
  return read;
}

async function readOnce(file: string): Promise<AuthorityFile> {
  try {
    // Opening a pipe can block, and opening a watchdog device arms it.
    const stats = await stat(file);
    if (!stats.isFile() || stats.size > bytesMax) return { why: `${file} is not a file of at most 2 MB` };
    const handle = await open(file);
    try {
      // Files in /proc claim to be empty, and some never end.
      const { buffer, bytesRead } = await handle.read(Buffer.alloc(stats.size));
      const ca = buffer.toString("utf8", 0, bytesRead);
      return ca.includes("-----BEGIN ") ? { ca } : { why: `${file} contains no PEM certificate` };
    } finally {
      await handle.close();
    }
  } catch (error) {
    const isMissing = (error as NodeJS.ErrnoException).code === "ENOENT";
    return {
      why: isMissing
        ? `CA certificate file ${file} does not exist`
        : `cannot read the CA certificate: ${errorText(error)}`,
    };
  }
}
