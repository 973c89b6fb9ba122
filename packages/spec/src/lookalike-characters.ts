/**
 * Characters that word processors, mail programs and web pages put in place of plain ones. They look right and mean nothing to YAML, so
 * that a quote or a space ends up in the value.
 */
import { oddSpaces, smartQuotes } from "@bulkhead/core/fleet";

export interface Words {
  message: string;
  cure: string;
}

/** What is wrong at the ends of a text without quotes, where none of these is ever meant; null = nothing. */
export function slipAround(source: string): Words | null {
  const [first = "", last = ""] = [source.at(0), source.at(-1)];
  if (smartQuotes.test(first)) return quoteWords(source);
  return oddSpaces.test(first) || oddSpaces.test(last) ? spaceWords : null;
}

/** What is wrong anywhere in a line or a value that could not be read; null = nothing. */
export function slipIn(text: string): Words | null {
  if (oddSpaces.test(text)) return spaceWords;
  const at = text.search(smartQuotes);
  if (at < 0) return null;
  const [before, after] = [text.slice(0, at).split(/[\s,[{]/), text.slice(at).split(/[\s,\]}]/, 1)];
  return quoteWords(`${before.at(-1)}${after[0]}`);
}

/** The text without them, as it was meant. */
export function withoutSlips(source: string): string {
  const edge = `(?:${smartQuotes.source}|${oddSpaces.source}|["'\\s])+`;
  return source.replace(new RegExp(`^${edge}|${edge}$`, "g"), "");
}

const spaceWords: Words = {
  message: "there is a no-break space or an invisible character here, which looks like a space and is none",
  cure: "Delete the space and type it again; text from web pages and word processors has such spaces.",
};

function quoteWords(source: string): Words {
  if (withoutSlips(source) === "")
    return { message: "there is a typographic quote here", cure: 'Remove it, or write a straight one (").' };
  return {
    message: `the quotes around ${withoutSlips(source)} are typographic ones, which YAML takes for letters`,
    cure: `Write "${withoutSlips(source)}" with straight quotes.`,
  };
}
