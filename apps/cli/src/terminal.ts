/**
 * Prevents terminal escape injection from user and node input. All output goes through `write`, which escapes
 * every control character except newlines and tabs. Those two are escaped when a response arrives, while data
 * can still be distinguished from layout.
 */

import type { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { styleText } from "node:util";
import { escapeControls } from "@bulkhead/core/fleet";
import { wrap } from "./layout.ts";

export type Stream = "stdout" | "stderr";

/** Null in a pipe, where scripts depend on the documented columns and words. A serial console reports no size. */
export function terminalWidth(stream: Stream = "stdout"): number | null {
  return process[stream].isTTY ? process[stream].columns || 80 : null;
}

export const isTerminal = (): boolean => terminalWidth() !== null;

export function write(
  text: string,
  stream: Stream = "stdout",
  style: Parameters<typeof styleText>[0] = [],
): void {
  process[stream].write(styleText(style, escapeControls(text, "\n\t"), { stream: process[stream] }));
}

/** Wraps long lines if the stream is a terminal. */
export function fitted(text: string, stream: Stream = "stdout"): string {
  const width = terminalWidth(stream);
  return width === null ? text : wrap(escapeControls(text, "\n\t"), width);
}

/** Errors, warnings and progress go to stderr, and are fitted to the terminal. Stdout can carry data, so it is left as it is. */
export function writeLine(...[text, stream, style]: Parameters<typeof write>): void {
  write(`${stream === "stderr" ? fitted(text, stream) : text}\n`, stream, style);
}

/** Writes file content, unescaped when the stream is redirected or piped. */
export function writeFileContent(content: string, stream: Stream = "stdout"): void {
  if (process[stream].isTTY) write(content.replaceAll("\r\n", "\n"), stream);
  else process[stream].write(content);
}

/** Like `writeFileContent`, but streams content of any size. */
export async function writeFileStream(content: Readable): Promise<void> {
  if (!process.stdout.isTTY) return await pipeline(content, process.stdout, { end: false });
  for await (const text of content.setEncoding("utf8")) writeFileContent(text as string);
}

/** Fields that contain a fleet file, which must stay intact to be sent back or saved. */
const fileFields = ["yaml", "merged", "fleetFile"];

/** Fields that are printed as several lines, by procedure. */
const multilineFields: Record<string, readonly string[]> = {
  "nodes.logs": ["message"],
  "wlbs.ask": ["message"],
  "wlbs.ip2mac": ["text"],
  "mscs.validate": ["found", "cure"],
  "mscs.validation": ["found", "cure"],
  "mscs.agentForm": ["help"],
  "patch.output": ["output"],
  "releases.output": ["output"],
};

/** Escapes every string in a response to a single line, except in the fields listed above. */
export function escapeAnswer(answer: unknown, procedure: string): unknown {
  const kept = [...fileFields, ...(multilineFields[procedure] ?? [])];
  const escaped = (value: unknown): unknown => {
    if (typeof value === "string") return escapeControls(value);
    if (Array.isArray(value)) return value.map(escaped);
    if (typeof value !== "object" || value === null) return value;
    return Object.fromEntries(
      Object.entries(value).map(([key, item]) => [
        escapeControls(key),
        kept.includes(key) && typeof item === "string" ? item : escaped(item),
      ]),
    );
  };
  return escaped(answer);
}
