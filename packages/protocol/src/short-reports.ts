/**
 * A host's report is up to 12 kB, and in steady state only a few of its numbers change. The agent
 * sends just those: `{"type":"changes","at":1700000000000,"positions":[17,23],"values":[4,0.5]}`. A position counts the numbers and
 * strings in this link's last full report, so the controller needs only the newest short one.
 */
import type { ToController } from "./link.ts";

type Value = number | string;
type StatusFrame = Extract<ToController, { type: "status" }>;

export interface ShortReport {
  sentAt: number;
  /** Applies the changes to the last full report. The result must still be validated. */
  expand(full: string): string;
}

export const isStatus = (text: string): boolean => text.startsWith('{"type":"status"');

/** Makes strings equal that differ only in numbers, such as an age or a count. */
export const maskNumbers = (text: string): string => text.replace(/[\d.]+/g, "0");

/** Replaces each number and string in place, in the order of their positions. */
function replaceValues(data: object, replace: (value: Value) => unknown): object {
  const members = data as Record<string, unknown>;
  for (const key of Object.keys(members)) {
    const value = members[key];
    if (typeof value === "number" || typeof value === "string") members[key] = replace(value);
    else if (typeof value === "object" && value !== null) replaceValues(value, replace);
  }
  return data;
}

/** The agent's side. Use one per connection. */
export class ReportShortener {
  #lastFull: { outline: string; values: Value[] } | null = null;

  /** Returns any other message unchanged, and also a pair's report, in which an unchanged timestamp is significant. */
  shorten(text: string): string {
    if (!isStatus(text)) return text;
    // A pair's report need not be parsed.
    const frame = text.includes('"service":"wlbs"') ? (JSON.parse(text) as StatusFrame) : null;
    if (frame?.status.service !== "wlbs") {
      this.#lastFull = null;
      return text;
    }
    const { at, status, stamp } = frame;
    // The numbers in these are not metrics.
    const { cluster, hostId, interface: nic, cause, epoch, convergenceCount, since, joinedAt } = status.wlbs;
    const state = JSON.stringify([
      cluster,
      hostId,
      nic,
      cause,
      epoch,
      convergenceCount,
      since,
      joinedAt,
      stamp,
    ]);
    const values: Value[] = [];
    replaceValues(frame, (value) => {
      values.push(value);
      return typeof value === "string" ? maskNumbers(value) : 0;
    });
    const [outline, full] = [state + JSON.stringify(frame), this.#lastFull];
    if (full?.outline !== outline) {
      this.#lastFull = { outline, values };
      return text;
    }
    const positions = [...values.keys()].filter((position) => values[position] !== full.values[position]);
    return JSON.stringify({ type: "changes", at, positions, values: positions.map((one) => values[one]) });
  }
}

/** Returns null for any other message, and for a malformed one. */
export function readShortReport(text: string): ShortReport | null {
  if (!text.startsWith('{"type":"changes"')) return null;
  try {
    const { at, positions, values } = JSON.parse(text) as Record<string, unknown>;
    if (typeof at !== "number" || !Number.isSafeInteger(at) || at < 0) return null;
    if (!Array.isArray(positions) || !Array.isArray(values)) return null;
    return { sentAt: at, expand: (full) => withChanges(full, positions, values) };
  } catch {
    return null;
  }
}

function withChanges(full: string, positions: readonly unknown[], values: readonly unknown[]): string {
  let [position, next] = [0, 0];
  const changed = (value: Value): unknown => (positions[next] === position++ ? values[next++] : value);
  try {
    return JSON.stringify(replaceValues(JSON.parse(full) as object, changed));
  } catch {
    // Malformed or nested too deeply. The caller's validation refuses an empty report.
    return "";
  }
}
