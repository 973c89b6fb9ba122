/** Reads the lines of a unit's log that explain its failure. */
import type { NodesFeature } from "../nodes/feature.ts";

/** systemd adds several lines to each failed start. */
const systemdLines = 15;
const lineLengthMax = 300;
/** The server's earlier lines are about something else. */
const attemptMs = 5_000;

/** The server's own last lines, or systemd's if it has just written none. Null if the log cannot be read. */
export async function readServerLog(
  readLogs: NodesFeature["readLogs"],
  { node, unit, linesMax = 5 }: { node: string; unit: string; linesMax?: number },
): Promise<{ lines: string[]; isOwn: boolean } | null> {
  const answer = await readLogs({
    name: node,
    unit,
    lines: linesMax + systemdLines,
    since: null,
    until: null,
  });
  if (!("lines" in answer)) return null;
  const lastAt = answer.lines.at(-1)?.at ?? 0;
  const own = answer.lines.filter(({ source, at }) => source !== "systemd" && lastAt - at <= attemptMs);
  const lines = (own.length > 0 ? own : answer.lines).slice(-linesMax);
  return {
    lines: lines.map(({ message }) => message.replaceAll(/\s+/g, " ").slice(0, lineLengthMax)),
    isOwn: own.length > 0,
  };
}

/** The same for several units of a node. Each line then begins with its unit. Null if no log can be read. */
export async function readServerLogs(
  readLogs: NodesFeature["readLogs"],
  { units, ...query }: { node: string; units: readonly string[]; linesMax?: number },
): Promise<string[] | null> {
  const logs = await Promise.all(
    units.map(async (unit) => {
      const log = await readServerLog(readLogs, { ...query, unit });
      return log?.lines.map((line) => (units.length > 1 ? `${unit}: ${line}` : line));
    }),
  );
  return logs.some(Boolean) ? logs.flatMap((lines) => lines ?? []) : null;
}
