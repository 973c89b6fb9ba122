/** Parses PostgreSQL's log in its text format, with any `log_line_prefix` that has a timestamp. */
import { type JournalEntry, logMessageBytesMax } from "@bulkhead/protocol";

const timestamp = /(\d{4}-\d\d-\d\d) (\d\d:\d\d:\d\d(?:\.\d{3})?) ([A-Za-z]+|[+-]\d{2,4})\b:? ?/;
const severity =
  /\b(PANIC|FATAL|ERROR|WARNING|NOTICE|LOG|INFO|DEBUG|DETAIL|HINT|CONTEXT|STATEMENT|QUERY|LOCATION): {2}/;
/** The severities that are missing here add to the entry before them, and share its priority. */
const priorities: Record<string, number> = {
  PANIC: 2,
  FATAL: 3,
  ERROR: 3,
  WARNING: 4,
  NOTICE: 5,
  LOG: 6,
  INFO: 6,
  DEBUG: 7,
};

/** An abbreviation such as CST is ambiguous. `initdb` chooses the machine's time zone, so that is assumed. */
function timeOf([, day, time, zone = ""]: RegExpExecArray): number {
  if (/^(UTC|GMT)$/.test(zone)) return Date.parse(`${day}T${time}Z`);
  const offset = /^[+-]/.test(zone) ? `${zone.slice(0, 3)}:${zone.slice(3) || "00"}` : "";
  return Date.parse(`${day}T${time}${offset}`);
}

/**
 * Oldest first. A line without a timestamp, such as the output of `archive_command`, gets the time of the one before it.
 * `isPartial`: the text begins in the middle of the file, and so possibly in the middle of a secret.
 */
export function logEntries(
  text: string,
  { isPartial, modifiedAt }: { isPartial: boolean; modifiedAt: number },
): JournalEntry[] {
  const entries: JournalEntry[] = [];
  const lines = text.split("\n").slice(isPartial ? 1 : 0, -1);
  for (const line of lines) {
    const previous = entries.at(-1);
    if (line.startsWith("\t")) {
      if (previous && previous.message.length <= logMessageBytesMax) previous.message += `\n${line.slice(1)}`;
      continue;
    }
    if (line === "") continue;
    const level = severity.exec(line);
    const stamp = timestamp.exec(line.slice(0, level?.index ?? 0));
    entries.push({
      at: Math.max((stamp && timeOf(stamp)) || 0, 0) || (previous?.at ?? 0),
      priority: level ? (priorities[level[1] ?? ""] ?? previous?.priority ?? 6) : 6,
      source: "postgres",
      message: stamp ? line.replace(stamp[0], "") : line,
      isCut: false,
    });
  }
  const firstAt = entries.find(({ at }) => at > 0)?.at ?? modifiedAt;
  return entries.map(({ at, message, ...entry }) => ({
    ...entry,
    at: at || firstAt,
    message: message.slice(0, logMessageBytesMax),
    isCut: message.length > logMessageBytesMax,
  }));
}
