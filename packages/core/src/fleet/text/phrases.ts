/** Helpers for building sentences. */

/** Joins names as in "web-1, web-2 and web-3". A list of more than six is shortened with a count. */
export function formatList(names: readonly string[]): string {
  if (names.length > 6) return `${names.slice(0, 5).join(", ")} and ${names.length - 5} more`;
  return names.length < 2 ? names.join("") : `${names.slice(0, -1).join(", ")} and ${names.at(-1)}`;
}

/** Unlike `sentence`, it keeps the case of a leading name. */
export function withPeriod(text: string): string {
  return text.endsWith(".") ? text : `${text}.`;
}

export function withoutPeriod(text: string): string {
  return text.endsWith(".") ? text.slice(0, -1) : text;
}

/** Capitalizes the text and adds a final period. */
export function sentence(text: string): string {
  return withPeriod(`${text.charAt(0).toUpperCase()}${text.slice(1)}`);
}
