/** `bulkhead logs` and `bulkhead nodes logs`: prints the logs of a node, worker or database, and optionally follows them. */

import { setTimeout as sleep } from "node:timers/promises";
import type { LogQuery, NodeLogs } from "@bulkhead/api";
import { timeExamples } from "@bulkhead/core/audit";
import { type LogLine, logLineText } from "@bulkhead/core/fleet";
import type { Command } from "commander";
import { wrapLog } from "../layout.ts";
import { countParser, timeParser } from "../option-values.ts";
import { print, timeText } from "../output.ts";
import type { Session } from "../session.ts";
import { terminalWidth, writeLine } from "../terminal.ts";
import { findApplicationLog } from "./application-log.ts";
import { findServerLog } from "./database/server-log.ts";
import { findWorkerLog } from "./worker-log.ts";

interface LogOptions {
  unit?: string;
  lines: number;
  since?: number;
  until?: number;
  follow: boolean;
}

const linesMax = 1_000;
const followEveryMs = 2_000;

export function addNodesLogs(nodes: Command, session: Session): void {
  nodes
    .command("logs")
    .description(
      "show an application's, worker's or database's log, or a node's: those of Bulkhead's units and of the units in the fleet file",
    )
    .argument(
      "<node>",
      "a node, a cluster with an application, a worker, or a database's service, such as sql, for the log of its PostgreSQL server",
    )
    .option("-u, --unit <unit>", 'only this unit; "bulkhead nodes show" lists them')
    .option("-n, --lines <n>", `number of lines, up to ${linesMax}`, countParser(linesMax), 200)
    .option("--since <time>", `only lines at or after this time: ${timeExamples}`, timeParser("from"))
    .option("--until <time>", "only lines at or before this time", timeParser("until"))
    .addOption(
      nodes.createOption("-f, --follow", "keep printing new lines").default(false).conflicts("until"),
    )
    .action(async (name: string, { unit, lines, since, until, follow }: LogOptions) => {
      const server =
        (await findWorkerLog(session, name, unit)) ??
        (await findApplicationLog(session, name, unit)) ??
        (await findServerLog(session, name, unit));
      const query = {
        name,
        unit: unit ?? null,
        ...server,
        lines,
        since: since ?? null,
        until: until ?? null,
      };
      const logs = await session.api().nodes.logs.query(query);
      if (follow) return await followLogs(session, query, logs);
      if (logs.hasMore && !session.json())
        writeLine("Older lines are omitted. To see them, use --lines or --until.", "stderr");
      print(session.json(), logs, () => logs.lines.map(lineText).join("\n") || "No log lines found.");
    });
}

function lineText(line: LogLine): string {
  const text = logLineText(line, timeText(line.at));
  const width = terminalWidth();
  return width === null ? text : wrapLog(text, width);
}

/** With `--json`, each line is one JSON object. */
async function followLogs(session: Session, query: LogQuery, first: NodeLogs): Promise<never> {
  let { since } = query;
  /** The lines at exactly `since` that were printed, which the next response repeats. */
  let repeated = 0;
  for (let { lines } = first; ;) {
    for (const line of lines.slice(repeated))
      writeLine(session.json() ? JSON.stringify(line) : lineText(line));
    since = lines.at(-1)?.at ?? since;
    await sleep(followEveryMs);
    const printed = lines.filter(({ at }) => at === since).length;
    const next = await session.api().nodes.logs.query({ ...query, lines: linesMax, since });
    if (next.hasMore) writeLine("Some lines were skipped, because the log grows too fast.", "stderr");
    ({ lines } = next);
    repeated = Math.min(printed, lines.filter(({ at }) => at === since).length);
  }
}
