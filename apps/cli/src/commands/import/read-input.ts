/** Reads the file to import, in the encodings that editors and shells save text in. */
import { Failure } from "../../failure.ts";
import { displayName, readBytes } from "../../fleet-file.ts";

/** `-` is standard input. Lines of the result end with a line feed. */
export async function readInput(file: string, maxBytes: number): Promise<string> {
  const bytes = await readBytes(file, maxBytes);
  const name = displayName(file);
  if (bytes.length > maxBytes)
    throw new Failure(`Cannot import ${name}: it is larger than ${maxBytes / 1e6} MB.`);
  const text = decode(bytes);
  if (text.includes("\0"))
    throw new Failure(
      `Cannot import ${name}: it is binary, compressed or UTF-32. Unpack it, or save it as UTF-8.`,
    );
  if (text.trim() === "") throw new Failure(`Cannot import ${name}: it is empty.`);
  return text.replace(/\r\n?/g, "\n");
}

/** Text that is neither UTF-16 nor valid UTF-8 is read as Windows-1252, which covers Latin-1. */
function decode(bytes: Uint8Array): string {
  const [first, second] = bytes;
  const isBigEndian = (first === 0xfe && second === 0xff) || (first === 0 && second !== 0);
  const isLittleEndian = (first === 0xff && second === 0xfe) || (first !== 0 && second === 0);
  if (isBigEndian || isLittleEndian)
    return new TextDecoder(isBigEndian ? "utf-16be" : "utf-16le").decode(bytes);
  try {
    return new TextDecoder("utf-8", { fatal: true }).decode(bytes);
  } catch {
    return new TextDecoder("windows-1252").decode(bytes);
  }
}
