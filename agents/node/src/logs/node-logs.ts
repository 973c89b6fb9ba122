/** Answers `node.logs` from the journal and from the log files of PostgreSQL, in one page. */
import { readableUnits, serverLogs } from "@bulkhead/core/fields";
import type { NodePolicy } from "@bulkhead/core/plan";
import { type CommandResult, type JournalPage, parseJournalQuery } from "@bulkhead/protocol";
import type { DatabaseModule } from "@bulkhead/runtime";
import { limitReaders, pageBytesMax, readLogs, sizeOf } from "./read-logs.ts";

export async function readNodeLogs(
  text: string,
  policy: NodePolicy | null,
  databases: Pick<DatabaseModule, "readLog"> | undefined,
): Promise<CommandResult> {
  const query = parseJournalQuery(text);
  const units = readableUnits(policy);
  const isAsked = (name: string): boolean => query.ok && query.value.units.includes(name);
  const servers = serverLogs(policy).filter(({ name }) => isAsked(name));
  if (!query.ok || !policy || !databases || servers.length === 0) return readLogs(text, units);
  const journal = units.some(isAsked) ? await readLogs(text, units) : null;
  if (journal !== null && journal.code !== "ok") return journal;
  return limitReaders(async () => {
    const pages = journal === null ? [] : [journal.data as JournalPage];
    for (const server of servers) pages.push(...(await databases.readLog(policy, server, query.value)));
    return { code: "ok", message: "", data: merged(pages, query.value.lines) };
  });
}

/** It goes back only as far as every page is complete, so that the next page leaves no gap. */
function merged(pages: readonly JournalPage[], lines: number): JournalPage {
  const from = Math.max(0, ...pages.map(({ entries, hasMore }) => (hasMore ? (entries[0]?.at ?? 0) : 0)));
  const all = pages.flatMap(({ entries }) => entries).sort((a, b) => a.at - b.at);
  let bytes = 0;
  const lastDropped = all.findLastIndex((entry, index) => {
    bytes += sizeOf(entry);
    return entry.at < from || all.length - index > lines || bytes > pageBytesMax;
  });
  return {
    entries: all.slice(lastDropped + 1),
    hasMore: lastDropped >= 0 || pages.some(({ hasMore }) => hasMore),
  };
}
