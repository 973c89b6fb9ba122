/**
 * Three-way comparison of an edited intent with what others have deployed in the meantime. Finds the changes that the edit would
 * revert, and merges both sets of changes.
 */
import { getOwn, isSameJson } from "../fleet/index.ts";
import type { Intent } from "./types.ts";

export interface Versions {
  /** The version that the edit started from. */
  base: Intent;
  /** The version that is deployed now. */
  inForce: Intent;
  wanted: Intent;
}

/** Another person's change that the edit would revert. */
export interface RevertedChange {
  /** The path in the fleet file, such as `wlbs.web.rules.http.weights`. */
  path: string;
  /** The edit changes the same value differently, so the two cannot be merged. */
  isConflict: boolean;
}

export function revertedChanges({ base, inForce, wanted }: Versions): RevertedChange[] {
  return revertedAt("", [base, inForce, wanted]);
}

/** If both sides changed the same value, the edit wins. */
export function mergeIntents({ base, inForce, wanted }: Versions): Intent {
  return mergeAt([base, inForce, wanted]) as Intent;
}

type Triple = [base: unknown, inForce: unknown, wanted: unknown];

function revertedAt(path: string, three: Triple): RevertedChange[] {
  const [base, inForce, wanted] = three;
  if (isSameJson(base, inForce) || isSameJson(inForce, wanted)) return [];
  const parts = partsOfAll(three);
  if (parts === null) return [{ path, isConflict: !isSameJson(base, wanted) }];
  return namesOf(parts).flatMap((name) =>
    revertedAt(path === "" ? name : `${path}.${name}`, at(parts, name)),
  );
}

function mergeAt(three: Triple): unknown {
  const [base, inForce, wanted] = three;
  if (isSameJson(base, inForce)) return wanted;
  if (isSameJson(base, wanted) || isSameJson(inForce, wanted)) return inForce;
  const parts = partsOfAll(three);
  if (parts === null) return wanted;
  const merged = namesOf(parts).flatMap((name): [string, unknown][] => {
    const value = mergeAt(at(parts, name));
    return value === undefined ? [] : [[name, value]];
  });
  return Array.isArray(wanted) ? merged.map(([, value]) => value) : Object.fromEntries(merged);
}

type Parts = [Record<string, unknown>, Record<string, unknown>, Record<string, unknown>];

const at = (parts: Parts, name: string) => parts.map((each) => getOwn(each, name)) as Triple;

const namesOf = ([base, inForce, wanted]: Parts) => [
  ...new Set([...Object.keys(inForce), ...Object.keys(wanted), ...Object.keys(base)]),
];

/** Returns null for a value that is merged as a whole. */
function partsOfAll(three: Triple): Parts | null {
  const parts = three.map(partsOf);
  return parts.every((each) => each !== null) ? (parts as Parts) : null;
}

/** Lists of named items, such as resources, are merged by name. */
function partsOf(value: unknown): Record<string, unknown> | null {
  if (typeof value !== "object" || value === null) return null;
  if (!Array.isArray(value)) return value as Record<string, unknown>;
  const named = value.map((each: unknown): [string, unknown] | null =>
    typeof each === "object" && each !== null && "name" in each ? [String(each.name), each] : null,
  );
  return named.length > 0 && named.every((each) => each !== null) ? Object.fromEntries(named) : null;
}
