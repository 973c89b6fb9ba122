/** Formats policy values for plans and displays. The output is part of the plan hash, so its wording must not change. */
import { type Field, policyFields } from "./field.ts";
import { hasDefault, isWritten, valueIn } from "./values.ts";

interface Change {
  before: object;
  after: object;
}

/** The fields that a fleet file would list, on one line: "protocol tcp, affinity single, extended affinity 20 min". */
export function summarizeFields(fields: readonly Field[], values: object): string {
  return properties(
    policyFields(fields).filter((field) => isWritten(field, values)),
    values,
  )
    .map(({ term, text }) => `${inSentence(term)} ${text}`)
    .join(", ");
}

/** A setting whose formatted values differ. */
export type ValueChange = { title: string; from: string; to: string };

export function fieldChanges(fields: readonly Field[], change: Change): ValueChange[] {
  return policyFields(fields).flatMap((field) => {
    const text = (values: object): string => fieldText(field, valueIn(field, values));
    const [from, to] = [text(change.before), text(change.after)];
    return from === to ? [] : { title: inSentence(field.title), from, to };
  });
}

/** Each field with its formatted value, for a property list. */
export function properties(
  fields: readonly Field[],
  values: object,
): { name: string; term: string; text: string; isDefault: boolean }[] {
  return policyFields(fields).map((field) => ({
    name: field.name,
    term: field.title,
    text: fieldText(field, valueIn(field, values)),
    isDefault: hasDefault(field, values),
  }));
}

/** Formats a field's value, for example "20 min", "yes" or "none". */
export function fieldText(field: Field, value: unknown): string {
  if (field.text && value !== null) return field.text(value);
  const text = valueText(value);
  if (text === "none") return field.empty ?? text;
  return field.unit === undefined ? text : `${text} ${field.unit}`;
}

/** Formats any policy value. */
export function valueText(value: unknown): string {
  if (value === null || value === undefined || value === "") return "none";
  if (Array.isArray(value)) return value.length === 0 ? "none" : value.join(", ");
  if (typeof value === "boolean") return value ? "yes" : "no";
  if (typeof value === "string") return value;
  if (typeof value !== "object") return JSON.stringify(value);
  // Sort the keys, because the database returns them in a different order than the file has.
  const pairs = Object.entries(value)
    .map(([name, part]) => `${name} ${typeof part === "object" ? valueText(part) : String(part)}`)
    .sort();
  return pairs.length === 0 ? "none" : pairs.join(", ");
}

/** Lowercases a title for use mid-sentence: "Mount options" becomes "mount options", but "DNS server" is unchanged. */
export function inSentence(title: string): string {
  return /^[A-Z][a-z]/.test(title) ? title.charAt(0).toLowerCase() + title.slice(1) : title;
}
