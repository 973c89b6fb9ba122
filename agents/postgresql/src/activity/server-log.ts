/** Reads the end of a PostgreSQL server's log files. It does so as postgres, which could otherwise link them to any file. */

import { type MscsPolicy, postgresResources, resourceId } from "@bulkhead/core/mscs";
import type { JournalEntry, JournalPage, JournalQuery } from "@bulkhead/protocol";
import type { Execute } from "@bulkhead/runtime";
import { asPostgres, shell } from "../server/access.ts";
import { findDatabase, locate } from "../server/database.ts";
import { type Machine, runnerFor } from "../server/machine.ts";
import { logEntries } from "./log-entries.ts";

/** Most requests need only the first. Anything older than the last is left on the node. */
const windows = [64_000, 1_000_000, 7_000_000];

/** The resource agent's file, its rotated predecessor, and the two newest files of the logging collector. */
const listScript = `show() { [ ! -f "$1" ] || [ ! -r "$1" ] || stat -L -c '%s %Y %n' -- "$1"; }
show "/var/log/postgresql/$1.log"
show "/var/log/postgresql/$1.log.1"
[ -n "$2" ] && cd "$2" || exit 0
show "$2/log/$1.log"
current=$(sed -n 's/^stderr //p' current_logfiles)
cd "$(dirname -- "\${current:-log/none}")" || exit 0
if [ -n "$current" ]; then name=\${current##*/}; else name=postgresql-; fi
ls -td -- "\${name%%[-_.0-9]*}"* | grep -vE '[.](csv|json|gz)$' | grep -vxF "$1.log" | head -n 2 | while read -r file; do show "$PWD/$file"; done`;

interface LogFile {
  path: string;
  size: number;
  modifiedAt: number;
}

/** One page for each file. */
export async function readServerLog(
  machine: Machine,
  { policy, ...names }: { policy: MscsPolicy; group: string; resource: string },
  query: JournalQuery,
): Promise<JournalPage[]> {
  const found = postgresResources(policy).find(
    ({ group, resource }) => group.name === names.group && resource.name === names.resource,
  );
  if (found === undefined) return [];
  const id = resourceId(names.group, names.resource, policy.engine);
  const target = findDatabase(policy, names);
  // A server that doesn't start has no layout, and its log matters most.
  const location =
    (await machine.layoutOf(found.resource, id)) ??
    (target && (await locate(machine, target).catch(() => null)));
  const run = asPostgres(runnerFor(machine, location?.data));
  const listing = await shell(run, listScript, location ? [id, location.data] : [id]);
  const files = [...listing.matchAll(/^(\d+) (\d+) (.+)$/gm)]
    .map(([, size, seconds, path = ""]) => ({ path, size: Number(size), modifiedAt: Number(seconds) * 1000 }))
    .filter(({ size, modifiedAt }) => size > 0 && modifiedAt + 1000 > (query.since ?? 0));
  const pages: JournalPage[] = [];
  for (const file of files) pages.push(await readPage(run, file, query));
  return pages;
}

async function readPage(
  run: Execute,
  file: LogFile,
  { lines, since, until }: JournalQuery,
): Promise<JournalPage> {
  let matching: JournalEntry[] = [];
  for (const window of windows) {
    const offset = Math.max(file.size - window, 0);
    const text = await shell(run, 'tail -c "+$2" -- "$1" | head -c "$3"', [
      file.path,
      `${offset + 1}`,
      `${window}`,
    ]);
    const entries = logEntries(text, { isPartial: offset > 0, modifiedAt: file.modifiedAt });
    matching = entries.filter(({ at }) => at >= (since ?? 0) && at <= (until ?? at));
    const reachesSince = since !== null && entries.some(({ at }) => at < since);
    if (offset === 0 || reachesSince || matching.length > lines) break;
  }
  return { entries: matching.slice(-lines), hasMore: matching.length > lines };
}
