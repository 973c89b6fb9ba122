/** Explains a duration such as `5m` in a field that takes a plain number. The suffix of the field name gives the unit. */

import { getOwn } from "@bulkhead/core/fleet";
import type { ErrorText } from "./lookalike-characters.ts";

const units: readonly { end: string; ms: number; name: string }[] = [
  { end: "Ms", ms: 1, name: "milliseconds" },
  { end: "Min", ms: 60_000, name: "minutes" },
  { end: "Hours", ms: 3_600_000, name: "hours" },
  { end: "S", ms: 1000, name: "seconds" },
];

const unitFactors: Record<string, number> = {
  ms: 1,
  s: 1000,
  sec: 1000,
  seconds: 1000,
  m: 60_000,
  min: 60_000,
  minutes: 60_000,
  h: 3_600_000,
  hours: 3_600_000,
  d: 86_400_000,
  days: 86_400_000,
};

export function explainDuration(field: string, text: string): ErrorText | null {
  const [, count, word = ""] = /^(\d+(?:\.\d+)?)\s*([a-z]+)$/i.exec(text) ?? [];
  const unit = units.find(({ end }) => field.endsWith(end));
  const factor = getOwn(unitFactors, word.toLowerCase());
  if (count === undefined || unit === undefined || factor === undefined) return null;
  const value = (Number(count) * factor) / unit.ms;
  return {
    message: `${field} takes a number of ${unit.name}, not ${text}`,
    fix: Number.isInteger(value) ? `Write ${value}.` : `Write a whole number of ${unit.name}.`,
  };
}
