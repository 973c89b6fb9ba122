/**
 * Decodes the bytes of a fleet file, using its byte order mark or else UTF-8. The CLI and the console read files through this
 * module. Text that arrives already decoded, through the API or pasted, is checked only with `findTextError`.
 */
import { defineMessages, type Message, render } from "./message.ts";

/** In characters. This is enough for 1,000 clusters. */
export const fleetFileMax = 1_000_000;

/** The size limit in bytes: three per character, plus the byte order mark. Readers can stop after this many. */
export const fleetFileBytesMax = 3 * fleetFileMax + 3;

/** Why a file cannot be read as text. Line and column are 1-based. */
export interface TextError {
  line: number;
  column: number;
  message: string;
  cure: string;
}

export type FileText = { text: string; fault: null } | { text: null; fault: TextError };

/** Available in both Node and browsers, but core has the type definitions of neither. */
declare const TextDecoder: new (
  encoding: string,
  options?: { fatal?: boolean },
) => { decode(bytes: Uint8Array): string };
declare const TextEncoder: new () => { encode(text: string): Uint8Array };

/** Order matters: the UTF-32LE mark starts with the UTF-16LE mark. */
const byteOrderMarks: [encoding: string, mark: number[]][] = [
  ["utf-32", [0xff, 0xfe, 0, 0]],
  ["utf-32", [0, 0, 0xfe, 0xff]],
  ["utf-16le", [0xff, 0xfe]],
  ["utf-16be", [0xfe, 0xff]],
  ["utf-8", [0xef, 0xbb, 0xbf]],
];

type Position = readonly [line: number, column: number];
const fileStart: Position = [1, 1];

const say = defineMessages({
  "too-large": () => ({
    line: 1,
    column: 1,
    message: "the file is larger than 1 MB",
    cure: "Remove anything that the fleet file does not need, such as long comments.",
  }),
  "utf-32": () => notUtf8(fileStart, "the file is UTF-32"),
  "invalid-utf-16": () =>
    notUtf8(fileStart, "the file has a UTF-16 byte order mark, but is not valid UTF-16"),
  "invalid-utf-8": () => notUtf8(fileStart, "the file is not UTF-8"),
  "invalid-byte": (at: Position, byte: number) => {
    const code = byte.toString(16).toUpperCase();
    const character = new TextDecoder("windows-1252").decode(Uint8Array.of(byte));
    const meaning = /\p{C}/u.test(character) ? "" : `, which is ${character} in windows-1252`;
    return notUtf8(at, `this line is not UTF-8: it contains the byte ${code}${meaning}`);
  },
  "lost-character": (at: Position) => notUtf8(at, "a character was lost here because the file is not UTF-8"),
  nul: (at: Position) =>
    notUtf8(
      at,
      "the file contains NUL characters, so it is either binary or UTF-16 without a byte order mark",
    ),
});

function notUtf8([line, column]: Position, message: string): TextError {
  const cure = "Save the file as UTF-8. Most editors let you choose the encoding under Save As.";
  return { line, column, message, cure };
}

export function readFleetFile(bytes: Uint8Array): FileText {
  const text = decodeFleetFile(bytes);
  return typeof text === "string" ? { text, fault: null } : { text: null, fault: render(text) };
}

/** Finds content that no fleet file can have. Replacement characters reveal text that was decoded incorrectly earlier. */
export function findTextError(text: string): TextError | null {
  const fault = checkText(text);
  return fault && render(fault);
}

function decodeFleetFile(bytes: Uint8Array): string | Message<TextError> {
  if (bytes.length > fleetFileBytesMax) return say("too-large");
  const [encoding, mark] = byteOrderMarks.find(([, begin]) =>
    begin.every((byte, at) => bytes[at] === byte),
  ) ?? ["utf-8", []];
  if (encoding === "utf-32") return say("utf-32");
  const whole = decodeStrict(encoding, bytes.subarray(mark.length));
  if (whole !== null) return checkText(whole) ?? whole;
  if (encoding !== "utf-8") return say("invalid-utf-16");
  const text = decodeLossy(bytes);
  return checkText(text) ? firstInvalidByte(bytes) : text;
}

function checkText(text: string): Message<TextError> | null {
  if (text.length > fleetFileMax) return say("too-large");
  const found = /\0|\p{Surrogate}/u.exec(text) ?? lostCharacter(text);
  if (found === null) return null;
  const lines = text.slice(0, found.index).split("\n");
  return say(found[0] === "\0" ? "nul" : "lost-character", [lines.length, (lines.at(-1) ?? "").length + 1]);
}

/** Ignores comments, where a lost character is harmless. */
function lostCharacter(text: string): RegExpExecArray | null {
  if (!text.includes("\ufffd")) return null;
  return /\ufffd/.exec(text.replace(comments, (_, before: string) => before));
}

/** Matches a YAML comment: from a # that starts a word, outside quotes, to the end of the line. */
const comments = /^((?:[^"'#\n]|"[^"\n]*"|'[^'\n]*'|(?<=\S)#)*)(?<!\S)#.*$/gm;

/** Returns null if the bytes are not valid in that encoding. */
function decodeStrict(encoding: string, bytes: Uint8Array): string | null {
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    return null;
  }
}

/** Decodes UTF-8, with a replacement character for each invalid sequence. */
function decodeLossy(bytes: Uint8Array): string {
  return new TextDecoder("utf-8").decode(bytes);
}

/** Ignores comments. */
function firstInvalidByte(bytes: Uint8Array): Message<TextError> {
  if (bytes.includes(0)) return say("nul", fileStart);
  let [line, start] = [1, 0];
  for (;;) {
    const feed = bytes.indexOf(0x0a, start);
    const row = bytes.subarray(start, feed < 0 ? bytes.length : feed);
    const text = decodeLossy(row);
    const [readable = ""] = text.split("\ufffd");
    if (lostCharacter(text))
      return say("invalid-byte", [line, readable.length + 1], row[utf8Length(readable)] ?? 0);
    if (feed < 0) return say("invalid-utf-8");
    [line, start] = [line + 1, feed + 1];
  }
}

const utf8Length = (text: string): number => new TextEncoder().encode(text).length;

/** For another program's configuration. Text that is neither UTF-16 nor valid UTF-8 is read as Windows-1252, which covers Latin-1. */
export function decodeText(bytes: Uint8Array): string {
  const [first, second] = bytes;
  const isBigEndian = (first === 0xfe && second === 0xff) || (first === 0 && second !== 0);
  const isLittleEndian = (first === 0xff && second === 0xfe) || (first !== 0 && second === 0);
  if (isBigEndian || isLittleEndian)
    return new TextDecoder(isBigEndian ? "utf-16be" : "utf-16le").decode(bytes);
  return decodeStrict("utf-8", bytes) ?? new TextDecoder("windows-1252").decode(bytes);
}
