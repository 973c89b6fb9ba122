/** Turns journal entries, which can contain anything, into lines that are safe to show. */
import { escapeControls, type LogLine, mask, type OutsideText } from "@bulkhead/core/fleet";
import type { Masker } from "@bulkhead/core/secrets";
import type { JournalEntry } from "@bulkhead/protocol";

/** The widths of the base64 lines in PEM and OpenSSH keys. */
const keyLineLengths = [64, 70];

export function logLines(entries: readonly JournalEntry[], masked: Masker): LogLine[] {
  /** The programs that are in the middle of printing a private key. */
  const inKey = new Set<string>();
  return entries.map((entry) => {
    const { at, source, isCut } = entry;
    const { level, message } = parsed(entry);
    // Colors would separate a secret from its name.
    const text = message.replace(/\p{Cc}\[[\d;]*m/gu, "");
    const isKey = /^[\w+/]+=*$/.test(text) && (inKey.has(source) || keyLineLengths.includes(text.length));
    if (isKey || text.endsWith("PRIVATE KEY-----")) inKey.add(source);
    else inKey.delete(source);
    const maskLine: Masker = (line) => masked(line, source === "bulkhead-agent" ? "bulkhead" : "other");
    return {
      at,
      level,
      source: escapeControls(masked(source, "bulkhead")),
      message: safeLine(isKey ? mask : text, maskLine, isCut),
    };
  });
}

/** Masks first, because escapes would hide a secret that contains a control character. */
export function safeLine(text: string, masked: Masker, isCut = false): OutsideText {
  const safe = escapeControls(masked(text), "\n\t");
  // The start of a secret is not recognized, so the last word of a cut message goes too.
  return (isCut ? `${safe.replace(/\S{1,200}$/, "").trimEnd()} [cut]` : safe) as OutsideText;
}

/** A message followed by `name=value` for each field. */
export function withFields(message: string, fields: Record<string, unknown>): string {
  const textOf = (value: unknown) =>
    typeof value === "string" && /^[^\s"]+$/.test(value) ? value : JSON.stringify(value);
  const given = Object.entries(fields).filter(([, value]) => value !== undefined);
  return [message, ...given.map(([name, value]) => `${name}=${textOf(value)}`)].join(" ");
}

/** The agent logs JSON with its own levels, which the journal stores as text with the default priority. */
function parsed({ source, priority, message }: JournalEntry): Pick<LogLine, "level"> & { message: string } {
  const record = source === "bulkhead-agent" ? jsonObject(message) : {};
  const { level, msg, time: _time, pid: _pid, hostname: _hostname, name: _name, ...fields } = record;
  if (typeof level !== "number" || typeof msg !== "string")
    return {
      level: priority <= 3 ? "error" : priority === 4 ? "warning" : priority <= 6 ? "info" : "debug",
      message,
    };
  return {
    level: level >= 50 ? "error" : level >= 40 ? "warning" : level >= 30 ? "info" : "debug",
    message: withFields(msg, fields),
  };
}

/** Empty if the text is something else. */
function jsonObject(text: string): Record<string, unknown> {
  try {
    return { ...(JSON.parse(text) as object) };
  } catch {
    return {};
  }
}
