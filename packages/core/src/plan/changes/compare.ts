/** Compares the fields and lists of two policies. */
import { type Field, fieldChanges } from "../../fleet/index.ts";
import { type Change, change } from "./change.ts";

export function changedFields(fields: readonly Field[], before: object, after: object): Change[] {
  return fieldChanges(fields, { before, after }).map((values) => change("value", values));
}

/** The items for which `others` has none with the same `key`. */
export function missingFrom<T>(others: readonly T[], items: readonly T[], key: keyof T): T[] {
  const present = new Set(others.map((other) => other[key]));
  return items.filter((item) => !present.has(item[key]));
}

/** Each item of `after`, preceded by the one of `before` with the same `key`. */
export function withFormer<T>(before: readonly T[], after: readonly T[], key: keyof T): [T | undefined, T][] {
  const former = new Map(before.map((item) => [item[key], item]));
  return after.map((item) => [former.get(item[key]), item]);
}
