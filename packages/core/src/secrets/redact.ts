/** Removes known secret values from what nodes report. Programs repeat their parameters in error messages. */
import { mask } from "../fleet/index.ts";
import { secretParts } from "./literals.ts";
import { escapedForms, secretNameOf, secretReference } from "./references.ts";
import { mapStrings, type StringLocation } from "./strings.ts";

/** Maps each secret value to its replacement. */
export type Redactions = ReadonlyMap<string, string>;

/** Replaces each value with its fleet file reference, and masks its secret parts. `values` is keyed by secret ID. */
export function namedRedactions(values: Readonly<Record<string, string>>): Redactions {
  return new Map([
    ...literalRedactions(Object.values(values).flatMap(secretParts).flatMap(quotedForms)),
    ...Object.entries(values).flatMap(([id, value]) =>
      quotedForms(value).map((spelling) => [spelling, secretReference(secretNameOf(id))] as const),
    ),
  ]);
}

/** The value as it is, and as it appears in a command line, in JSON and in a URL. */
export function quotedForms(value: string): string[] {
  const inUrl = encodeURIComponent(value.replace(/\p{Cs}/gu, "\ufffd"));
  return [...escapedForms(value), JSON.stringify(value).slice(1, -1), inUrl];
}

/** Very short values would match ordinary words and numbers. */
export function literalRedactions(values: readonly string[]): Redactions {
  return new Map(values.filter(({ length }) => length >= 4).map((value) => [value, mask]));
}

/** The fields of the type `sentence`, whose whole content may be a secret. In others, a single word is a name, state or ID. */
const freeText =
  /^(|wanted|found|said|why|detail|output|cause|reason|cure|problem|needs|risk|outage|loss|note|evidence|obstacles?|failureLog|engineBlind|pendingLinks|expect|contains|bodyContains)$|(text|message|failure|error|warnings?|Fix)$/i;
/** Values shorter than this match only as whole words. */
const wholeWordBelow = 8;
/** Pacemaker truncates long messages, so a prefix of this length also counts as a match. */
export const prefixMatchLength = 12;

/** Returns the same object if it contains none of the values. */
export function redact<T>(report: T, redactions: Redactions): T {
  if (redactions.size === 0) return report;
  const values = [...redactions.keys()].sort((a, b) => b.length - a.length);
  return mapStrings(report, (text, place) => {
    const present = values.filter((value) => text.includes(value.slice(0, prefixMatchLength)));
    if (present.length === 0) return text;
    if (place.kind === "other" && mayBeName(text) && !isFreeText(text, place)) return text;
    let result = "";
    for (let at = 0; at < text.length; ) {
      const lengths = present.map((value) => matchLength(text, at, value));
      const length = Math.max(...lengths);
      result += length === 0 ? text.charAt(at) : redactions.get(present[lengths.indexOf(length)] ?? "");
      at += Math.max(length, 1);
    }
    return result;
  });
}

/** Names, IDs, addresses and paths decide what Bulkhead does, so they stay as they are. */
const mayBeName = (text: string): boolean => !/[\s=?&"']|:\/\//.test(text);

function isFreeText(word: string, { key, parents }: StringLocation): boolean {
  // Some objects have a code under these names.
  if (/^(cause|reason|needs|clientFailure)$/.test(key) && /^[a-z][a-zA-Z-]*$/.test(word)) return false;
  const [list, owner = {}] = [parents.at(-1), parents.at(-2)];
  const [field = key] =
    (Array.isArray(list) && Object.entries(owner).find(([, value]) => value === list)) || [];
  return freeText.test(field);
}

function matchLength(text: string, at: number, value: string): number {
  let length = 0;
  while (length < value.length && text[at + length] === value[length]) length += 1;
  if (length < Math.min(value.length, prefixMatchLength)) return 0;
  const isInWord = /[a-z\d]/i.test(text.charAt(at - 1) + text.charAt(at + length));
  return value.length < wholeWordBelow && isInWord ? 0 : length;
}
