/** A logger that also keeps its latest records in memory, because the controller cannot read its own journal. */
import type { LogLine } from "@bulkhead/core/fleet";
import type { Clock, Logger } from "@bulkhead/runtime";

interface LogRecord extends Pick<LogLine, "at" | "level"> {
  message: string;
  fields: Record<string, unknown>;
}

export interface RecentLog extends Logger {
  /** Oldest first, without debugging output. */
  records(): LogRecord[];
}

/** Per level, so that a busy fleet does not push out the errors. */
const recordsMax = 500;

export function withRecentLog(log: Logger, clock: Pick<Clock, "nowMs">): RecentLog {
  const kept = { info: [] as LogRecord[], warn: [] as LogRecord[], error: [] as LogRecord[] };
  const keeping = (method: keyof typeof kept) => (fields: LogRecord["fields"], message: string) => {
    const record: LogRecord = {
      at: clock.nowMs(),
      level: method === "warn" ? "warning" : method,
      message,
      fields,
    };
    if (kept[method].push(record) > recordsMax) kept[method].shift();
    log[method](fields, message);
  };
  return {
    debug: (fields, message) => log.debug(fields, message),
    info: keeping("info"),
    warn: keeping("warn"),
    error: keeping("error"),
    records: () =>
      Object.values(kept)
        .flat()
        .sort((a, b) => a.at - b.at),
  };
}
