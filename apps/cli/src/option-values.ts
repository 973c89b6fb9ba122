/** Parses the numbers, durations and times of options. Each parser throws InvalidArgumentError. */
import { parseTimeSpan, timeExamples } from "@bulkhead/core/audit";
import { durationHint, readSeconds } from "@bulkhead/core/fleet";
import { InvalidArgumentError } from "commander";

function invalid(hint: string): never {
  throw new InvalidArgumentError(hint);
}

export function countParser(max: number, expected = `a number from 1 to ${max}`): (text: string) => number {
  return (text) => {
    const value = Number(text);
    return Number.isInteger(value) && value >= 1 && value <= max ? value : invalid(`Expected ${expected}.`);
  };
}

export const parseLimit = countParser(500);

/** Parses `60`, `60s`, `5m` or `2h` into seconds, from 1 s to 24 h. */
export const parseDuration = (text: string): number => readSeconds(text) ?? invalid(durationHint);

/** A day or minute means its start as `from`, and its end as `until`. */
export function timeParser(edge: "from" | "until"): (text: string) => number {
  return (text) =>
    Math.max(
      0,
      parseTimeSpan(text, Date.now())?.[edge] ?? invalid(`Expected a time such as ${timeExamples}.`),
    );
}
