/** Escapes control characters for terminals, and explains them to the author of a fleet file that contains one. */

/** C0, DEL and C1, the Unicode line separators, and the marks that reorder text. */
const controls = /[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]/gu;
const shortEscapes: Record<string, string> = { "\n": "\\n", "\r": "\\r", "\t": "\\t" };

const hex = (character: string): string => character.charCodeAt(0).toString(16).padStart(4, "0");

/** For example `U+00A0`. */
export const codePoint = (character: string): string => `U+${hex(character).toUpperCase()}`;

/** Uses JSON escapes, so that escaping a JSON document does not change its value. Characters in `kept` are left unchanged. */
export function escapeControls(text: string, kept = ""): string {
  return text.replace(controls, (character) =>
    kept.includes(character) ? character : (shortEscapes[character] ?? `\\u${hex(character)}`),
  );
}

/** The characters that YAML's backslash escapes produce in double quotes. */
const yamlEscapes: Record<string, [letter: string, name: string]> = {
  "\0": ["0", "a NUL character"],
  "\x07": ["a", "a bell character"],
  "\b": ["b", "a backspace"],
  "\t": ["t", "a tab"],
  "\n": ["n", "a line break"],
  "\v": ["v", "a vertical tab"],
  "\f": ["f", "a form feed"],
  "\r": ["r", "a carriage return"],
  "\x1b": ["e", "an escape character"],
  "\x85": ["N", "a next-line character"],
  "\u2028": ["L", "a line separator"],
  "\u2029": ["P", "a paragraph separator"],
};

export interface ControlCharacter {
  /** For example "a backspace". */
  name: string;
  /** A tab or line break, which may be intentional. */
  isWhitespace: boolean;
  reason: string;
  fix: string;
}

/** The most serious control character in a value, or null. Never quotes the value, which may be a password. */
export function controlCharacterIn(value: string): ControlCharacter | null {
  // Surrogates, U+FFFE and U+FFFF are not valid in XML either.
  const [illegal] = /(?![\t\n\r])[\p{Cc}\p{Cs}\p{Zl}\p{Zp}\ufffe\uffff]/u.exec(value) ?? [];
  const character = illegal ?? /[\t\n\r]/.exec(value)?.[0];
  if (character === undefined) return null;
  const [letter, name = `the control character ${codePoint(character)}`] = yamlEscapes[character] ?? [];
  return {
    name,
    isWhitespace: illegal === undefined,
    reason: `In double quotes, YAML reads ${letter ? `\\${letter} as ${name}` : "\\x and \\u as character codes"}.`,
    fix: `${backslashFix} If you pasted the character, delete it.`,
  };
}

export const backslashFix = String.raw`To keep a backslash, use single quotes ('CORP\backup') or double it ("CORP\\backup").`;
