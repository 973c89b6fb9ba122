/**
 * The single definition of a valid name. Enrollment, the fleet file, commands, forms and adoption all use it, so a name that works in
 * one works in all of them. To look up an existing object, use `findName` instead of validating the name.
 *
 * The limits come from the programs that receive the names. A node name replaces `uname -n` in corosync.conf and in the CIB, so it
 * must be a host name (RFC 1123). Group and resource names become XML IDs, which start with a letter and use a dot between group and
 * resource. Commands use the forms CLUSTER:HOST and PAIR:GROUP/RESOURCE.
 */

/**
 * `node`: machines. `cluster`: clusters, pairs, port rules and networks. `object`: groups, resources and anti-affinity classes.
 * `pacemakerId`: adopted resources, which cannot be renamed without a restart.
 */
export type NameKind = "node" | "cluster" | "object" | "pacemakerId";

interface NameRule {
  pattern: string;
  lengthMax: number;
  /** The allowed characters, for messages. */
  allowed: string;
  invalidCharacter: RegExp;
  example: string;
}

const label = "[A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?";
const word = {
  lengthMax: 63,
  allowed: "letters, digits, hyphens and underscores",
  invalidCharacter: /[^A-Za-z0-9_-]/,
};

/** `pattern` is a regular expression without flags, so that it also works in JSON Schema. */
export const nameRules: Readonly<Record<NameKind, NameRule>> = {
  node: {
    // A name that ends in a numeric label would be mistaken for an IPv4 address.
    pattern: `^(?!.*\\.[0-9]+$)${label}(\\.${label})*$`,
    // The maximum that fits in a policy and in a heartbeat.
    lengthMax: 128,
    allowed: "letters, digits, hyphens and dots",
    invalidCharacter: /[^A-Za-z0-9.-]/,
    example: "web-1",
  },
  cluster: { ...word, pattern: "^[A-Za-z0-9]([A-Za-z0-9_-]{0,61}[A-Za-z0-9])?$", example: "web" },
  object: { ...word, pattern: "^[A-Za-z]([A-Za-z0-9_-]{0,61}[A-Za-z0-9])?$", example: "sql" },
  pacemakerId: {
    pattern: "^(?!__proto__$)[A-Za-z_][A-Za-z0-9_.-]*$",
    lengthMax: 128,
    allowed: "letters, digits, dots, hyphens and underscores",
    invalidCharacter: /[^A-Za-z0-9_.-]/,
    example: "sql",
  },
};

/** Why a name is invalid, and what to use instead. */
export interface NameProblem {
  /** A clause without a final period. */
  message: string;
  fix: string;
}

/** Returns null if the name is valid. Does not check whether it is already taken. */
export function nameProblem(kind: NameKind, name: string): NameProblem | null {
  if (isName(kind, name)) return null;
  const { example } = nameRules[kind];
  const better = suggestName(kind, name);
  return {
    message: `${name.trim() === "" ? "an empty string" : name} is not a valid name: ${reason(kind, name)}`,
    fix: better === null ? `Use a name such as ${example}.` : `Use ${better}.`,
  };
}

function isName(kind: NameKind, name: string): boolean {
  const { pattern, lengthMax } = nameRules[kind];
  return name.length <= lengthMax && new RegExp(pattern).test(name);
}

function reason(kind: NameKind, name: string): string {
  const { allowed: has, lengthMax, invalidCharacter: stranger } = nameRules[kind];
  const invalid = stranger.exec(name)?.[0];
  if (invalid !== undefined) return `it contains ${characterText(invalid)}; use only ${has}`;
  if (name === "") return `use ${has}`;
  if (name.length > lengthMax) return `it has ${name.length} characters, and the limit is ${lengthMax}`;
  if (kind === "object" && /^[0-9]/.test(name))
    return "it must begin with a letter, because it becomes an ID in Pacemaker";
  if (kind !== "node") return "it must begin and end with a letter or digit";
  if (/\.[0-9]+$/.test(name)) return "it ends in a number, so it looks like an IP address";
  if (name.split(".").some((part) => part.length > 63))
    return "each part of a host name can have at most 63 characters";
  return "each part of a host name must begin and end with a letter or digit";
}

function characterText(character: string): string {
  if (character === " ") return "a space";
  if (character === "_") return "an underscore";
  return /\p{C}|\s/u.test(character) ? "an invisible character" : `the character ${character}`;
}

/** The closest valid name, or null if there is no reasonable one. */
export function suggestName(kind: NameKind, name: string): string | null {
  const { invalidCharacter: stranger, lengthMax } = nameRules[kind];
  // An IP address is not a misspelled name.
  if (kind === "node" && /^[0-9.]+$/.test(name)) return null;
  const plain = name.normalize("NFKD").replace(/\p{M}/gu, "");
  const joined = plain.replace(new RegExp(stranger.source, "g"), "-").replace(/-{2,}/g, "-");
  const trimmed = joined
    .split(".")
    .map((part) => part.slice(0, 63).replace(/^[-_]+|[-_]+$/g, ""))
    .filter((part) => part !== "")
    .join(".");
  const led = kind === "object" && /^[0-9]/.test(trimmed) ? `n${trimmed}` : trimmed;
  const short = led.slice(0, lengthMax).replace(/[-_.]+$/, "");
  return isName(kind, short) ? short : null;
}

/** Names are case-insensitive, as they are in DNS and in Pacemaker's node lookup. */
export function isSameName(a: string, b: string): boolean {
  return a.toLowerCase() === b.toLowerCase();
}

/** Finds the exact match, or else the only case-insensitive match. Returns the name as spelled in `names`, or null. */
export function findName(names: readonly string[], wanted: string): string | null {
  if (names.includes(wanted)) return wanted;
  const [found, ...others] = names.filter((name) => isSameName(name, wanted));
  return found === undefined || others.length > 0 ? null : found;
}

/** For "did you mean" hints: finds a name that differs only in hyphens, underscores or the domain. */
export function similarName(names: readonly string[], wanted: string): string | null {
  const key = (name: string) => (name.toLowerCase().split(".")[0] ?? "").replace(/[-_ ]/g, "");
  return findName(names, wanted) ?? names.find((name) => key(name) === key(wanted)) ?? null;
}

/** Finds case-insensitive duplicates, each with the earlier name that it repeats. */
export function duplicateNames(names: readonly string[]): { name: string; earlier: string }[] {
  const taken = new Map<string, string>();
  return names.flatMap((name) => {
    const earlier = taken.get(name.toLowerCase());
    if (earlier === undefined) taken.set(name.toLowerCase(), name);
    return earlier === undefined ? [] : [{ name, earlier }];
  });
}

let collator: Intl.Collator | undefined;

/**
 * The order in which people expect names: shop-2 before shop-10, in any case. It is for display only. Policies, plans and the CIB
 * keep their order, because it is part of their hashes.
 */
export function compareNames(a: string, b: string): number {
  // Created lazily, because it loads locale data that most commands never need.
  collator ??= new Intl.Collator("en", { numeric: true });
  return collator.compare(a, b);
}
