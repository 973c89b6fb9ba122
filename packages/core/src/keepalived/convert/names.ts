/** Makes valid and unique names for clusters and rules. */

export function toName(text: string, fallback: string): string {
  const name = text.toLowerCase().replace(/[^a-z\d]+/g, "-");
  return name.slice(0, 50).replace(/^-|-$/g, "") || fallback;
}

/** Adds the result to `taken`, which holds lowercase names. */
export function uniqueName(name: string, taken: Set<string>): string {
  let unique = name;
  for (let count = 2; taken.has(unique.toLowerCase()); count++) unique = `${name}-${count}`;
  taken.add(unique.toLowerCase());
  return unique;
}

/** `lb` for lb-1 and lb-2, or null if the names differ in more than a number or a last letter. */
export function commonStem(names: readonly string[]): string | null {
  const stems = new Set(
    names.map((name) => toName(name.replace(/\..*/, "").replace(/(\d+|-[a-z])$/i, ""), "")),
  );
  return stems.size === 1 ? [...stems].join() || null : null;
}
