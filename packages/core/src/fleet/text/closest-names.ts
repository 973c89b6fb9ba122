/** Finds what a misspelled word probably means, for "did you mean" hints. */

/**
 * Up to three names that are equally close to `written`. Case, hyphens and underscores don't count. A short word may differ in only one
 * letter, or `show` would lead to `stop`. A name is left out if the word is more like its opposite, as `undrain` is.
 */
export function closestNames(names: readonly string[], written: string): string[] {
  const word = plain(written);
  const distanceMax = word.length > 5 ? 2 : word.length > 1 ? 1 : 0;
  const near = [...new Set(names)]
    .filter((name) => Math.abs(plain(name).length - word.length) <= distanceMax)
    .map((name) => ({ name, distance: editDistance(word, plain(name)) }))
    .filter(({ name, distance }) => distance <= distanceMax && !meansOpposite(word, name));
  const least = near.reduce((min, { distance }) => Math.min(min, distance), distanceMax);
  return near.flatMap(({ name, distance }) => (distance === least ? [name] : [])).slice(0, 3);
}

const plain = (name: string): string => name.toLowerCase().replace(/[-_ ]/g, "");

const negations = ["un", "no", "non", "de", "dis"];
const antonyms = [
  ["on", "off"],
  ["online", "offline"],
  ["enable", "disable"],
  ["enable", "unable"],
  ["login", "logout"],
  ["logon", "logout"],
  ["import", "export"],
  ["include", "exclude"],
];

function meansOpposite(word: string, written: string): boolean {
  const name = plain(written);
  const opposites = [
    ...negations.flatMap((prefix) => [prefix + name, name.replace(new RegExp(`^${prefix}`), "")]),
    ...antonyms.filter((pair) => pair.includes(name)).flat(),
  ];
  const sharedStart = (other: string): number =>
    `${word} `.split("").findIndex((letter, i) => letter !== other[i]);
  return opposites.some((other) => {
    const lead = editDistance(word, name) - editDistance(word, other);
    return lead > 0 || (lead === 0 && sharedStart(other) > sharedStart(name));
  });
}

/** For example "Did you mean online or offline?". Null without names. */
export function didYouMean(names: readonly string[]): string | null {
  const list = [names.slice(0, -1).join(", "), names.at(-1)].filter(Boolean).join(" or ");
  return list === "" ? null : `Did you mean ${list}?`;
}

/** The number of letters to insert, delete, replace or swap with a neighbor (optimal string alignment). */
export function editDistance(a: string, b: string): number {
  const rows = [Array.from({ length: b.length + 1 }, (_, j) => j)];
  const at = (i: number, j: number): number => rows[i]?.[j] ?? Number.POSITIVE_INFINITY;
  for (let i = 1; i <= a.length; i++) {
    const row = [i];
    rows.push(row);
    for (let j = 1; j <= b.length; j++) {
      const replaced = at(i - 1, j - 1) + (a[i - 1] === b[j - 1] ? 0 : 1);
      const edited = Math.min(replaced, at(i - 1, j) + 1, at(i, j - 1) + 1);
      const isSwap = a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1];
      row.push(isSwap ? Math.min(edited, at(i - 2, j - 2) + 1) : edited);
    }
  }
  return at(a.length, b.length);
}
