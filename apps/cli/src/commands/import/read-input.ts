/** Reads the file to import, in the encodings that editors and shells save text in. */
import { decodeText } from "@bulkhead/core/fleet";
import { Failure } from "../../failure.ts";
import { displayName, readBytes } from "../../fleet-file.ts";

/** `-` is standard input. Lines of the result end with a line feed. */
export async function readInput(file: string, maxBytes: number): Promise<string> {
  const bytes = await readBytes(file, maxBytes);
  const name = displayName(file);
  if (bytes.length > maxBytes)
    throw new Failure(`Cannot import ${name}: it is larger than ${maxBytes / 1e6} MB.`);
  const text = decodeText(bytes);
  if (text.includes("\0"))
    throw new Failure(
      `Cannot import ${name}: it is binary, compressed or UTF-32. Unpack it, or save it as UTF-8.`,
    );
  if (text.trim() === "") throw new Failure(`Cannot import ${name}: it is empty.`);
  return text.replace(/\r\n?/g, "\n");
}
