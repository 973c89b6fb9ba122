/**
 * Reads the reports of released agents as raw text. Agent 0.1 sends only full reports, and comparing them costs a tenth as much as parsing
 * them. Agents up to 0.4 send `{"type":"figures","at":1700000000000,"changed":"17=4 23=0.5"}`, which counts the runs of digits in the text.
 */
import { numberPattern, type ShortReport } from "./short-reports.ts";

/** Matches only WLBS reports. Pair reports are always parsed, because there an unchanged timestamp is significant. */
const headerPattern = /^\{"type":"status","at":(\d+),"status":\{"service":"wlbs",/;
const stampPattern = /"stamp":\{[^}]*\}\}$/;
const stampLengthMax = 400;

export interface StatusHeader {
  /** According to the node's clock. */
  sentAt: number;
  /** The raw text of the host's cluster, state, cause and epoch, and of the report's stamp. */
  standing: string;
}

/** Returns null for any other message. */
export function readStatusHeader(text: string): StatusHeader | null {
  const found = headerPattern.exec(text);
  const end = found ? text.indexOf('"members":', found[0].length) : -1;
  if (!found || end < 0) return null;
  const stamp = text.slice(-stampLengthMax).match(stampPattern)?.[0] ?? "";
  return { sentAt: Number(found[1]), standing: text.slice(found[0].length, end) + stamp };
}

const short = /^\{"type":"figures","at":(\d{1,15}),"changed":"([\d.= ]*)"\}$/;

/** Returns null for any other message. */
export function readReleasedShortReport(text: string): ShortReport | null {
  const found = short.exec(text);
  return found && { sentAt: Number(found[1]), expand: (full) => expandReport(full, found[2] ?? "") };
}

function expandReport(full: string, changed: string): string {
  const given = new Map(
    Array.from(changed.matchAll(/(?:^| )(\d+)=([\d.]+)/g), ([, position, value]) => [
      Number(position),
      value,
    ]),
  );
  let position = 0;
  return full.replace(numberPattern, (value) => given.get(position++) ?? value);
}
