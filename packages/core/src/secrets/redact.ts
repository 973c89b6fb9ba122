/** Removes known secret values from what nodes report. Programs repeat their parameters in error messages. */
import { mask } from "../fleet/index.ts";
import { secretParts, secretRanges } from "./literals.ts";
import { ownWords } from "./own-words.ts";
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

/** The author of a text. Bulkhead's sentences can still quote a program or a user. */
export type Author = "bulkhead" | "other";

/**
 * Returns the same object if it contains none of the values. A secret such as `database` stays where Bulkhead uses it as a word, because
 * readers know those sentences, and would read the secret from the gap.
 */
export function redact<T>(report: T, redactions: Redactions, author: Author = "bulkhead"): T {
  if (redactions.size === 0) return report;
  const values = [...redactions.keys()].sort((a, b) => b.length - a.length);
  return mapStrings(report, (text, place) => {
    const present = values.filter((value) => text.includes(value.slice(0, prefixMatchLength)));
    if (present.length === 0) return text;
    if (place.kind === "other" && mayBeName(text) && !isFreeText(text, place)) return text;
    const isOwn = author === "bulkhead" && !isFromOthers(place);
    let result = "";
    for (let at = 0; at < text.length;) {
      const lengths = present.map((value) => {
        const length = matchLength(text, at, value);
        return length > 0 && isOwn && isUsedAsWord(text, at, length) ? 0 : length;
      });
      const length = Math.max(...lengths);
      result += length === 0 ? text.charAt(at) : redactions.get(present[lengths.indexOf(length)] ?? "");
      at += Math.max(length, 1);
    }
    return result;
  });
}

/** Names, IDs, addresses and paths decide what Bulkhead does, so they stay as they are. */
const mayBeName = (text: string): boolean => !/[\s=?&"']|:\/\//.test(text);

function isFreeText(word: string, place: StringLocation): boolean {
  // Some objects have a code under these names.
  if (/^(cause|reason|needs|clientFailure)$/.test(place.key) && /^[a-z][a-zA-Z-]*$/.test(word)) return false;
  return freeText.test(fieldOf(place));
}

/** The key of a string, or of the list that it is in. */
function fieldOf({ key, parents }: StringLocation): string {
  const [list, owner = {}] = [parents.at(-1), parents.at(-2)];
  const [field = key] =
    (Array.isArray(list) && Object.entries(owner).find(([, value]) => value === list)) || [];
  return field;
}

/** The fields with a program's output, or with a value that a user has configured. */
const othersText =
  /^(healthText|lastFailure|failureLog|output|said|error|wanted|expect|contains|bodyContains)$/;

function isFromOthers(place: StringLocation): boolean {
  if (place.kind !== "other" || othersText.test(fieldOf(place))) return true;
  // These two names are also used for sentences. Here they are a value in the CIB, and the result of a probe.
  const owner: { rule?: unknown; kind?: unknown } = place.parents.at(-1) ?? {};
  if (place.key === "found") return "wanted" in owner;
  const isProbeResult = owner.kind === "failing" || Object.keys(owner).sort().join() === "rule,text";
  return place.key === "text" && isProbeResult;
}

/** Whether a match is one of Bulkhead's words, in a place where no program or user would write a password. */
function isUsedAsWord(text: string, at: number, length: number): boolean {
  const word = text.slice(at, at + length).trim();
  if (!/^[A-Za-z]+$/.test(word)) return false;
  const forms = `${word}|${word.charAt(0).toLowerCase()}${word.slice(1)}`;
  if (!new RegExp(length < wholeWordBelow ? `\\s(${forms})\\s` : forms).test(ownWords)) return false;
  if (/(=|passw(or)?d:? )["']?$/i.test(text.slice(Math.max(at - 12, 0), at))) return false;
  return ![...secretRanges(text)].some(([start, end]) => start <= at && at < end);
}

function matchLength(text: string, at: number, value: string): number {
  let length = 0;
  while (length < value.length && text[at + length] === value[length]) length += 1;
  if (length < Math.min(value.length, prefixMatchLength)) return 0;
  const isInWord = /[a-z\d]/i.test(text.charAt(at - 1) + text.charAt(at + length));
  return value.length < wholeWordBelow && isInWord ? 0 : length;
}
