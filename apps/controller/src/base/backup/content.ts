/**
 * The backup format. It has one JSON value per line: a header, the files in `secrets/`, the database rows, and a trailer with their
 * count. The stream is compressed and then encrypted with a passphrase.
 */
import { read, writeFileSync } from "node:fs";
import { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { promisify } from "node:util";
import { createGunzip, createGzip } from "node:zlib";
import type { CopiedRows } from "@bulkhead/db";
import { decrypted, encrypted, UnreadableBackup } from "./age.ts";

export interface BackupHeader {
  format: "bulkhead-backup";
  version: 1;
  /** When the rows were read, in ISO 8601. */
  at: string;
  publicUrl: string | null;
  nodes: number;
  /** The migrations that the database had applied. */
  migrations: string[];
}

/** `file` is relative to `secrets/`. */
export type BackupPart = { file: string; content: string } | CopiedRows;

export interface EncryptedFile {
  /** Opened in advance, because the file can belong to a different user than the controller's data. */
  descriptor: number;
  passphrase: string;
  /** For writing. Only a random passphrase may lower it. */
  workFactor?: number;
  signal?: AbortSignal;
}

export async function writeParts(
  head: BackupHeader,
  parts: AsyncIterable<BackupPart>,
  { descriptor, passphrase, workFactor, signal }: EncryptedFile,
): Promise<void> {
  async function* lines(): AsyncGenerator<string> {
    let count = 0;
    yield `${JSON.stringify(head)}\n`;
    for await (const part of parts) {
      signal?.throwIfAborted();
      count += 1;
      yield `${JSON.stringify(part)}\n`;
    }
    yield `${JSON.stringify({ end: count })}\n`;
  }
  await pipeline(
    Readable.from(lines()),
    createGzip(),
    (source: AsyncIterable<Uint8Array>) => encrypted(source, passphrase, workFactor),
    async (sealed: AsyncIterable<Uint8Array>) => {
      for await (const chunk of sealed) writeFileSync(descriptor, chunk);
    },
  );
}

/** Throws `UnreadableBackup`. Completeness is confirmed only after the last part. */
export async function readParts({
  descriptor,
  passphrase,
}: EncryptedFile): Promise<{ head: BackupHeader; parts: AsyncGenerator<BackupPart> }> {
  const sealed = chunksOf(descriptor);
  const plain = createGunzip();
  // A pipeline error destroys `plain` with the same error, which its reader then receives.
  pipeline(Readable.from(decrypted(sealed, passphrase)), plain).catch(() => {});
  const lines = linesOf(plain);
  const first = await lines.next().catch(explain);
  const head = first.done ? {} : parseHeader(first.value);
  if (head.format !== "bulkhead-backup") throw new UnreadableBackup("It is not a Bulkhead backup.");
  if (head.version !== 1)
    throw new UnreadableBackup("It was created by a newer version of Bulkhead. Install that version.");
  return { head: head as BackupHeader, parts: partsOf(lines) };
}

function parseHeader(line: string): Partial<BackupHeader> {
  try {
    return { ...(JSON.parse(line) as object) };
  } catch {
    return {};
  }
}

/** Not a file stream: one that fails closes the descriptor in spite of `autoClose: false`, and the owner's close would then fail. */
async function* chunksOf(descriptor: number): AsyncGenerator<Uint8Array> {
  for (let position = 0; ;) {
    const { buffer, bytesRead } = await promisify(read)(
      descriptor,
      Buffer.alloc(65_536),
      0,
      65_536,
      position,
    );
    if (bytesRead === 0) return;
    position += bytesRead;
    yield buffer.subarray(0, bytesRead);
  }
}

async function* partsOf(lines: AsyncGenerator<string>): AsyncGenerator<BackupPart> {
  for (let count = 0; ; count += 1) {
    const next = await lines.next().catch(explain);
    if (next.done) throw new UnreadableBackup("It is incomplete. Use another copy.");
    const part = JSON.parse(next.value) as BackupPart | { end: number };
    if (!("end" in part)) yield part;
    else if (part.end === count) return;
  }
}

/** Decryption is authenticated, so a gzip error means that another program wrote the file. */
function explain(error: NodeJS.ErrnoException): never {
  throw error.code?.startsWith("Z_") ? new UnreadableBackup("It is not a Bulkhead backup.") : error;
}

async function* linesOf(source: AsyncIterable<Buffer>): AsyncGenerator<string> {
  let begun: Buffer[] = [];
  for await (const chunk of source) {
    let from = 0;
    for (let at = chunk.indexOf(10); at >= 0; at = chunk.indexOf(10, from)) {
      yield Buffer.concat([...begun, chunk.subarray(from, at)]).toString("utf8");
      begun = [];
      from = at + 1;
    }
    if (from < chunk.length) begun.push(chunk.subarray(from));
  }
}
