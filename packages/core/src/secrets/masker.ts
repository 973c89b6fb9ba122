/** Masks secrets in text that any program may have written, such as a log. */
import { mask } from "../fleet/index.ts";
import { literalsIn, maskText, secretParts } from "./literals.ts";
import { type Author, literalRedactions, prefixMatchLength, quotedForms, redact } from "./redact.ts";

/** By default, the text is not Bulkhead's. */
export type Masker = (text: string, author?: Author) => string;

/** Bulkhead's enrollment and API tokens, webhook signing secrets, and JSON Web Tokens. */
const tokens = /bh1\.[\w.-]{16,}|bha_[\w-]{16,}|whsec_[\w+/=-]{16,}|eyJ[\w-]{8,}\.eyJ[\w.-]{8,}/g;

/** Masks these values, also quoted or line by line, and whatever else looks like a secret. */
export function secretMasker(values: readonly string[]): Masker {
  const redactions = literalRedactions(values.flatMap(spellingsOf));
  const starts = [...redactions.keys()].map((value) => value.slice(0, prefixMatchLength));
  // One search rules out nearly all texts, which matters with many secrets and thousands of lines.
  const mayMatch = new RegExp(starts.map((start) => start.replace(/\W/g, "\\$&")).join("|"));
  return (text, author = "other") =>
    maskText((mayMatch.test(text) ? redact(text, redactions, author) : text).replace(tokens, mask));
}

/** Masks the literals of an intent or policy wherever `report` repeats them. */
export function withoutLiteralsOf<T>(source: unknown, report: T, author?: Author): T {
  return redact(report, literalRedactions(literalsIn(source).flatMap(spellingsOf)), author);
}

/** The ways in which a program may write a value. */
export function spellingsOf(value: string): string[] {
  // A key's first line is the same for all keys, so only its content counts.
  const lines = value.includes("\n") ? value.split(/\s*\n\s*/).filter(({ length }) => length >= 8) : [];
  const parts = lines.length > 0 ? lines : secretParts(value.trim());
  return [value.trim(), ...parts].filter((part) => !part.startsWith("-----")).flatMap(quotedForms);
}
