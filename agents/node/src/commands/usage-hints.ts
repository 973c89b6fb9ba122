/** Filters Commander's hints, which can suggest the opposite of a command, such as `drain` for `undrain`. */
import { closestNames, didYouMean } from "@bulkhead/core/fleet";

export function withCloseHints(error: string): string {
  return error.replace(
    /'([^']*)'\n\(Did you mean (?:one of )?(.*)\?\)/,
    (_, word: string, offered: string) => {
      const hint = didYouMean(closestNames(offered.split(", "), word));
      return hint === null ? `'${word}'` : `'${word}'\n(${hint})`;
    },
  );
}
