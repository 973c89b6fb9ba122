/**
 * Decodes the bytes of a fleet file, using its byte order mark or else UTF-8. The CLI and the console read files through this
 * module. Text that arrives already decoded, through the API or pasted, is checked only with `findTextError`.
 */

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

/** Order matters: the UTF-32LE mark starts with the UTF-16LE mark. */
const byteOrderMarks: [encoding: string, mark: number[]][] = [
  ["utf-32", [0xff, 0xfe, 0, 0]],
  ["utf-32", [0, 0, 0xfe, 0xff]],
  ["utf-16le", [0xff, 0xfe]],
  ["utf-16be", [0xfe, 0xff]],
  ["utf-8", [0xef, 0xbb, 0xbf]],
];

export function readFleetFile(bytes: Uint8Array): FileText {
  if (bytes.length > fleetFileBytesMax) return { text: null, fault: tooLarge };
  const [encoding, mark] = byteOrderMarks.find(([, begin]) =>
    begin.every((byte, at) => bytes[at] === byte),
  ) ?? ["utf-8", []];
  if (encoding === "utf-32") return { text: null, fault: notUtf8([1, 1], "the file is UTF-32") };
  const whole = decodeStrict(encoding, bytes.subarray(mark.length));
  const text = whole ?? (encoding === "utf-8" ? decodeLossy(bytes) : "\ufffd");
  const fault = findTextError(text);
  if (fault === null) return { text, fault };
  return { text: null, fault: whole === null ? encodingError(encoding, bytes) : fault };
}

/** Finds content that no fleet file can have. Replacement characters reveal text that was decoded incorrectly earlier. */
export function findTextError(text: string): TextError | null {
  if (text.length > fleetFileMax) return tooLarge;
  const found = /\0|\p{Surrogate}/u.exec(text) ?? lostCharacter(text);
  if (found === null) return null;
  const lines = text.slice(0, found.index).split("\n");
  const message = found[0] === "\0" ? nulMessage : "a character was lost here because the file is not UTF-8";
  return notUtf8([lines.length, (lines.at(-1) ?? "").length + 1], message);
}

/** Ignores comments, where a lost character is harmless. */
function lostCharacter(text: string): RegExpExecArray | null {
  if (!text.includes("\ufffd")) return null;
  return /\ufffd/.exec(text.replace(comments, (_, before: string) => before));
}

/** Matches a YAML comment: from a # that starts a word, outside quotes, to the end of the line. */
const comments = /^((?:[^"'#\n]|"[^"\n]*"|'[^'\n]*'|(?<=\S)#)*)(?<!\S)#.*$/gm;

const nulMessage =
  "the file contains NUL characters, so it is either binary or UTF-16 without a byte order mark";

const tooLarge: TextError = {
  line: 1,
  column: 1,
  message: "the file is larger than 1 MB",
  cure: "Remove anything that the fleet file does not need, such as long comments.",
};

function notUtf8([line, column]: readonly [number, number], message: string): TextError {
  return {
    line,
    column,
    message,
    cure: "Save the file as UTF-8. Most editors let you choose the encoding under Save As.",
  };
}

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

/** Reports the first line with an invalid byte outside comments, and what that byte means in Windows-1252. */
function encodingError(encoding: string, bytes: Uint8Array): TextError {
  if (encoding !== "utf-8")
    return notUtf8([1, 1], "the file has a UTF-16 byte order mark, but is not valid UTF-16");
  if (bytes.includes(0)) return notUtf8([1, 1], nulMessage);
  let [line, start] = [1, 0];
  for (;;) {
    const feed = bytes.indexOf(0x0a, start);
    const row = bytes.subarray(start, feed < 0 ? bytes.length : feed);
    if (lostCharacter(decodeLossy(row)) !== null) return lineError(line, row);
    if (feed < 0) return notUtf8([1, 1], "the file is not UTF-8");
    [line, start] = [line + 1, feed + 1];
  }
}

function lineError(line: number, row: Uint8Array): TextError {
  const readable = decodeLossy(row).split("\ufffd")[0] ?? "";
  const byte = row[utf8Length(readable)] ?? 0;
  const code = byte.toString(16).toUpperCase();
  const character = new TextDecoder("windows-1252").decode(Uint8Array.of(byte));
  const meaning = /\p{C}/u.test(character) ? "" : `, which is ${character} in windows-1252`;
  return notUtf8(
    [line, readable.length + 1],
    `this line is not UTF-8: it contains the byte ${code}${meaning}`,
  );
}

function utf8Length(text: string): number {
  let length = 0;
  for (const character of text) {
    const code = character.codePointAt(0) ?? 0;
    length += code < 0x80 ? 1 : code < 0x800 ? 2 : code < 0x1_0000 ? 3 : 4;
  }
  return length;
}

/** For another program's configuration. Text that is neither UTF-16 nor valid UTF-8 is read as Windows-1252, which covers Latin-1. */
export function decodeText(bytes: Uint8Array): string {
  const [first, second] = bytes;
  const isBigEndian = (first === 0xfe && second === 0xff) || (first === 0 && second !== 0);
  const isLittleEndian = (first === 0xff && second === 0xfe) || (first !== 0 && second === 0);
  if (isBigEndian || isLittleEndian)
    return new TextDecoder(isBigEndian ? "utf-16be" : "utf-16le").decode(bytes);
  return decodeStrict("utf-8", bytes) ?? new TextDecoder("windows-1252").decode(bytes);
}
