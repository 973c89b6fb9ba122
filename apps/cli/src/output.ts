/** Output helpers: aligned tables and text for people, a single JSON value for scripts. */

import type { FleetSnapshot } from "@bulkhead/api";
import { machineState, placeCondition, servicesIn } from "@bulkhead/api/conditions";
import { type ConflictingUse, escapeControls, howToFix, type Refusal } from "@bulkhead/core/fleet";
import { ago as agoText, duration } from "@bulkhead/core/format";
import { fittedTable, plainTable } from "./layout.ts";
import { fitted, terminalWidth, writeLine } from "./terminal.ts";

export function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const width = terminalWidth();
  return width === null ? plainTable(head, rows) : fittedTable(head, rows, width);
}

/** Formats a refusal with its message, reason, fix and affected objects. A conflict shows its two uses instead of the objects. */
export function refusalText({
  severity,
  rule,
  message,
  reason,
  cure,
  objects,
  conflict,
  line,
}: Refusal): string {
  const place = objects.map(({ kind, name }) => `${kind} ${name}`).join(", ") + lineText(line);
  return [
    `${severity === "error" ? "refused" : "warning"} ${rule}: ${message}`,
    ...(conflict?.uses.map(useText) ?? []),
    `  Why:        ${reason}`,
    `  ${howToFix} ${cure}`,
    ...(conflict || place === "" ? [] : [`  On:         ${place}`]),
  ].join("\n");
}

function useText({ tier, role, isNew, line }: ConflictingUse): string {
  const place = tier === null ? "" : `${tier === "wlbs" ? "front" : "back"} tier, `;
  return `  ${isNew ? "New:       " : "In use:    "} ${place}${role}${lineText(line)}`;
}

const lineText = (line: number | undefined): string => (line === undefined ? "" : ` (line ${line})`);

/** Prints `value` as JSON, or formatted by `text`. */
export function print<T>(json: boolean, value: T, text: (value: T) => string): void {
  writeLine(json ? JSON.stringify(value, null, 2) : text(value));
}

/** Like `print`, but wraps long lines on a terminal. Not for files, tokens or a program's output. */
export function printReport<T>(json: boolean, value: T, text: (value: T) => string): void {
  print(json, value, () => fitted(text(value)));
}

/** A machine's one state, in the lowercase of the other states in tables. */
export function machineWord(fleet: FleetSnapshot, node: string): string {
  return machineState(fleet, node).word.toLowerCase();
}

/** Formats a time as "12 s ago" or "3 min ago", and null as "never". */
export function ago(at: number | null, now = Date.now()): string {
  return at === null ? "never" : agoText(at, now);
}

/** Formats local time in a sortable form: 2026-12-22 02:13:05. */
export function timeText(at: number): string {
  return new Date(at).toLocaleString("sv-SE");
}

export type ServicesAt = Pick<FleetSnapshot, "at" | "services">;

/** For example "state: down for 51 s", and then the reason. */
export function stateLines(place: string, { services, at }: ServicesAt): string[] {
  const [worst] = servicesIn(services, place);
  const { why } = placeCondition(services, place);
  if (!worst) return [];
  return [
    `state: ${worst.state} for ${duration(at - worst.since)}`,
    ...(why === null ? [] : [escapeControls(why)]),
  ];
}
