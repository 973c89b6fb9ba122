/** Computes and applies the difference between two JSON snapshots, so that the console need not receive a full snapshot each time. */
import { getOwn } from "@bulkhead/core/fleet";

/**
 * `[value]` replaces the value, and `[]` deletes the field. An object holds changes by field name or list index. Null means
 * unchanged.
 */
export type Change = readonly unknown[] | { readonly [key: string]: Change } | null;

/** Returns true for a difference that can be deferred to a later change. */
export type IsMinor = (field: string, before: unknown, after: unknown) => boolean;

type Fields = Record<string, unknown>;

export function diffJson(before: unknown, after: unknown, isMinor: IsMinor = () => false): Change {
  if (Object.is(before, after)) return null;
  if (!isBranch(before) || !isBranch(after) || !haveSameShape(before, after)) return [after];
  const changes: Record<string, Change> = {};
  let isChanged = false;
  const note = (key: string, change: Change) => {
    if (change === null) return;
    changes[key] = change;
    isChanged = true;
  };
  for (const [key, value] of Object.entries(after)) {
    if (value === undefined) continue;
    const old = getOwn(before, key);
    if (old === undefined) note(key, [value]);
    else if (old !== value && !isMinor(key, old, value)) note(key, diffJson(old, value, isMinor));
  }
  for (const key of Object.keys(before))
    if (getOwn(before, key) !== undefined && getOwn(after, key) === undefined) note(key, []);
  return isChanged ? changes : null;
}

const isBranch = (value: unknown): value is Fields => typeof value === "object" && value !== null;

/** True for two objects or two lists. A list that got shorter is sent in full. */
function haveSameShape(before: Fields, after: Fields): boolean {
  if (!Array.isArray(before)) return !Array.isArray(after);
  return Array.isArray(after) && after.length >= before.length;
}

/** Unchanged parts keep their object identity. */
export function applyChange<T>(before: T, change: Change): T {
  if (change === null) return before;
  if (Array.isArray(change)) return change[0] as T;
  const after = (Array.isArray(before) ? [...(before as unknown[])] : { ...before }) as Fields;
  for (const [key, inner] of Object.entries(change as Record<string, Change>)) {
    if (Array.isArray(inner) && inner.length === 0) delete after[key];
    else after[key] = applyChange(getOwn(after, key), inner);
  }
  return after as T;
}
