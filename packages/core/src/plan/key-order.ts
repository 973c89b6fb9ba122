/** PostgreSQL does not preserve the order of keys in a stored intent, but address lists and messages depend on it. */
import { isRecord } from "../fleet/index.ts";

/** A copy of `stored` whose keys are in the order that they have in `model`, at every depth. */
export function orderedLike<T>(stored: T, model: unknown): T {
  if (Array.isArray(stored) && Array.isArray(model))
    return stored.map((item: unknown, at) => orderedLike(item, model[at])) as T;
  if (!isRecord(stored) || !isRecord(model)) return stored;
  const keys = new Set([...Object.keys(model), ...Object.keys(stored)]);
  const entries = [...keys]
    .filter((key) => Object.hasOwn(stored, key))
    .map((key) => [key, orderedLike(stored[key], model[key])]);
  return Object.fromEntries(entries) as T;
}
