/** Decodes the files that users give to the command line, the agent and the console. */
import { getBOMEncoding, TextDecoder } from "@exodus/bytes/encoding-lite.js";

/** In characters. This is enough for 1,000 clusters. */
export const fleetFileMax = 1_000_000;

/** The size limit in bytes: three per character, plus the byte order mark. Readers can stop after this many. */
export const fleetFileBytesMax = 3 * fleetFileMax + 3;

/** Reads UTF-8, or UTF-16 with a byte order mark. Throws for anything else, because a replaced byte would change a secret or a command. */
export function decodeText(bytes: Uint8Array, name: string): string {
  try {
    const text = new TextDecoder(getBOMEncoding(bytes) ?? "utf-8", { fatal: true }).decode(bytes);
    if (!text.includes("\0")) return text;
  } catch {
    // An invalid byte gets the same message as a NUL.
  }
  throw Object.assign(
    new Error(`Cannot read ${name}: it is binary, or text in an unsupported encoding. Save it as UTF-8.`),
    { code: "not text; save it as UTF-8" },
  );
}

export function decodeFleetFile(bytes: Uint8Array, name: string): string {
  if (bytes.length > fleetFileBytesMax) throw new Error(`Cannot read ${name}: it is larger than 1 MB.`);
  return decodeText(bytes, name);
}
