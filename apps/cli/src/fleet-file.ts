/** Reads the fleet file for `plan -f` and `apply -f` from disk or standard input. */
import fs from "node:fs";
import { decodeFleetFile, fleetFileBytesMax } from "@bulkhead/core/fleet";
import { errorCode, Failure } from "./failure.ts";

/** `-` is standard input. */
export async function fleetFileText(file: string): Promise<string> {
  return decodeFleetFile(await readBytes(file, fleetFileBytesMax), displayName(file));
}

/** Stops reading at the size limit, so endless input cannot hang the command. */
export async function readBytes(file: string, maxBytes: number): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let length = 0;
  try {
    for await (const chunk of file === "-" ? process.stdin : fs.createReadStream(file)) {
      const bytes = Buffer.from(chunk as Uint8Array);
      chunks.push(bytes);
      length += bytes.length;
      if (length > maxBytes) break;
    }
  } catch (error) {
    const code = errorCode(error);
    throw new Failure(`Cannot read ${file}: ${reasons[code] ?? code}.`, { exitCode: 2 });
  }
  return Buffer.concat(chunks);
}

export function displayName(file: string): string {
  return file === "-" ? "standard input" : file;
}

const reasons: Record<string, string> = {
  ENOENT: "no such file (ENOENT)",
  EISDIR: "it is a directory (EISDIR)",
  EACCES: "permission denied (EACCES)",
};
