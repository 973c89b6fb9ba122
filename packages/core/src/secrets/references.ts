/**
 * References to named secrets. A fleet file has `${secret:NAME}`. The planner pins it to one value, such as `${secret:NAME@2}`, so a new
 * value changes the policy like any other edit. The agent replaces the pinned reference with the value from its sealed bundle.
 */

import { fnv1a } from "../fleet/fnv1a.ts";
import { getOwn } from "../fleet/records.ts";
import { secretReference } from "../fleet/secret-reference.ts";
import { forEachString, mapStrings, type StringLocation } from "./strings.ts";

const nameSource = "[A-Za-z][\\w.-]{0,62}";
export const secretNamePattern = new RegExp(`^${nameSource}$`);
const reference = new RegExp(`\\$\\{secret:((?:[\\w-]{1,63}/)?${nameSource}@\\d{1,9}|${nameSource})\\}`, "g");

/** The secret that holds the connection string of a database that Bulkhead has created. A name that is too long ends in its hash. */
export function connectionSecretName(pair: string, group: string, database: string): string {
  const name = `database.${pair}.${group}.${database}`;
  if (secretNamePattern.test(name)) return name;
  return `${name.replace(/[^\w.-]/g, "_").slice(0, 54)}-${fnv1a(name).toString(16)}`;
}

export interface SecretVersion {
  name: string;
  /** The lowercase name of the only cluster or pair that may use it. Null for a fleet-wide secret. */
  cluster: string | null;
  version: number;
}

/** Identifies one value, such as `ipmi@2` or `data/ipmi@1`. */
export function secretId({ name, cluster, version }: SecretVersion): string {
  return `${cluster === null ? "" : `${cluster}/`}${name}@${version}`;
}

export { secretReference };

export const isSecretId = (target: string): boolean => target.includes("@");

export const secretNameOf = (target: string): string => target.replace(/^.*\/|@.*$/g, "");

/** The names or IDs that a string refers to. */
export function referencesIn(text: string): string[] {
  return [...text.matchAll(reference)].map(([, target = ""]) => target);
}

export const withoutReferences = (text: string): string => text.replace(reference, "");

export const takesReferences = ({ kind }: StringLocation): boolean =>
  ["parameter", "command", "argument"].includes(kind);

/** The secret names in an intent, or the secret IDs in a policy. */
export function secretsUsedBy(part: unknown): string[] {
  const targets = new Set<string>();
  forEachString(part, (text, place) => {
    if (takesReferences(place)) for (const target of referencesIn(text)) targets.add(target);
  });
  return [...targets];
}

/** Replaces each secret name with its versioned ID. `ids` is keyed by name. */
export function pinSecrets<T>(part: T, ids: ReadonlyMap<string, string>): T {
  return mapStrings(part, (text, place) =>
    takesReferences(place)
      ? text.replace(reference, (_, name: string) => secretReference(ids.get(name) ?? name))
      : text,
  );
}

/** Substitutes the values, keyed by ID, and leaves unknown references unchanged. Values in a command line are shell-escaped. */
export function resolveSecrets<T>(part: T, values: Readonly<Record<string, string>>): T {
  return mapStrings(part, (text, place) => {
    if (!takesReferences(place)) return text;
    return text.replace(reference, (whole, id: string, at: number) => {
      const value = isSecretId(id) ? getOwn(values, id) : undefined;
      if (value === undefined) return whole;
      return place.kind === "command" ? escapes[openQuote(text.slice(0, at))](value) : value;
    });
  });
}

const escapes = {
  none: (value: string) => value.replace(/[^\w\u0080-\uffff]/g, "\\$&"),
  single: (value: string) => value.replaceAll("'", "'\\''"),
  double: (value: string) => value.replace(/["$\\`]/g, "\\$&"),
};

/** The quote that is open at the end of a shell command line. */
function openQuote(line: string): keyof typeof escapes {
  const rest = line.replace(/\\.|'[^']*'|"(?:\\.|[^"\\])*"|(['"].*)/gs, "$1");
  if (rest.includes("'") && !rest.slice(0, rest.indexOf("'")).includes('"')) return "single";
  return rest.includes('"') ? "double" : "none";
}

/** Every way in which `resolveSecrets` can write a value. */
export function escapedForms(value: string): string[] {
  return [...new Set([value, ...Object.values(escapes).map((escaped) => escaped(value))])];
}
