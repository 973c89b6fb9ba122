/** Answers `node.logs` from the systemd journal, with limits on time, size and concurrency. */

import { spawn } from "node:child_process";
import {
  type CommandResult,
  frameBytesMax,
  type JournalEntry,
  type JournalPage,
  type JournalQuery,
  logMessageBytesMax,
  parseJournalQuery,
} from "@bulkhead/protocol";
import { programEnvironment } from "@bulkhead/runtime";
import { type JournalFields, journalEntries } from "./journal-export.ts";
import { routineFilter } from "./routine-lines.ts";

const timeoutMs = 10_000;
export const pageBytesMax = frameBytesMax / 2;
/** Reading logs must not take CPU time from the node's service. */
const readersMax = 4;
const fieldNames = "MESSAGE,PRIORITY,SYSLOG_IDENTIFIER,_COMM,_STREAM_ID,_LINE_BREAK";

let readers = 0;

/** `query` is a `JournalQuery` as JSON. Never rejects. */
export async function readLogs(
  query: string,
  allowed: readonly string[],
  program = "journalctl",
): Promise<CommandResult> {
  const parsed = parseJournalQuery(query);
  if (!parsed.ok) return { code: "bad-params", message: parsed.problem };
  // During a deployment, the controller also asks for the units of a policy that has not arrived yet.
  const units = parsed.value.units.filter((unit) => allowed.includes(unit));
  if (units.length === 0) return { code: "refused", message: "This node's policy does not name that unit." };
  return limitReaders(() => runJournalctl(program, { ...parsed.value, units }));
}

export async function limitReaders(read: () => Promise<CommandResult>): Promise<CommandResult> {
  if (readers >= readersMax) return { code: "failed", message: "Too many requests for logs are running." };
  readers += 1;
  return await read().finally(() => {
    readers -= 1;
  });
}

async function runJournalctl(program: string, query: JournalQuery): Promise<CommandResult> {
  // `--since` and `--lines` are applied here instead, because their combination differs between systemd versions.
  const args = [
    "--quiet",
    "--reverse",
    "--output=export",
    `--output-fields=${fieldNames}`,
    ...(query.until === null ? [] : [`--until=@${((query.until + 1) / 1000).toFixed(3)}`]),
    ...query.units.map((unit) => `--unit=${unit}`),
  ];
  const child = spawn(program, args, { env: programEnvironment(), stdio: ["ignore", "pipe", "pipe"] });
  const timer = setTimeout(() => child.kill("SIGKILL"), timeoutMs);
  let stderr = "";
  child.stderr.on("data", (chunk: Buffer) => {
    stderr = `${stderr}${chunk.toString()}`.slice(-500);
  });
  const failure = new Promise<string | null>((resolve) => {
    child.on("error", (error) => resolve(`Cannot run journalctl (${error.message}).`));
    child.on("close", (code, signal) =>
      resolve(code === 0 ? null : `journalctl ${signal ? "timed out" : "failed"}. ${stderr}`.trim()),
    );
  });
  try {
    const { isComplete, ...page } = await newestEntries(
      journalEntries(child.stdout, logMessageBytesMax),
      query,
    );
    const problem = isComplete ? null : await failure;
    if (problem !== null && page.entries.length === 0) return { code: "failed", message: problem };
    return { code: "ok", message: "", data: { ...page, hasMore: page.hasMore || problem !== null } };
  } finally {
    clearTimeout(timer);
    child.kill("SIGKILL");
  }
}

/** `source` is newest first. `isComplete`: the page does not depend on how journalctl ends. */
async function newestEntries(
  source: AsyncIterable<JournalFields>,
  { lines, since, until }: JournalQuery,
): Promise<JournalPage & { isComplete: boolean }> {
  const kept = new Set<JournalEntry>();
  const nextInStream = new Map<string | undefined, JournalEntry>();
  const isRoutine = routineFilter();
  let bytes = 0;
  const drop = (entry: JournalEntry | undefined) => {
    if (entry && kept.delete(entry)) bytes -= sizeOf(entry);
  };
  const page = (hasMore: boolean, isComplete = true) => ({
    entries: [...kept].reverse(),
    hasMore,
    isComplete,
  });
  for await (const fields of source) {
    const entry = entryOf(fields);
    const stream = fields.get("_STREAM_ID")?.text;
    // journald splits a long line into several entries. The later ones could begin in the middle of a secret.
    if (fields.get("_LINE_BREAK")?.text === "line-max") drop(nextInStream.get(stream));
    nextInStream.set(stream, entry);
    if (until !== null && entry.at > until) continue;
    if (since !== null && entry.at < since) return page(false);
    if (isRoutine(entry)) continue;
    bytes += sizeOf(entry);
    if (kept.size >= lines || bytes > pageBytesMax) return page(true);
    kept.add(entry);
  }
  return page(false, false);
}

export const sizeOf = (entry: JournalEntry): number => Buffer.byteLength(JSON.stringify(entry));

function entryOf(fields: JournalFields): JournalEntry {
  const textOf = (name: string) => fields.get(name)?.text;
  return {
    at: Math.floor(Number(textOf("__REALTIME_TIMESTAMP")) / 1000) || 0,
    priority: Number(/^[0-7]$/.exec(textOf("PRIORITY") ?? "")?.[0] ?? 6),
    source: (textOf("SYSLOG_IDENTIFIER") ?? textOf("_COMM") ?? "").slice(0, 128),
    message: textOf("MESSAGE") ?? "",
    isCut: fields.get("MESSAGE")?.isCut === true || textOf("_LINE_BREAK") === "line-max",
  };
}
