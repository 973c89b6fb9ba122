/** Parses Pacemaker durations such as "5", "5s", "2min" and "100ms". */
import { getOwn } from "../../fleet/records.ts";

const factors: Record<string, number> = {
  ms: 1,
  msec: 1,
  "": 1000,
  s: 1000,
  sec: 1000,
  m: 60_000,
  min: 60_000,
  h: 3_600_000,
  hr: 3_600_000,
};

/** Returns milliseconds, or null if the duration is invalid. */
export function parsePacemakerDuration(text: string): number | null {
  const [, digits, unit = ""] = /^\s*(\d+)\s*([a-z]*)\s*$/i.exec(text) ?? [];
  const factor = getOwn(factors, unit.toLowerCase());
  return digits === undefined || factor === undefined ? null : Number(digits) * factor;
}
