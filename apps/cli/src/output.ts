/** What commands print: aligned tables and sentences for people, one JSON value for programs. */

import type { Condition } from "@bulkhead/api/conditions";
import { howToFix, type Refusal } from "@bulkhead/core/fleet";
import { ago as agoText } from "@bulkhead/core/format";
import { InvalidArgumentError } from "commander";
import { writeLine } from "./terminal.ts";

/** Columns are as wide as their widest cell; the last one is not padded. */
export function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const widths = head.map((title, column) =>
    Math.max(title.length, ...rows.map((row) => row[column]?.length ?? 0)),
  );
  const line = (cells: readonly string[]) =>
    cells
      .map((cell, column) => cell.padEnd(widths[column] ?? 0))
      .join("  ")
      .trimEnd();
  return [line(head.map((title) => title.toUpperCase())), ...rows.map(line)].join("\n");
}

/** A refusal as four lines: what, why, what to do, which objects. */
export function refusalText(refusal: Refusal): string {
  const mark = refusal.severity === "error" ? "refused" : "warning";
  return [
    `${mark} ${refusal.rule}: ${refusal.message}`,
    `  Why:        ${refusal.reason}`,
    `  ${howToFix} ${refusal.cure}`,
    `  On:         ${refusal.objects.map(({ kind, name }) => `${kind} ${name}`).join(", ")}`,
  ].join("\n");
}

/** Prints `value` as JSON, or what `text` makes of it. */
export function print<T>(json: boolean, value: T, text: (value: T) => string): void {
  writeLine(json ? JSON.stringify(value, null, 2) : text(value));
}

/** "12 s ago", "3 min ago"; null = "never". */
export function ago(at: number | null, now = Date.now()): string {
  return at === null ? "never" : agoText(at, now);
}

/** Local time, which sorts: 2026-12-22 02:13:05. */
export function timeText(at: number): string {
  return new Date(at).toLocaleString("sv-SE");
}

/** Reads `--limit` of a list. */
export function listLimit(text: string): number {
  const value = /^[0-9]{1,3}$/.test(text) ? Number(text) : 0;
  if (value >= 1 && value <= 500) return value;
  throw new InvalidArgumentError("Write a number from 1 to 500.");
}

/** A state that needs a word: "Degraded: web-2 does not report." Nothing when all is well. */
export function conditionLine({ word, why }: Condition): string[] {
  return why === null ? [] : [`${word}: ${why}`];
}
