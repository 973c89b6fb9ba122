/**
 * Detects characters that word processors, mail clients and web pages substitute for plain ones. They look right, but YAML treats
 * them as ordinary text, so a quote or a space ends up inside the value.
 */
import { oddSpaces, smartQuotes } from "@bulkhead/core/fleet";

export interface ErrorText {
  message: string;
  fix: string;
}

/** Reports a lookalike character at either end of an unquoted value, where it is never intentional. */
export function lookalikeAtEnds(source: string): ErrorText | null {
  const [first = "", last = ""] = [source.at(0), source.at(-1)];
  if (smartQuotes.test(first)) return smartQuoteError(source);
  return oddSpaces.test(first) || oddSpaces.test(last) ? oddSpaceError : null;
}

/** Reports a lookalike character anywhere in a line or value that failed to parse. */
export function lookalikeIn(text: string): ErrorText | null {
  if (oddSpaces.test(text)) return oddSpaceError;
  const at = text.search(smartQuotes);
  if (at < 0) return null;
  const [before, after] = [text.slice(0, at).split(/[\s,[{]/), text.slice(at).split(/[\s,\]}]/, 1)];
  return smartQuoteError(`${before.at(-1)}${after[0]}`);
}

/** Strips lookalike characters, quotes and spaces from both ends. */
export function trimLookalikes(source: string): string {
  const edge = `(?:${smartQuotes.source}|${oddSpaces.source}|["'\\s])+`;
  return source.replace(new RegExp(`^${edge}|${edge}$`, "g"), "");
}

const oddSpaceError: ErrorText = {
  message: "there is a no-break space or an invisible character here, which YAML does not treat as a space",
  fix: "Delete the space and retype it. Text copied from web pages and word processors often contains these.",
};

function smartQuoteError(source: string): ErrorText {
  if (trimLookalikes(source) === "")
    return { message: "there is a typographic quote here", fix: 'Remove it, or use a straight quote (").' };
  return {
    message: `${trimLookalikes(source)} is in typographic quotes, which YAML treats as part of the value`,
    fix: `Write "${trimLookalikes(source)}" with straight quotes.`,
  };
}
