/**
 * From the bytes of a fleet file to its text: what a byte-order mark names is read, everything else must be UTF-8. Command line and
 * console read files here; texts that come without bytes, by the API or pasted, are held against `textFault` alone.
 */

/** Characters. A thousand clusters need less. */
export const fleetFileMax = 1_000_000;

/** No text within the limit has more bytes: three a character, and the mark. Whoever reads may stop behind them. */
export const fleetFileBytesMax = 3 * fleetFileMax + 3;

/** Why a file is no text that can be read. Line and column are 1-based. */
export interface TextFault {
  line: number;
  column: number;
  message: string;
  cure: string;
}

export type FileText = { text: string; fault: null } | { text: null; fault: TextFault };

/** In Node and in browsers alike; core knows the types of neither. */
declare const TextDecoder: new (
  encoding: string,
  options?: { fatal?: boolean },
) => { decode(bytes: Uint8Array): string };

/** In this order: the mark of UTF-32 begins like one of UTF-16. */
const marks: [encoding: string, mark: number[]][] = [
  ["utf-32", [0xff, 0xfe, 0, 0]],
  ["utf-32", [0, 0, 0xfe, 0xff]],
  ["utf-16le", [0xff, 0xfe]],
  ["utf-16be", [0xfe, 0xff]],
  ["utf-8", [0xef, 0xbb, 0xbf]],
];

export function readFleetFile(bytes: Uint8Array): FileText {
  if (bytes.length > fleetFileBytesMax) return { text: null, fault: tooLarge };
  const [encoding, mark] = marks.find(([, begin]) => begin.every((byte, at) => bytes[at] === byte)) ?? [
    "utf-8",
    [],
  ];
  if (encoding === "utf-32") return { text: null, fault: notUtf8([1, 1], "the file is UTF-32") };
  const whole = decoded(encoding, bytes.subarray(mark.length));
  const text = whole ?? (encoding === "utf-8" ? withLosses(bytes) : "\ufffd");
  const fault = textFault(text);
  if (fault === null) return { text, fault };
  return { text: null, fault: whole === null ? encodingFault(encoding, bytes) : fault };
}

/** What no fleet file has: null if all is well. A text that was decoded wrongly on its way shows it by its replacement characters. */
export function textFault(text: string): TextFault | null {
  if (text.length > fleetFileMax) return tooLarge;
  const found = /\0|\p{Surrogate}/u.exec(text) ?? lostCharacter(text);
  if (found === null) return null;
  const lines = text.slice(0, found.index).split("\n");
  const message = found[0] === "\0" ? nulMessage : "a character was lost here, because the file is not UTF-8";
  return notUtf8([lines.length, (lines.at(-1) ?? "").length + 1], message);
}

/** Not in comments, where a lost letter changes nothing. */
function lostCharacter(text: string): RegExpExecArray | null {
  if (!text.includes("\ufffd")) return null;
  return /\ufffd/.exec(text.replace(comments, (_, before: string) => before));
}

/** Up to the end of the line: behind a # that begins a word, outside of quotes. */
const comments = /^((?:[^"'#\n]|"[^"\n]*"|'[^'\n]*'|(?<=\S)#)*)(?<!\S)#.*$/gm;

const nulMessage = "there are NUL characters: this is no text, or it is UTF-16 without a mark that says so";

const tooLarge: TextFault = {
  line: 1,
  column: 1,
  message: "the file is larger than 1 MB",
  cure: "Remove what the fleet file does not need, such as long comments.",
};

function notUtf8([line, column]: readonly [number, number], message: string): TextFault {
  return {
    line,
    column,
    message,
    cure: "Save the file as UTF-8: editors offer it as the encoding under Save as.",
  };
}

/** Null if the bytes are not in that encoding. */
function decoded(encoding: string, bytes: Uint8Array): string | null {
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    return null;
  }
}

/** With a replacement character for each that is not UTF-8. */
function withLosses(bytes: Uint8Array): string {
  return new TextDecoder("utf-8").decode(bytes);
}

/** The first line whose values are not in the encoding, with the letter that the byte is on most Windows machines. */
function encodingFault(encoding: string, bytes: Uint8Array): TextFault {
  if (encoding !== "utf-8") return notUtf8([1, 1], "the file says UTF-16 and has other bytes");
  if (bytes.includes(0)) return notUtf8([1, 1], nulMessage);
  let [line, start] = [1, 0];
  for (;;) {
    const feed = bytes.indexOf(0x0a, start);
    const row = bytes.subarray(start, feed < 0 ? bytes.length : feed);
    if (lostCharacter(withLosses(row)) !== null) return rowFault(line, row);
    if (feed < 0) return notUtf8([1, 1], "the file is not UTF-8");
    [line, start] = [line + 1, feed + 1];
  }
}

function rowFault(line: number, row: Uint8Array): TextFault {
  const readable = withLosses(row).split("\ufffd")[0] ?? "";
  const byte = row[utf8Length(readable)] ?? 0;
  const code = byte.toString(16).toUpperCase();
  const character = new TextDecoder("windows-1252").decode(Uint8Array.of(byte));
  const meaning = /\p{C}/u.test(character) ? "" : `, which is ${character} in windows-1252`;
  return notUtf8([line, readable.length + 1], `this line is not UTF-8: it has the byte ${code}${meaning}`);
}

function utf8Length(text: string): number {
  let length = 0;
  for (const character of text) {
    const code = character.codePointAt(0) ?? 0;
    length += code < 0x80 ? 1 : code < 0x800 ? 2 : code < 0x1_0000 ? 3 : 4;
  }
  return length;
}
