/** Reads the file to import. */
import { decodeText } from "@bulkhead/core/fleet";
import { Failure } from "../../failure.ts";
import { displayName, readBytes } from "../../fleet-file.ts";

/** `-` is standard input. Lines of the result end with a line feed. */
export async function readInput(file: string, maxBytes: number): Promise<string> {
  const bytes = await readBytes(file, maxBytes);
  const name = displayName(file);
  if (bytes.length > maxBytes)
    throw new Failure(`Cannot import ${name}: it is larger than ${maxBytes / 1e6} MB.`);
  const text = decodeText(bytes, name);
  if (text.trim() === "") throw new Failure(`Cannot import ${name}: it is empty.`);
  return text.replace(/\r\n?/g, "\n");
}
